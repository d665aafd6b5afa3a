/** Chooses the key with which the keeper seals the offer for the daemon of its site. */
import { readSiteKey, siteKeyIn } from '../../../../core/client/here/site-key.ts';
import type { AuthKey } from '../../../../core/ring/wire/authentication.ts';
import { newestIn, type Keyring } from '../documents/secrets.ts';
import { hereOf, type OwnSecrets } from './own-secrets.ts';

const READ_AGAIN_MS = 5000;

async function readKeyOfNodes({ resource, stateDir }: OwnSecrets): Promise<AuthKey | null> {
  const ring = await hereOf(resource).ring();
  if (!ring.ok) return null;
  const { readSiteState } = await import('../../../../core/client/here/site-state-store.ts');
  const { secret } = await readSiteState(stateDir, ring.value.config.name, ring.value.key);
  return siteKeyIn(Buffer.from(secret ?? ''));
}

/**
 * At a Pacemaker site, the offer crosses the network. The ring's key, which a former member may know, then protects only a password that
 * has never been changed. A site without a key of its own uses the secret in its CIB. null: no key is known yet.
 */
export function offerKeyChooser(
  own: OwnSecrets,
  isPacemaker: boolean,
): (keyring: Keyring, ofRing: AuthKey | null) => AuthKey | null {
  let [ofNodes, dueMs]: [AuthKey | null, number] = [null, 0];
  return (keyring, ofRing) => {
    const ofSite = readSiteKey(own.stateDir);
    if (ofSite !== null) return ofSite;
    if (!isPacemaker || newestIn(keyring).serial === 0) return ofRing;
    if (ofNodes === null && performance.now() >= dueMs) {
      dueMs = Infinity;
      void readKeyOfNodes(own)
        .catch(() => null)
        .then((key) => ([ofNodes, dueMs] = [key, performance.now() + READ_AGAIN_MS]));
    }
    return ofNodes;
  };
}
