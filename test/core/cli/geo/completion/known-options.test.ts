import { expect, test } from 'vitest';
import { optionsAt } from '../../../../../core/cli/geo/completion/known-options.ts';

/** What is offered to a word that begins like the last one. */
const offered = (command: string, line: string): string => {
  const words = line.split(' ');
  const written = words.slice(0, -1);
  return optionsAt({ command, written, cib: null })
    .filter((one) => one.startsWith(words.at(-1) ?? ''))
    .join(' ');
};

test.each([
  [
    'resource create',
    'ip IPaddr2 op monitor on-',
    'on-fail=ignore on-fail=block on-fail=stop on-fail=restart on-fail=standby on-fail=fence on-fail=restart-container on-fail=demote',
  ],
  [
    'resource create',
    'ip IPaddr2 op monitor interval=5 meta is',
    'is-managed=true is-managed=false',
  ],
  ['resource create', 'ip IPaddr2 clone inter', 'interleave=true interleave=false'],
  [
    'resource op add',
    'web monitor role',
    'role=Stopped role=Started role=Promoted role=Unpromoted',
  ],
  ['resource defaults update', 'resource-', 'resource-stickiness='],
  ['resource op defaults update', 'i', 'interval-origin='],
  ['stonith meta', 'f prio', 'priority='],
  ['constraint order', 'a then b k', 'kind=Optional kind=Mandatory kind=Serialize'],
  ['constraint order set', 'a b seq', 'sequential=true sequential=false'],
  ['constraint order set', 'a b setoptions sym', 'symmetrical=true symmetrical=false'],
  [
    'constraint colocation add',
    'a with b with',
    'with-rsc-role=Stopped with-rsc-role=Started with-rsc-role=Promoted with-rsc-role=Unpromoted',
  ],
  ['booth ticket add', 'T mode', 'mode=automatic mode=manual'],
])('%s %s', (command, line, expected) => {
  expect(offered(command, line)).toBe(expected);
});
