/** Performs the effects of `stepAutomation`, which starts failbacks and moves on failure. */
import { sitesAt } from '../../ring/config/locations.ts';
import type { LocalConfig } from '../../ring/config/model.ts';
import type { Member, Moment } from '../../ring/member/model.ts';
import type { Log } from '../../ring/member/ports.ts';
import {
  newAutomation,
  stepAutomation,
  type AutomationContext,
  type AutomationInput,
  type MoveWish,
} from '../../ring/move/automatic-moves.ts';
import { holderOf } from '../../ring/move/known-holder.ts';
import type { RingKnowledge } from '../../ring/readiness/reachability.ts';
import type { ChangeNotices } from '../change-notices.ts';
import type { Moves } from '../http/world.ts';
import { outcomeOf } from './drill-run.ts';

export interface AutomationWorld {
  readonly member: Member;
  readonly moment: () => Moment;
  readonly moves: Pick<Moves, 'begin'>;
  readonly log: Log;
  readonly changes: ChangeNotices;
  /** The settings in force at the time of the call. */
  readonly local: () => Pick<LocalConfig, 'prefer' | 'movesOnFailure'>;
}

/** Returns the function that takes each new set of reports. */
export function runAutomation(world: AutomationWorld): (knowledge: RingKnowledge) => void {
  let state = newAutomation;
  const give = (input: AutomationInput): void => {
    const step = stepAutomation(state, input, contextIn(world));
    ({ state } = step);
    for (const effect of step.effects) {
      if (effect.kind === 'log') world.log.write(effect.event);
      else void move(effect.number, effect.wish);
    }
  };
  const move = async (number: number, wish: MoveWish): Promise<void> => {
    const begun = await world.moves.begin(wish);
    if (!begun.ok) {
      const { code: event, message } = begun.error;
      world.log.write({ level: 'warning', event, message, fields: { ticket: wish.ticket } });
      return give({ kind: 'ended', number, outcome: 'stayed', message });
    }
    await begun.value.ended;
    const ended = begun.value.now();
    give({
      kind: 'ended',
      number,
      outcome: outcomeOf(ended) ?? 'unclear',
      message: ended.message ?? '',
    });
  };
  world.changes.listen((peer) => {
    if (peer === null) give({ kind: 'changed' });
  });
  return (knowledge) => give({ kind: 'reports', knowledge });
}

function contextIn({ member, moment, local }: AutomationWorld): AutomationContext {
  const { prefer, movesOnFailure } = local();
  const at = moment();
  const time = new Date(at.epochMs);
  const self = member.setup.self.address.text;
  const own = prefer.flatMap(({ ticket, site, failback: policy }) => {
    const homes = sitesAt(member.setup.config.members, site).map(({ address }) => address.text);
    return homes.includes(self) && policy.kind === 'automatic'
      ? [[ticket, { policy, homes }] as const]
      : [];
  });
  return {
    nowMs: at.now,
    minute: time.getHours() * 60 + time.getMinutes(),
    self,
    movesOnFailure,
    failbacks: new Map(own),
    holderOf: (ticket) => holderOf(member, ticket, at),
  };
}
