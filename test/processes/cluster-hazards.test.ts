/** What a client may make the site's cluster do, and what the cluster may do to the site. */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { sign } from '../../core/ring/wire/authentication.ts';
import { encodeRequest } from '../../core/ring/wire/encode.ts';
import type { ClientRequest } from '../../core/ring/wire/message.ts';
import { signalProcess } from '../support/process-tree.ts';
import { describeWith } from '../support/requirements.ts';
import { waitUntil } from '../support/wait-until.ts';
import { giveMemory } from './forged-peer.ts';
import { TICKET, type MemberProcess } from './member-process.ts';
import {
  answersIn,
  ask,
  exchange,
  finalResult,
  grantAt,
  grantOf,
  leaderAt,
  resultOf,
  revokeOf,
  sentNow,
  waitForLeader,
} from './raw-client.ts';
import { makeRing, type Ring } from './ring.ts';

/** Stands for `crm_ticket`: writes down its arguments, unless a site looks at all tickets, and fails, is slow or hangs when told so. */
const shim = (folder: string): string => `#!/bin/sh
cd '${folder}'
[ "$*" = -q ] || { printf '%s\\001' "$@"; printf '\\002'; } >> calls
[ -e hang ] && { echo $$ >> hanging; exec sleep 60; }
[ -e slow ] && sleep 2
case " $* " in
  *' -g '*) [ -e refuse ] && { echo 'refused by the test' >&2; exit 1; } ;;
  *' -q '*) exit 105 ;;
esac
exit 0
`;

describeWith(['linux', 'geobooth-build'], 'a site with a cluster of its own', () => {
  let ring: Ring;
  let site: MemberProcess;
  const inside = (name: string) => join(ring.folder, 'cluster', name);
  const calls = (): string[][] =>
    existsSync(inside('calls'))
      ? readFileSync(inside('calls'), 'utf8')
          .split('\u0002')
          .slice(0, -1)
          .map((call) => call.split('\u0001').slice(0, -1))
      : [];
  const withPacemaker = () => ({
    env: { PATH: `${join(ring.folder, 'cluster')}:${process.env['PATH'] ?? ''}` },
    arguments: ['--cluster', 'pacemaker'],
  });
  const attribute = (name: string, value: string): ClientRequest => ({
    command: 'attr-set',
    from: ring.idOf(1),
    ticket: TICKET,
    attribute: name,
    value,
  });

  beforeAll(async () => {
    const ticket = ['expire = 10', 'timeout = 1', 'retries = 3'];
    ring = await makeRing({ ticket });
    // What a shell would make of it.
    ring.editConfig((text) => `name = a$(touch\${IFS}pwned)\n${text}`);
    mkdirSync(inside('.'));
    writeFileSync(inside('crm_ticket'), shim(inside('.')), { mode: 0o755 });
    // The other tool is missing here, whatever the machine has.
    writeFileSync(inside('cibadmin'), '#!/bin/sh\nexit 127\n', { mode: 0o755 });
    giveMemory(ring, [1, 2, 3]);
    [site] = await Promise.all([ring.start(1, withPacemaker()), ring.start(2), ring.start(3)]);
  });
  afterAll(() => ring.close());

  test.each([
    "'; touch pwned; '",
    '$(touch pwned)',
    '`touch pwned`',
    '"; touch pwned; "',
    '--delete',
    'a\nb',
    '\\',
    '| touch pwned',
  ])('the value %j reaches the cluster as it is', async (value) => {
    expect(await resultOf(ring, 1, attribute('repl', value))).toBe('success');
    expect(calls().at(-1)).toEqual(['-t', TICKET, '-S', 'repl', `--attr-value=${value}`]);
    expect(existsSync(inside('pwned'))).toBe(false);
  });

  test('names that would damage the CIB never reach the cluster', async () => {
    const before = calls().length;
    for (const name of ['1st', 'a b', 'a=b', "a'", '<a>', 'owner', 'granted', '-D', 'é']) {
      expect(await resultOf(ring, 1, attribute(name, 'x')), name).toBe('invalid-argument');
    }
    for (const fill of [0, 0x61]) {
      const bytes = encodeRequest(attribute('x', 'y'), sentNow(), ring.key);
      bytes.fill(fill, 112, 176);
      if (ring.key !== null) sign(bytes, ring.key, 304);
      const { received } = await exchange({ address: ring.addressOf(1), port: ring.port }, bytes);
      expect(finalResult(answersIn(received, ring))).toBe('invalid-argument');
    }
    expect(calls()).toHaveLength(before);
  });

  test('a grant the cluster refuses is no success, and the site does not keep the ticket', async () => {
    writeFileSync(inside('refuse'), '');
    expect(await resultOf(ring, 1, grantOf(ring, 1))).toBe('failed');
    await waitUntil(
      'site 1 to have given it up',
      async () => (await leaderAt(ring, 1)) !== ring.addressOf(1),
    );
    const last = calls().findLast((call) => call.includes('-g') || call.includes('-r'));
    expect(last).toContain('-r');
    expect(
      site
        .log()
        .some(
          ({ level, message }) => level !== 'info' && /refused by the test/.test(message ?? ''),
        ),
    ).toBe(true);
    rmSync(inside('refuse'));
  });

  test('the name of the configuration reaches the cluster as it is', () => {
    const commit = calls().find((call) => call.includes('-r'));
    expect(commit).toContain('--attr-value=a$(touch${IFS}pwned)');
    expect(existsSync(inside('pwned'))).toBe(false);
  });

  test('a slow cluster at a follower delays no acknowledgement', async () => {
    // Site 2 may be about to take by itself what site 1 has just given up.
    const result = await resultOf(ring, 2, grantOf(ring, 2));
    expect(['success', 'overgrant']).toContain(result);
    await waitForLeader(ring, ring.addressOf(2));
    expect(await resultOf(ring, 2, revokeOf(ring, 2))).toBe('success');
    writeFileSync(inside('slow'), '');
    const before = calls().length;
    await grantAt(ring, 2);
    await waitUntil('the slow cluster to be told', () => calls().length > before);
    const [peers] = await ask(ring, 2, { command: 'peers', from: ring.idOf(2) });
    const block =
      peers?.form === 'text'
        ? (peers.text.split('\n\n').find((text) => text.includes(`${ring.addressOf(1)},`)) ?? '')
        : '';
    expect(block).toMatch(/resends:0\n/);
    rmSync(inside('slow'));
  });

  test('a start that hangs in the cluster can be stopped', async () => {
    await site.stop();
    writeFileSync(inside('hang'), '');
    rmSync(inside('hanging'), { force: true });
    const hanging = await ring.launch(1, withPacemaker());
    await waitUntil('the start to hang', () => existsSync(inside('hanging')));
    const end = await hanging.stop(15_000);
    for (const pid of readFileSync(inside('hanging'), 'utf8').split('\n').filter(Boolean))
      signalProcess(Number(pid), 'SIGKILL');
    expect(end).toEqual({ code: 1, signal: null });
    expect(hanging.output()).toContain('stopped before it was ready [stopped-early]');
    expect(existsSync(hanging.lockPath)).toBe(false);
  });
});
