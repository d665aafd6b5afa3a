/** Sums up all tickets in the few words that can be read from across the room. */
import type { Readiness } from '../ring/view/explanation.ts';
import { isFailingOver, toneOf, urgency, wordsOf } from './words.ts';

export function headline(ring: Readiness): { readonly text: string; readonly tone: string } {
  const { tickets } = ring;
  if (ring.spare < 0 && ring.needsQuorum !== false) return { text: 'No quorum', tone: 'error' };
  const others = tickets.filter((one) => one.level !== 'protected' || urgency(one.verdict) > 0);
  const worst = Math.max(0, ...others.map((one) => urgency({ weight: toneOf(one) })));
  const tone = others.length === 0 ? 'good' : (['', 'warning', 'error'][worst] ?? '');
  const [only = tickets[0]] = others;
  if (only === undefined) return { text: 'No tickets are configured', tone: '' };
  const [some, all] = [String(others.length), String(tickets.length)];
  if (others.length === 0 && tickets.length > 1) return { text: `All ${all} tickets are up`, tone };
  if (others.length > 1) {
    const state = others.every(isFailingOver)
      ? 'are failing over'
      : others.every(({ level }) => level === 'unprotected')
        ? 'are up, but unprotected'
        : 'need attention';
    return { text: `${some} of ${all} tickets ${state}`, tone };
  }
  const findings = ring.findings.filter(({ ticket }) => ticket === only.ticket);
  return { text: `${only.ticket} is ${wordsOf(only, findings).word}`, tone };
}
