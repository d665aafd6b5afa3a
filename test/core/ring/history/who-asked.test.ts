import { describe, expect, it } from 'vitest';
import { askerBook, withAskers, type AskerBook } from '../../../../core/ring/history/who-asked.ts';
import {
  chainLine,
  chainStart,
  headLine,
  readHistoryFile,
} from '../../../../core/ring/history/hash-chain.ts';
import { newestTurn, type HistoryDraft } from '../../../../core/ring/history/record.ts';

const [ASKED, SITE, AWAY] = ['192.0.2.1', '192.0.2.2', '192.0.2.3'];

const NOW = 1_795_178_304_693;

const draft = (event: HistoryDraft['event'], by: string, term = 3): HistoryDraft => ({
  timeEpochMs: 1000 + term,
  ticket: 't',
  event,
  site: SITE,
  term,
  by,
  isForced: false,
  outcome: 'done',
  why: 'x',
});

/** A member with its history, which writes what it hears of at once. */
function memberWith(drafts: readonly HistoryDraft[], self = ASKED) {
  let { records, end } = chainLine(drafts, chainStart);
  let book: AskerBook = askerBook(self);
  book.open(records);
  const write = (more: readonly HistoryDraft[]): void => {
    const line = chainLine(more, end);
    book.add(line.records);
    records = [...records, ...line.records];
    ({ end } = line);
  };
  return {
    write,
    book: () => book,
    records: () => records,
    restart: () => {
      book = askerBook(self);
      book.open(records);
    },
  };
}
type Member = ReturnType<typeof memberWith>;

/** One heartbeat; how many records it has brought. */
function hear(member: Member, address: string, from: Member): number {
  const wanted = member.book().wantedOf(address);
  const news = wanted === null ? [] : member.book().news(address, from.book().from(wanted), NOW);
  if (news.length > 0) member.write(news);
  return news.length;
}

const shown = (member: Member): readonly string[] =>
  withAskers(member.records()).map(({ event, term, by }) => `${event} ${String(term)} ${by}`);

describe('who asked', () => {
  it('is known everywhere, and each change is there once', () => {
    const alice = 'alice over HTTP';
    const asked = memberWith([
      draft('revoke', alice),
      draft('grant', alice, 4),
      draft('move', alice, 4),
    ]);
    const there = `${alice} at ${ASKED}`;
    const site = memberWith([draft('revoke', there), draft('grant', there, 4)]);
    const other = memberWith([draft('revoke', 'operator'), draft('grant', 'operator', 4)]);
    expect([hear(other, ASKED, asked), hear(other, SITE, site)]).toEqual([3, 0]);
    // What it has carried out itself it knows.
    expect(hear(site, ASKED, asked)).toBe(1);
    const all = [`revoke 3 ${there}`, `grant 4 ${there}`, `move 4 ${there}`];
    expect(shown(other)).toEqual(all);
    expect(shown(site)).toEqual(all);
    for (const member of [other, site]) {
      member.restart();
      expect(hear(member, ASKED, asked)).toBe(0);
    }
    expect(other.book().from(1)).toEqual([]);
  });

  it('is nobody if the site took the ticket itself, which a member that was cut off learns from that site', () => {
    const winner = memberWith([draft('grant', 'failover')], SITE);
    const other = memberWith([draft('grant', 'failover')], AWAY);
    const cutOff = memberWith([draft('grant', 'ring')]);
    // Another member only guesses.
    expect([hear(cutOff, AWAY, other), hear(cutOff, SITE, winner)]).toEqual([0, 1]);
    expect(shown(cutOff)).toEqual(['grant 3 failover']);
    expect([hear(other, SITE, winner), hear(winner, ASKED, cutOff)]).toEqual([0, 0]);
  });

  it('names one event, also where a third member told that the site has the ticket, without the term', () => {
    const winner = memberWith(
      [2, 4, 6].map((term) => draft('grant', 'failover', term)),
      SITE,
    );
    const lost = { ...draft('loss', 'expiry', 1), site: ASKED };
    const seen = { ...draft('grant', 'ring'), term: null, timeEpochMs: 1005 };
    const before = memberWith([lost, seen]);
    expect(hear(before, SITE, winner)).toBe(3);
    const after = memberWith([]);
    expect(hear(after, SITE, winner)).toBe(3);
    after.write([lost, seen]);
    const grant = 'grant 4 failover';
    expect(shown(before)).toEqual(['loss 1 expiry', grant, 'grant 2 failover', 'grant 6 failover']);
    expect(shown(after)).toEqual(['grant 2 failover', 'grant 6 failover', 'loss 1 expiry', grant]);
  });

  it('is heard later by a member that was away, which does not take it for how the ticket stands', () => {
    const asked = memberWith([draft('grant', 'operator at 192.0.2.9'), draft('loss', 'expiry')]);
    const away = memberWith([draft('revoke', 'operator', 2)]);
    expect(hear(away, ASKED, asked)).toBe(1);
    expect(withAskers(away.records()).at(-1)).toMatchObject({
      event: 'grant',
      by: 'operator at 192.0.2.9',
      why: `x; reported by ${ASKED}`,
      told: { by: ASKED, number: 1 },
    });
    expect(newestTurn(away.records(), 't')).toMatchObject({ event: 'revoke' });
  });

  it('is heard of a member whose history has begun anew', () => {
    const asked = memberWith([1, 2, 3].map((term) => draft('grant', 'alice over HTTP', term)));
    const other = memberWith([]);
    expect(hear(other, AWAY, asked)).toBe(3);
    const anew = memberWith([draft('grant', 'bob over HTTP', 4)]);
    expect([hear(other, AWAY, anew), hear(other, AWAY, anew)]).toEqual([1, 0]);
  });

  it('is not heard again after a restart, however much each of the others has kept', () => {
    const grants = (from: number) =>
      Array.from({ length: 400 }, (_, index) => draft('grant', 'operator at x', from + index));
    const [one, two, other] = [memberWith(grants(1)), memberWith(grants(401)), memberWith([])];
    const hearAll = (): number => {
      let count = 0;
      for (let beat = 0; beat < 10; beat += 1)
        count += hear(other, ASKED, one) + hear(other, SITE, two);
      return count;
    };
    expect(hearAll()).toBe(800);
    // Who told it last is remembered; as if the others had begun anew.
    const [three, four] = [memberWith(grants(1)), memberWith(grants(401))];
    other.restart();
    expect(hear(other, AWAY, three) + hear(other, '192.0.2.4', four)).toBe(0);
  });

  it('is taken from each member so often a day, so that none fills the history; the rest waits', () => {
    const { book } = memberWith([]);
    const tell = (member: string, afterMs: number): number => {
      let count = 0;
      for (let beat = 0; beat < 20; beat += 1) {
        const first = book().wantedOf(member) ?? 0;
        const told = Array.from({ length: 50 }, (_, index) => ({
          number: first + index,
          ...draft('move', `operator at ${member}`, first + index),
          site: member,
        }));
        count += book().news(member, told, NOW + afterMs).length;
      }
      return count;
    };
    expect([tell(ASKED, 0), tell(ASKED, 3_600_000), tell(SITE, 0)]).toEqual([500, 0, 500]);
    expect(book().wantedOf(ASKED)).toBe(501);
    expect(tell(ASKED, 86_400_000)).toBe(500);
  });

  it('is not changed by what others tell of a change that was asked for here', () => {
    const own = { number: 1, ...draft('grant', 'alice over HTTP') };
    const told = { number: 2, ...draft('grant', 'bob over HTTP'), told: { by: ASKED, number: 1 } };
    expect(withAskers([own, told])).toEqual([own]);
  });

  it.each([
    ['a text without end', { why: 'x'.repeat(5000) }],
    ['a time that is none', { timeEpochMs: Infinity }],
    ['a year that no calendar has', { timeEpochMs: 1e300 }],
    ['what is no business of others', { event: 'damage' }],
    ['what it was told itself', { told: { by: SITE, number: 1 } }],
  ] as const)('is not taken from a member that tells %s', (_, wrong) => {
    const { book } = memberWith([]);
    const record = { number: 1, ...draft('grant', 'operator at x'), ...wrong };
    expect(book().news(ASKED, [record], NOW)).toEqual([]);
    expect(book().wantedOf(ASKED)).toBe(2);
  });

  it('stands in the chain with who told it', () => {
    const told = { ...draft('grant', 'operator at x'), told: { by: ASKED, number: 7 } };
    const text = headLine(chainStart, 1) + chainLine([told], chainStart).text;
    expect(readHistoryFile(Buffer.from(text)).records).toMatchObject([told]);
  });
});
