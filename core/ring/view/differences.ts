/** Finds what all members should have in common and do not: clock, release, key, booth.conf. */
import { isWitness } from '../config/witness-address.ts';
import { MAX_DRIFT } from '../ticket/clock-drift.ts';
import { configFindings } from './config-differs.ts';
import { finding, type Finding } from './explanation.ts';
import type { MemberReport } from '../report/member-report.ts';
import type { RingKnowledge, SeenMember } from '../readiness/reachability.ts';
import { spanText } from '../../base/span.ts';

/** How far the clock of a member is off, and how much faster or slower it runs. */
export function clockFindings(
  { config, ring: { server } }: RingKnowledge,
  { address, latest }: SeenMember,
): readonly Finding[] {
  const clock = latest?.clock ?? null;
  if (clock === null) return [];
  const limitMs = config.maxTimeSkewSecs * 1000;
  // The clock was read at an unknown moment between question and answer: this much is certain.
  const certainMs = Math.abs(clock.aheadMs) - clock.withinMs;
  const direction = clock.aheadMs > 0 ? 'ahead of' : 'behind';
  const message = `the clock of ${address} is ${spanText(Math.abs(clock.aheadMs))} ${direction} that of ${server}; the limit is ${String(config.maxTimeSkewSecs)} s (maxtimeskew)`;
  const next = 'chronyc makestep';
  const offset =
    certainMs > limitMs
      ? [finding('clock-skew', address, message, next)]
      : certainMs > limitMs / 10
        ? [finding('clock-differs', address, message, next)]
        : [];
  return [...offset, ...rateFindings({ address, server }, clock.driftPpm)];
}

function rateFindings(
  { address, server }: { readonly address: string; readonly server: string },
  driftPpm: number | null,
): readonly Finding[] {
  if (driftPpm === null || Math.abs(driftPpm) <= MAX_DRIFT * 1_000_000) return [];
  const percent = (Math.abs(driftPpm) / 10_000).toFixed(1);
  const direction = driftPpm > 0 ? 'faster' : 'slower';
  const message = `the lease clock of ${address} runs ${percent} % ${direction} than that of ${server}; the limit is ${String(MAX_DRIFT * 100)} %`;
  return [finding('clock-rate', address, message)];
}

const SYNC = 'geo booth sync --activate';

/** Finds members whose release, key or booth.conf differs from the most common one. */
export function differenceFindings(
  knowledge: RingKnowledge,
  seen: readonly SeenMember[],
): readonly Finding[] {
  const reports = seen.flatMap(({ address, report, member }) =>
    report === null || isWitness(member) ? [] : [{ address, report }],
  );
  const own = reports.find(({ address }) => address === knowledge.ring.server)?.report ?? null;
  if (own === null) return [];
  const commonValue = <T>(valueOf: (report: MemberReport) => T): T =>
    mostCommon(
      reports.map(({ report }) => valueOf(report)),
      valueOf(own),
    );
  const usualVersion = commonValue(({ version }) => version);
  const usualKey = commonValue(({ keyFingerprint }) => keyFingerprint);
  const versions = reports
    .filter(({ report }) => report.version !== usualVersion)
    .map(({ address, report }) => {
      const message = `${address} runs geobooth ${report.version}, other members run ${usualVersion}`;
      return finding('version-differs', address, message);
    });
  const agreeing = reports.filter(({ report }) => report.keyFingerprint === usualKey);
  const model =
    (agreeing.find(({ report }) => report.role === 'site') ?? agreeing[0])?.address ?? '';
  // As with booth.conf, the one that differs may have the newest key: a reload would not tell.
  const keys = reports
    .filter(({ report }) => report.keyFingerprint !== usualKey)
    .map(({ address, report }) => {
      // An arbitrator that only votes can neither send nor fetch a key. Going back to an older key needs --force.
      const [spread, undo] =
        report.role === 'site'
          ? [`there: ${SYNC}`, `there: geo booth pull ${model} --force && geo booth reload`]
          : [`on ${model}: geo booth pull ${address} && ${SYNC}`, `on ${model}: ${SYNC} --force`];
      const message = `${address} uses a different key than other members, which works for at most 24 hours; if ${address} has the new key, run ${spread}; if not, run ${undo}`;
      return finding('key-differs', address, message);
    });
  return [
    ...configFindings(reports),
    ...keys,
    ...versions,
    ...reports.flatMap(({ address, report }) => ignoredRenewals(knowledge, address, report)),
    ...openRing(own),
  ];
}

function ignoredRenewals(
  { config }: RingKnowledge,
  address: string,
  { renewsFromMemory, version }: MemberReport,
): readonly Finding[] {
  const names = config.tickets.flatMap(({ name, shortRenewalMs }) =>
    shortRenewalMs === undefined ? [] : name,
  );
  if (renewsFromMemory === true || names.length === 0) return [];
  const message = `${address} runs geobooth ${version}, which is too old for short-renewal, so a brief stall can stop the service; upgrade it, or tune these tickets again: ${names.join(', ')}`;
  return [finding('lease-tight', address, message)];
}

function openRing({ keyFingerprint }: MemberReport): readonly Finding[] {
  if (keyFingerprint !== null) return [];
  const message =
    'the ring has no key, so anyone who can reach its port can take tickets: create a key with booth-keygen';
  return [finding('not-authenticated', null, message)];
}

function mostCommon<T>(values: readonly T[], preferred: T): T {
  const count = (value: T): number => values.filter((one) => one === value).length;
  return values.reduce((best, value) => (count(value) > count(best) ? value : best), preferred);
}
