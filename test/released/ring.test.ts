/**
 * Today's daemons on what those of a release have left on disk when they were killed: a holder that goes on, another
 * site, an arbitrator. And what scripts, programs and other hosts see of such a ring.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { describeWith, distDirectory } from '../support/requirements.ts';
import { apiOf } from './http.ts';
import { entriesOf as journalEntries } from './journal-clock.ts';
import { answersIn, lossesIn } from './losses.ts';
import { observe, observeLines, type Observed } from './observe.ts';
import {
  changeKey,
  complaint,
  eventsOf,
  leaveNotes,
  placeRing,
  startAll,
  type OpenedRing,
} from './opened-ring.ts';
import {
  entriesOf,
  filesOf,
  readOf,
  releases,
  releasesWith,
  testsAllReleases,
} from './releases.ts';
import { addressOf, members } from './ring.ts';
import { runLines } from './run-lines.ts';
import { lossesIn as routesLost, readRoutes } from './schema.ts';
import type { Entry } from './transcript.ts';

/** Ticket → term, of the newest entries. */
const termsIn = (journal: string): ReadonlyMap<unknown, number> =>
  new Map(
    journalEntries(journal).flatMap(({ ticket, term }) =>
      typeof term === 'number' ? [[ticket, term]] : [],
    ),
  );

/** Tickets whose term has gone back at a member. */
function termsBack(release: string, { folder }: OpenedRing): readonly string[] {
  return members.flatMap((member) => {
    const name = join(String(member), 'state', 'journal');
    const today = termsIn(readFileSync(join(folder, name), 'utf8'));
    return [...termsIn(readOf(release, join('state', name)))]
      .filter(([ticket, term]) => (today.get(ticket) ?? -1) < term)
      .map(([ticket, term]) => `member ${member}, ${String(ticket)}: was ${term}`);
  });
}

interface HistoryRecord {
  /** An event that the first release does not know is stored as a `gap`, with its name here. */
  readonly about?: string;
  /** An event of the audit trail is stored as a reload, with this field. */
  readonly access?: unknown;
  readonly timeEpochMs: number;
  readonly event: string;
  readonly ticket: string;
  readonly site: string | null;
  readonly term: number;
  /** What another member has said of a change that is here too: shown as one. */
  readonly told?: unknown;
}

/** A line is a hash and a list; the first is the head. */
const historyIn = (text: string): readonly HistoryRecord[] =>
  text
    .trimEnd()
    .split('\n')
    .slice(1)
    .flatMap((line) => JSON.parse(line.slice(line.indexOf(' '))) as readonly HistoryRecord[])
    .filter(({ told }) => told === undefined)
    .map((record) => ({
      ...record,
      event: record.access === undefined ? (record.about ?? record.event) : 'access',
    }));

const isSameEvent = (one: HistoryRecord, other: HistoryRecord): boolean =>
  (['timeEpochMs', 'event', 'ticket', 'site', 'term'] as const).every(
    (field) => one[field] === other[field],
  );

const textOf = ({ line }: Entry): string => line.join(' ');

/** These lines read the stored history, former key and trusted hosts, and hand the stored ticket over. */
const usesStoredFiles = (line: string): boolean =>
  /^(?:geo|booth) .*(?:history|old\.conf|--node site-2|ticket-a --to)/.test(line);

const formats = releasesWith('state');

/** The release whose stored ring stands for that of `release`. */
const formatOf = (release: string): string | undefined =>
  releases.slice(0, releases.indexOf(release) + 1).findLast((one) => formats.includes(one));

/** A line runs on the newest format, or on its own if it uses the stored files. The gate also runs all lines of the oldest format on that one. */
function runsOn(format: string, release: string, line: string): boolean {
  const isOwn = format === formatOf(release);
  if (usesStoredFiles(line)) return isOwn;
  return format === formats.at(-1) || (testsAllReleases && isOwn && format === formats[0]);
}

/** Runs the lines and requests of the last release that has this format. */
async function ask(ring: OpenedRing, format: string): Promise<Observed> {
  const last = releases.findLast((release) => formatOf(release) === format) ?? format;
  const asked = entriesOf(last, 'ring')
    .map(textOf)
    .filter((line) => runsOn(format, last, line));
  const requests = asked.filter((line) => /^[A-Z]/.test(line));
  const lines = asked.filter((line) => /^(?:geo|booth)/.test(line));
  return requests.length === 0
    ? { entries: await observeLines(ring, distDirectory, lines), routes: [] }
    : observe(ring, distDirectory, { lines, requests, awaitsFailingWebhook: true });
}

describeWith(['linux', 'geobooth-build'], 'state of releases', () => {
  describe.each(formats)('%s, killed just now', (release) => {
    const wroteNotes = release !== '0.1.0-first';
    let ring: OpenedRing;
    let observed: Observed;
    beforeAll(async () => {
      ring = await placeRing(distDirectory, filesOf(release, 'state'), 'same');
      if (wroteNotes) leaveNotes(ring);
      changeKey(ring);
      await startAll(ring);
      observed = await ask(ring, release);
    });
    afterAll(() => ring.remove());

    test('nothing of it is damaged, missing or not understood', async () => {
      const complaints = members.flatMap((member) =>
        ring.log(member).filter(({ event }) => complaint.test(String(event))),
      );
      // Without a note, the arbitrator behaves as after a boot. A lost or damaged journal would give a warning.
      const doubted = wroteNotes ? [] : ['ticket-a', 'ticket-c', 'ticket-d'];
      expect(complaints).toMatchObject(
        doubted.map((ticket) => ({
          event: 'abstaining',
          level: 'info',
          member: addressOf(3),
          ticket,
        })),
      );
      const ended = () => eventsOf(ring, 3, 'abstention-ended').map(({ ticket }) => ticket);
      await expect.poll(() => ended().sort(), { timeout: 120_000 }).toEqual(doubted);
    });

    test('the site that was killed with its ticket has it again, before anybody else', () => {
      const holders = members
        .flatMap((member) => eventsOf(ring, member, 'state'))
        .filter(({ ticket, isHeldHere }) => ticket === 'ticket-a' && isHeldHere === true)
        .sort((one, other) => String(one['time']).localeCompare(String(other['time'])));
      expect(holders[0]).toMatchObject({ member: addressOf(1) });
      // Later lines move it to the other site.
      expect(new Set(holders.map(({ member }) => member)).size).toBe(2);
    });

    test('no term goes back', () => {
      expect(termsBack(release, ring)).toEqual([]);
    });

    if (release === formats.at(-1)) {
      test.each(releases)('every route of %s has the same rights and fields', (earlier) => {
        expect(routesLost(readRoutes(readOf(earlier, 'routes.txt')), observed.routes)).toEqual([]);
      });

      test('members report the commit that geo --version gives', async () => {
        const sandbox = { folder: ring.folder, files: null, place: '1' };
        const lines = ['geo --version', 'geo status -c ./ring.conf --json'].map((line) =>
          line.split(' '),
        );
        const [version, status] = await runLines({ dist: distDirectory, lines, sandbox });
        expect(status?.out.match(/"commit": "(.*)"/)?.[1]).toBe(
          version?.out.match(/ commit (.*)/)?.[1],
        );
      });
    }

    const isAskedHere = (other: string, entry: Entry): boolean =>
      runsOn(release, other, textOf(entry));
    test.each(
      releases.filter((other) =>
        entriesOf(other, 'ring').some((entry) => isAskedHere(other, entry)),
      ),
    )('commands and requests give the answers of %s', (other) => {
      const entries = entriesOf(other, 'ring');
      const losses = lossesIn(other, entries, answersIn(observed.entries, entries), (entry) =>
        isAskedHere(other, entry),
      );
      expect(losses, losses.join('\n')).toEqual([]);
    });

    test('the history is whole, with all that was in it', async () => {
      const line = 'geo booth history --limit 5000 --output-format json -c'.split(' ');
      const sandbox = { folder: ring.folder, files: null, place: '1' };
      const lines = members.map((member) => [...line, `../${String(member)}/ring.conf`]);
      const answers = await runLines({ dist: distDirectory, lines, sandbox });
      for (const [index, { out }] of answers.entries()) {
        const today = JSON.parse(out) as {
          readonly events: readonly HistoryRecord[];
          readonly faults: unknown;
        };
        expect(today.faults).toEqual([]);
        const missing = historyIn(
          readOf(release, `state/${String(index + 1)}/state/history`),
        ).filter((record) => !today.events.some((event) => isSameEvent(event, record)));
        expect(missing).toEqual([]);
      }
    });

    test('its tokens are accepted, and its interrupted move has ended', async () => {
      const token = readOf(release, 'state/1/token').trim().split('.').slice(-2).join('.');
      const there = apiOf(addressOf(2), ring.ports.api);
      const { status, text } = await there.ask('GET /caller', token).finally(there.close);
      expect({ status, caller: JSON.parse(text) }).toMatchObject({
        status: 200,
        caller: { user: 'ops' },
      });
      const [move] = JSON.parse(readOf(release, 'state/1/state/moves.json'));
      expect(eventsOf(ring, 1, 'move-ended')[0]).toMatchObject({ ticket: move.order.ticket });
    });
  });
});
