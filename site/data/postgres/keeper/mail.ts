/** Opens what the other keepers and `geo postgres` have sent, and seals what this keeper sends. */
import { dirname } from 'node:path';
import type { KeeperNote } from '../documents/notes.ts';
import { withSecrets, type Keyring } from '../documents/secrets.ts';
import type { PostgresOffer, SharedSecret } from '../../../../core/api/postgres-offer.ts';
import { sizeText } from '../../../../core/base/byte-size.ts';
import { majorVersion } from '../server/configuration.ts';
import { offerKey, openNote, openOrder, sealForKeepers } from '../server/sealed-notes.ts';
import { sealJson } from '../../../../core/host/sealed-json.ts';
import type { KeeperReport } from '../../../../core/ring/member/keeper-report.ts';
import { SEALED_MAX } from '../../../../core/ring/member/keeper-report.ts';
import type { KeeperView } from '../../../../core/ring/member/keeper-requests.ts';
import type { KeeperFacts } from '../decide/facts.ts';
import { ringRecordOf } from '../decide/ring-record.ts';
import { offerKeyChooser } from './offer-key.ts';
import { withLatestRecord, type OwnSecrets } from './own-secrets.ts';
import { sourceAddress } from '../server/source-address.ts';
import type { RingLink } from './ring-link.ts';

export interface Mail {
  readonly read: () => Pick<KeeperFacts, 'ring' | 'order'>;
  readonly send: (report: KeeperReport, note: KeeperNote) => void;
  /** The address of this node; null: that of the site. */
  readonly host: () => string | null;
}

/** Calls `make` only if a key differs from the last one. Sealing gives another text each time, which would count as news. */
function rememberedFor<T>(): (keys: readonly unknown[], make: () => T) => T {
  let last: readonly [readonly unknown[], T] | null = null;
  return (keys, make) =>
    (last = last?.[0].every((key, index) => key === keys[index]) ? last : [keys, make()])[1];
}

export function keeperMail(secrets: OwnSecrets, link: RingLink): Mail {
  const [opened, sealed] = [rememberedFor<ReturnType<Mail['read']>>(), rememberedFor<string>()];
  const isPacemaker = process.env['GEOBOOTH_CONFIG'] === undefined;
  const offered = rememberedFor<string>();
  const chooseKey = offerKeyChooser(secrets, isPacemaker);
  let host = secrets.resource.address;
  const open = (view: KeeperView, keyring: Keyring | null): ReturnType<Mail['read']> => {
    const ring = ringRecordOf(view, (text) => keyring && openNote(text, keyring));
    const order = view.order === undefined ? null : keyring && openOrder(view.order, keyring);
    const [other] = ring?.others ?? [];
    if (isPacemaker && host === null && other !== undefined)
      void sourceAddress(other.address).then((address) => (host ??= address));
    return { ring, order };
  };
  const offerFor = (keyring: Keyring, { role }: KeeperNote): Pick<KeeperReport, 'offer'> => {
    const chosen = chooseKey(keyring, link.key());
    if (chosen === null || (secrets.record === null && role !== 'primary')) return {};
    const key = offerKey(chosen);
    const seal = (): string => sealJson(offerOf(secrets, keyring), key);
    return { offer: offered([key.toString('hex'), keyring], seal) };
  };
  return {
    host: () => host,
    read: () => {
      const [{ keyring }, view] = [withLatestRecord(secrets), link.view()];
      return view === null
        ? { ring: null, order: null }
        : opened([view.version, keyring], () => open(view, keyring));
    },
    send: (report, own) => {
      const { keyring, resource } = secrets;
      if (keyring === null || !resource.isPresent) return link.publish(report);
      const whole = host === null ? own : { ...own, host };
      const note = sealed([JSON.stringify(whole), keyring.current.password], () =>
        sealNote(whole, keyring.current),
      );
      link.publish({ ...report, ...offerFor(keyring, own), summary: { ...report.summary, note } });
    },
  };
}

function sealNote(note: KeeperNote, secret: SharedSecret): string {
  const text = sealForKeepers(note, secret);
  if (text.length <= SEALED_MAX) return text;
  const reply =
    note.reply?.files === undefined
      ? note.reply
      : {
          id: note.reply.id,
          failure: 'the configuration files have more than 25 kB after compression',
        };
  return sealForKeepers({ ...note, configuration: undefined, settings: undefined, reply }, secret);
}

function offerOf({ resource, record }: OwnSecrets, keyring: Keyring): PostgresOffer {
  const { port, config, pgdata, keepWalBytes, maxLagBytes } = resource;
  const size = (bytes: number): string => sizeText(Math.max(bytes, 10 << 10)).replace(' ', '');
  const offer = {
    version: record?.offer.version ?? majorVersion(resource),
    port,
    password: keyring.current.password,
    isConfigInData: dirname(config) === pgdata,
    keepWal: size(keepWalBytes),
    ...(maxLagBytes === null
      ? {}
      : { [resource.isNearby === true ? 'distantLag' : 'maxLag']: size(maxLagBytes) }),
  };
  return withSecrets(offer, keyring);
}
