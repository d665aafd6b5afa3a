/** Says which sites a witness gives no vote, why, and what helps. */
import { spanText } from '../../base/span.ts';
import { isWitness } from '../config/witness-address.ts';
import { witnessCodes, type WitnessCode } from '../witness/store.ts';
import { finding, type Finding } from './explanation.ts';
import type { RingKnowledge, SeenMember } from '../readiness/reachability.ts';
import type { WitnessUse } from '../report/witness-report.ts';

const NEW_CREDENTIALS = 'geo booth witness update --credentials FILE';
const SET_AGAIN = 'geo booth witness update URL --credentials FILE';
const REPLACE = 'geo booth witness add NEW-URL --credentials FILE --replace witness';

/** null: the cause in the message has to be removed outside of geobooth. */
export const witnessRemedies: Readonly<Record<WitnessCode, string | null>> = {
  'witness-unset': 'geo booth witness update',
  'witness-unreachable': null,
  'witness-denied': NEW_CREDENTIALS,
  'witness-expired': NEW_CREDENTIALS,
  'witness-clock': 'chronyc makestep',
  'witness-deleted': REPLACE,
  'witness-garbled': REPLACE,
  'witness-restored': REPLACE,
  'witness-unsafe': REPLACE,
  'witness-outdated': REPLACE,
};

/** For sites of releases before 0.9.0, which do not report when to warn. */
const WARNED_BEFORE_MS = 14 * 86_400_000;

/** What each site that answers has reported about the witnesses of the ring. */
export const witnessUses = (seen: readonly SeenMember[]): readonly WitnessUse[] =>
  seen.flatMap(({ address: site, isThere, report }) =>
    (isThere ? (report?.witnesses ?? []) : [])
      .filter(({ address }) => seen.some((one) => one.address === address))
      .map((one) => ({ site, ...one })),
  );

export function witnessFindings({ ring }: RingKnowledge, seen: readonly SeenMember[]): Finding[] {
  const uses = witnessUses(seen);
  return seen
    .filter(({ member }) => isWitness(member))
    .flatMap(({ address, latest }) => {
      const own = uses.filter((one) => one.address === address);
      // The own report may be missing or a second old.
      const troubles = [
        { site: ring.server, trouble: latest?.problem ?? null },
        ...own.filter(({ site }) => site !== ring.server),
      ];
      return [...troubleFindings(troubles, own), ...expiryFindings(own, ring.takenEpochMs)];
    });
}

type SiteTrouble = Pick<WitnessUse, 'site' | 'trouble'>;

/** One finding for all sites that have the same trouble. */
function troubleFindings(troubles: readonly SiteTrouble[], uses: readonly WitnessUse[]): Finding[] {
  return troubles.flatMap(({ site, trouble }) => {
    const same = troubles.filter((one) => one.trouble?.message === trouble?.message);
    if (trouble === null || same[0]?.site !== site) return [];
    const sites = same.map((one) => one.site).join(' and ');
    const message = `the witness gives no vote to ${sites}: ${trouble.message}`;
    const code = witnessCodes.find((one) => one === trouble.code);
    if (code === undefined) return [finding('report-missing', null, message)];
    // Settings are sent from a site that has them.
    const helper = uses.find((one) => one.trouble?.code !== 'witness-unset')?.site ?? null;
    const where = code === 'witness-clock' ? site : code === 'witness-unset' ? helper : null;
    const next = code === 'witness-unset' && helper === null ? SET_AGAIN : witnessRemedies[code];
    return [finding(code, where, message, next)];
  });
}

/** One finding for the token that expires first, and one for each site whose program has not renewed its token. */
function expiryFindings(uses: readonly WitnessUse[], epochMs: number): Finding[] {
  const due = uses.flatMap(({ site, expiresEpochMs, warnEpochMs, isRenewalOverdue = false }) => {
    if (expiresEpochMs === null || expiresEpochMs <= epochMs) return [];
    if (epochMs < (warnEpochMs ?? expiresEpochMs - WARNED_BEFORE_MS)) return [];
    return [{ site, leftMs: expiresEpochMs - epochMs, isRenewalOverdue }];
  });
  const overdue = due
    .filter(({ isRenewalOverdue }) => isRenewalOverdue)
    .map(({ site, leftMs }) => {
      const message = `the SAS token of the witness expires in ${spanText(leftMs)} at ${site}, because its credential_process fails or prints no newer token; run that program there to see why`;
      return finding('witness-expiring', site, message);
    });
  const fixed = due.filter(({ isRenewalOverdue }) => !isRenewalOverdue).map(({ leftMs }) => leftMs);
  if (fixed.length === 0) return overdue;
  const message = `the SAS token of the witness expires in ${spanText(Math.min(...fixed))}`;
  return [finding('witness-expiring', null, message, NEW_CREDENTIALS), ...overdue];
}
