// How late the holder of a short lease sends a renewal while operators work at its site.
import { readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { TICKET } from '../../processes/member-process.ts';
import { grantAt } from '../../processes/raw-client.ts';
import { makeRing, type Ring } from '../../processes/ring.ts';
import type { Part } from '../part.ts';

const RENEWAL_MS = 200;
/** What tuning chooses for a failover within 2 s. */
const ticket = [
  ...['expire = 20', 'timeout = 150ms', 'retries = 3', 'renewal-freq = 650ms'],
  ...['#geobooth: short-lease = 1500ms', `#geobooth: short-renewal = ${String(RENEWAL_MS)}ms`],
];
/** The effects of a command outlast it. */
const AFTER_MS = 3000;

export const renewalsPart: Part = {
  name: 'renewals',
  title: 'The longest delay of a renewal at an embedded site that renews every 200 ms',
  needs: ['linux', 'root', 'geobooth-build'],
  limitSecs: { full: 180, quick: 180 },
  run: async (context) => {
    const ring = await makeRing({ embedded: [1, 2], ticket });
    context.onEnd(ring.close);
    await Promise.all(ring.members.map((member) => ring.start(member, { arguments: ['-D'] })));
    await grantAt(ring, 1);
    await sleep(AFTER_MS);
    for (const [what, work] of workAt(ring)) {
      const from = ring.member(1).log().length;
      await work();
      await sleep(AFTER_MS);
      const delays = delaysSince(ring, from);
      const [geobooth, samples] = [Math.max(0, ...delays), delays.length];
      context.report({ what, unit: 'ms', geobooth, reference: null, samples, note: '' });
    }
  },
};

function workAt(ring: Ring): readonly (readonly [string, () => Promise<unknown>])[] {
  const file = ring.pathOf(1, 'more.xml');
  const command = (line: string) => [`geo ${line}`, () => ring.geo(1, line)] as const;
  const push = async (): Promise<void> => {
    await ring.say(1, `cluster cib ${file}`);
    const more = `<resources>${Array.from({ length: 300 }, stoppedResource).join('')}</resources>`;
    writeFileSync(file, readFileSync(file, 'utf8').replace(/<resources\s*\/>/, more));
    await ring.say(1, `cluster cib-push ${file} --config`);
  };
  return [
    ['nothing', () => Promise.resolve()],
    ['the first geo status', () => ring.say(1, 'status')],
    ['a push of 300 resources', push],
    ...['resource status', `booth ticket explain ${TICKET}`, 'history', 'doctor'].map(command),
  ];
}

const stoppedResource = (_: unknown, index: number): string =>
  `<primitive id="r${String(index)}" class="ocf" provider="geobooth" type="dummy">
<meta_attributes id="m${String(index)}"><nvpair id="n${String(index)}" name="target-role" value="Stopped"/></meta_attributes></primitive>`;

/** The log has the time of each acknowledgement, and how long before it the renewal was sent. */
function delaysSince(ring: Ring, from: number): readonly number[] {
  const sent = ring
    .member(1)
    .log()
    .slice(from)
    .filter(({ event }) => event === 'renewed')
    .map(({ time, tookMs }) => Date.parse(String(time)) - Number(tookMs));
  if (sent.length < 2) throw new Error('the holder does not renew its ticket');
  return sent.slice(1).map((atMs, index) => atMs - sent[index] - RENEWAL_MS);
}
