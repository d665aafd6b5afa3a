// What happens on the three hosts of the README: lines are typed there, and a web server follows its ticket.
import { expect } from 'vitest';
import type { Lab } from '../../lab/lab.ts';
import { PATIENCE, untilSaid } from '../../lab/until.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { type TypedLine, yamlOf } from './typed-pages.ts';

/** This folder belongs to one host, and survives a power cut. */
const sudo = 'sudo() { "$@"; }\ncd /etc/booth\n';

export type Story = ReturnType<typeof tellStory>;

/** geobooth is installed on all hosts. */
export function tellStory(hosts: Pick<Lab, 'run' | 'logs'>) {
  /** What `invite` has printed, in the order in which the hosts join. */
  const invitations: string[] = [];
  /** Asked from the arbitrator: the addresses are where clients look for them. */
  const serves = async (page: string): Promise<boolean> => {
    const wget = `wget -q -O /dev/null -T 2 -t 1 http://${page}/`;
    return (await hosts.run('arbitrator-node', wget)).code === 0;
  };
  return {
    /** Saves the file of Getting started where lines are typed. */
    saveRingFile: async (host: string): Promise<void> => {
      expect(
        (await hosts.run(host, 'cat >/etc/booth/ring.yaml', yamlOf('docs/getting-started.md')))
          .code,
      ).toBe(0);
    },
    /** Each line must succeed. `geo apply` may wait for hosts that it has invited, and `geo diff` must show a difference. Returns all that they print. */
    type: async (lines: readonly TypedLine<string>[]): Promise<string> => {
      expect(lines).not.toEqual([]);
      let said = '';
      for (const { host, command } of lines) {
        const input = command.endsWith('geo join') ? invitations.shift() : '';
        const { code, stdout, stderr } = await hosts.run(host, sudo + command, input);
        const printed = stdout.match(/^sudo geo join .*/gm) ?? [];
        const expected = command.includes('geo diff')
          ? 1
          : command.includes('geo apply') && printed.length > 0
            ? 4
            : 0;
        expect(code, `${host}: ${command}\n${stdout}${stderr}\n${hosts.logs(host)}`).toBe(expected);
        invitations.push(...printed);
        said += stdout + stderr;
      }
      return said;
    },
    untilOnlyAt: (site: 1 | 2): Promise<unknown> => {
      const pages = ['192.168.11.100', '192.168.22.100'] as const;
      const [here, there] = site === 1 ? pages : ([pages[1], pages[0]] as const);
      const isSo = async (): Promise<boolean> => (await serves(here)) && !(await serves(there));
      return waitUntil(`the web server at site ${String(site)} alone`, isSo, PATIENCE);
    },
    untilListed: (host: string, what: string) =>
      untilSaid(hosts, host, 'booth list', new RegExp(what)),
    /** Until a move home would begin. */
    untilReady: (host: string) => untilSaid(hosts, host, 'geo move web 192.168.11.100 --dry-run'),
  };
}
