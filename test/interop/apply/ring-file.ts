// What an operator does with a ring file on the hosts of the manual, and what the commands answer as JSON.
import { expect } from 'vitest';
import type { Lab } from '../../lab/lab.ts';
import { RING_FILE } from '../../lab/ring.ts';
import { hostNames } from '../chapter/hosts.ts';

/** The hosts by the names that the ring files of the manual give them. */
export const [paris, lyon, cloud] = hostNames;

export const atLabAddresses = (text: string) =>
  text
    .replace('192.0.2.1', '192.168.11.100')
    .replace('192.0.2.2', '192.168.22.100')
    .replace('192.0.2.3', '192.168.99.100');

export type RingFile = ReturnType<typeof ringFileOn>;

export function ringFileOn(lab: Lab) {
  const geo = async (host: string, words: string, exit = 0) => {
    const { code, stdout, stderr } = await lab.run(host, `geo ${words} --json`);
    expect(code, `${host}: geo ${words}\n${stdout}${stderr}`).toBe(exit);
    const document = JSON.parse(stdout);
    return {
      ...document,
      codes: document.findings?.map((finding) => finding.code),
      summary: document.changes?.map(
        ({ place, state, kind, name }) => `${place}: ${state} ${kind} ${name}`,
      ),
    };
  };
  return {
    geo,
    /** On all hosts. */
    save: (text: string) => {
      for (const { name } of lab.hosts) lab.write(name, 'etc-booth/ring.yaml', text);
    },
    apply: (host: string, options = '', exit = 0) =>
      geo(host, `apply ${RING_FILE} ${options}`, exit),
    diff: (host: string, exit: number) => geo(host, `diff ${RING_FILE}`, exit),
    /** Returns the exported file. */
    expectExportMatches: async (host: string) => {
      await lab.say(host, 'geo export >/run/exported.yaml');
      expect(await lab.say(host, 'geo diff /run/exported.yaml')).toBe('');
      return lab.say(host, 'cat /run/exported.yaml');
    },
  };
}

/** The host loses its power and its disk. */
export async function wipe(lab: Lab, host: string): Promise<void> {
  await lab.cutPower(host);
  const folders =
    '{etc-booth/booth.*,var-lib-geobooth/*,etc-systemd-system/*.wants,etc-postgresql/*,var-lib-postgresql/*}';
  await lab.say(host === lyon ? paris : lyon, `rm -rf ${lab.folderOf(host)}/${folders}`);
  await lab.restorePower(host);
}
