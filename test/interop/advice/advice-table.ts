// Runs a table of problems on one shared ring. A single row runs with `-t` and its title.
import { afterAll, expect, test } from 'vitest';
import type { Lab } from '../../lab/lab.ts';
import { PATIENCE, readinessAt, summaryOf, untilReported } from '../../lab/until.ts';
import { describeWith, type Requirement } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { labNeeds } from '../chapter/hosts.ts';
import { type Advice, type AdvisedRing, followAdvice } from './follow-advice.ts';

export interface AdviceLab<Hosts extends Lab = Lab> extends AdvisedRing {
  readonly hosts: Hosts;
  readonly sites: readonly [string, string];
  /** The hosts on which the service runs now. */
  readonly serving: () => Promise<readonly string[]> | readonly string[];
  /** The same, if it costs so little that it can be checked all the time. */
  readonly servingNow?: () => readonly string[];
  /** Returns the ring to its first state, faster than a new one could be made. */
  readonly reset?: () => Promise<void>;
}

export interface Row extends Advice {
  /** Absent: a new ring has the problem. */
  readonly provoke?: () => Promise<unknown>;
  /** Where the operator reads the advice. The default is the last member. */
  readonly at?: string;
  /** The members that run when the problem has ended. The default is all. */
  readonly left?: readonly string[];
  /** The service is meant to run twice while the problem lasts. */
  readonly overlaps?: true;
  /** The site that must run the service when the problem has ended. The default is any site. */
  readonly endsAt?: string;
  /** The advice changes the ring permanently, so the next row needs a new one. */
  readonly changesRing?: true;
  /** Makes the ring ready for the next row, after the problem has ended or its cause has been shown. */
  readonly restore?: () => Promise<unknown>;
}

/** The ring as a row finds it. */
export interface Situation<Hosts extends Lab = Lab> extends AdviceLab<Hosts> {
  readonly holder: string;
  readonly standby: string;
  readonly say: Lab['say'];
  readonly follow: (reader: string, advice: Advice) => Promise<string>;
}

export type Table<Hosts extends Lab = Lab> = Readonly<
  Record<string, (ring: Situation<Hosts>) => Row>
>;

/** Waits until these members agree that the service is up at one site, and it runs only there. Returns that host. */
export const untilUpOnce = (
  lab: AdviceLab,
  members = lab.members,
  isCalm = false,
): Promise<string> =>
  waitUntil(
    isCalm ? 'a ring without problems' : 'the service to run once',
    async () => {
      const all = await Promise.all(members.map((host) => readinessAt(lab.hosts, host, lab.name)));
      const holder = all[0].tickets[0].holder;
      const wrong = all.find(
        ({ tickets: [ticket], findings }) =>
          ticket.verdict?.state !== 'up' ||
          ticket.holder !== holder ||
          (isCalm &&
            ((ticket.level !== 'protected' && ticket.failover?.obstacle?.cause !== 'manual') ||
              findings.some(({ weight }) => weight !== 'notice'))),
      );
      if (wrong !== undefined) throw new Error(summaryOf(wrong));
      expect(await lab.serving()).toEqual([lab.hostOf(holder)]);
      return lab.hostOf(holder);
    },
    PATIENCE,
  );

export const untilLeaseEnds = ({ hosts }: AdviceLab, at: string) =>
  untilReported(hosts, at, ({ tickets }) => tickets[0].holder === null);

/** Returns whether the next row can use the ring. */
async function runRow(lab: AdviceLab, rowFor: Table[string]): Promise<boolean> {
  const holder = await untilUpOnce(lab, lab.members, true);
  const standby = lab.sites[0] === holder ? lab.sites[1] : lab.sites[0];
  const follow = (reader: string, advice: Advice) => followAdvice(lab, reader, advice);
  const row = rowFor({ ...lab, holder, standby, say: lab.hosts.say, follow });
  const { at = lab.members.at(-1), left = lab.members } = row;
  let mostServing = 0;
  const timer = setInterval(() => {
    mostServing = Math.max(mostServing, lab.servingNow?.().length ?? 0);
  }, 50);
  try {
    await row.provoke?.();
    await followAdvice({ ...lab, members: left }, at, row);
    const site = row.shows === undefined ? await untilUpOnce(lab, left) : holder;
    expect(site).toBe(row.endsAt ?? site);
    await row.restore?.();
    if (row.changesRing !== true) await untilUpOnce(lab, lab.members, true);
    if (row.overlaps !== true)
      expect(mostServing, 'sites that ran the service at once').toBeLessThan(2);
    return row.changesRing !== true;
  } finally {
    clearInterval(timer);
  }
}

export function declareTable<Hosts extends Lab>(
  needs: readonly Requirement[],
  title: string,
  makeLab: (register: (hosts: Lab) => void) => Promise<AdviceLab<Hosts>>,
  table: Table<Hosts>,
): void {
  describeWith([...labNeeds, ...needs], title, () => {
    let hosts: Lab | undefined;
    let lab: AdviceLab | undefined;
    let isIntact = false;
    afterAll(() => hosts?.dispose());
    async function renew(): Promise<AdviceLab> {
      if (lab?.reset !== undefined) return lab.reset().then(() => lab);
      await hosts?.dispose();
      return makeLab((made) => (hosts = made));
    }
    for (const [name, rowFor] of Object.entries(table))
      test(name, async () => {
        // A row that has failed leaves its problem behind.
        if (!isIntact) lab = await renew();
        isIntact = false;
        isIntact = await runRow(lab, rowFor);
      });
  });
}
