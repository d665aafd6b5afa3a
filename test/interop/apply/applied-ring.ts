// Hosts on which a ring file is applied, and what the commands say about it as JSON.
import { expect } from 'vitest';
import type { Lab } from '../../lab/lab.ts';
import { unitFile } from '../chapter/typed-pages.ts';
import { waitUntil } from '../../support/wait-until.ts';

export const [paris, lyon, cloud] = [
  'cluster1-node1',
  'cluster2-node1',
  'arbitrator-node',
] as const;
export const labNeeds = ['linux', 'root', 'namespaces', 'geobooth-build'] as const;
export const SLOW = { timeout: 900_000 };
export const FILE = '/etc/booth/ring.yaml';

export const atLabAddresses = (text: string) =>
  text
    .replace('192.0.2.1', '192.168.11.100')
    .replace('192.0.2.2', '192.168.22.100')
    .replace('192.0.2.3', '192.168.99.100');

export function operate<Name extends string>(hosts: Lab<Name>, names: readonly Name[]) {
  for (const unit of ['booth@.service', 'geobooth-host.service'] as const)
    for (const host of names) hosts.write(host, `etc-systemd-system/${unit}`, unitFile(unit));
  const say = async (host: Name, line: string, input = '', exit = 0) => {
    const { code, stdout, stderr } = await hosts.run(host, line, input);
    expect(code, `${host}: ${line}\n${stdout}${stderr}`).toBe(exit);
    return stdout.trim();
  };
  const geo = async (host: Name, words: string, exit = 0) => {
    const document = JSON.parse(await say(host, `geo ${words} --json`, '', exit));
    return {
      ...document,
      codes: document.findings?.map(({ code }) => code),
      summary: document.changes?.map(
        ({ place, state, kind, name }) => `${place}: ${state} ${kind} ${name}`,
      ),
    };
  };
  const save = (text: string) => {
    for (const host of names) hosts.write(host, 'etc-booth/ring.yaml', text);
  };
  const until = (host: Name, line: string) =>
    waitUntil(`${line} on ${host}`, () => say(host, line).then(() => true), {
      timeoutMs: 240_000,
      everyMs: 500,
    });
  return {
    say,
    geo,
    save,
    until,
    apply: (host: Name, options = '', exit = 0) => geo(host, `apply ${FILE} ${options}`, exit),
    diff: (host: Name, exit: number) => geo(host, `diff ${FILE}`, exit),
    /** The first run on the first host, and the joins of the others, in the spelling that earlier releases know too. */
    begin: async (text: string, [first, ...others]: readonly Name[]) => {
      save(text);
      const { invitations } = await geo(first, `apply ${FILE}`, 4);
      for (const [index, host] of others.entries())
        await say(host, 'geo booth join', invitations[index].invitation);
    },
    untilProtected: (host: Name, site: string) =>
      until(host, `geo status --check | grep '^OK.* up at ${site}'`),
    /** Returns the exported file. */
    expectExportMatches: async (host: Name) => {
      expect(
        await say(host, 'geo export >/run/exported.yaml && geo diff /run/exported.yaml 2>&1'),
      ).toBe('');
      return say(host, 'cat /run/exported.yaml');
    },
    /** The host loses its power and its disk. */
    wipe: async (host: Name) => {
      await hosts.cutPower(host);
      const folders =
        '{etc-booth/booth.*,var-lib-geobooth/*,etc-systemd-system/*.wants,etc-postgresql/*,var-lib-postgresql/*}';
      await say(
        names.find((one) => one !== host) ?? host,
        `rm -rf ${hosts.folderOf(host)}/${folders}`,
      );
      await hosts.restorePower(host);
    },
  };
}
