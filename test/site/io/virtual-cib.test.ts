/** The virtual CIB, on which the simulator and other tests run a Pacemaker site, answers as Pacemaker's tools do. */
import { expect, test } from 'vitest';
import { moveStandby } from '../../../core/ring/wire/extended-requests.ts';
import { runTool } from '../../../site/io/pacemaker/tool.ts';
import { readStored } from '../../../site/pacemaker/cibadmin-tickets.ts';
import type { ToolCall } from '../../../site/pacemaker/contract.ts';
import { readQuery, type ToolExit } from '../../../site/pacemaker/crm-ticket-arguments.ts';
import { readLeases } from '../../../site/pacemaker/node-lease.ts';
import { describeWith } from '../../support/requirements.ts';
import { virtualSite } from '../pacemaker/virtual-site.ts';
import { constrain, useCibOnFile } from './cib-on-file.ts';

const tie = '<rsc_ticket id="tie-a" ticket="a" rsc="a"/>';

/** What the site reads in an answer. */
const readIn = ({ args }: ToolCall, exit: ToolExit): unknown => {
  const code = exit.code === 0;
  if (args[0] !== '--query') return code;
  if (args.includes('--no-children')) return readLeases(exit);
  const stored = readStored(exit);
  return stored.ok ? stored.value.tickets : stored;
};

describeWith(['linux', 'pacemaker-tools'], 'the virtual CIB', () => {
  useCibOnFile();

  test('answers as a real one to whatever a site asks in the life of a ticket', async () => {
    const asked: { readonly call: ToolCall; readonly answer: unknown }[] = [];
    const site = virtualSite((call) => {
      const exit = site.cib.answer(call);
      asked.push({ call, answer: readIn(call, exit) });
      return exit;
    });
    const constraints = `<configuration><constraints>${tie}</constraints></configuration>`;
    const args = ['--modify', '--xml-pipe'];
    site.cib.answer({ tool: 'cibadmin', args, input: `<cib>${constraints}</cib>` });
    const set = (name: string, value: string): void => {
      site.port.setAttribute({ ticket: 'a', name, value }, () => undefined);
      site.pass(1000);
    };
    const commit = (isGranted: boolean): void => {
      site.commit(site.change('a', isGranted));
      site.pass(1000);
    };
    site.port.load(['a', 'b'], () => undefined);
    site.pass(1000);
    commit(true);
    commit(true);
    set('colour', 'blue');
    set('standby', moveStandby.begin);
    set('standby', moveStandby.end);
    commit(false);
    site.pass(20_000);
    constrain(tie);
    for (const { call, answer } of asked) {
      const { tool: program, ...rest } = call;
      const exit = await runTool({ program, ...rest, timeoutMs: 20_000 });
      expect(readIn(call, exit), call.args.join(' ')).toEqual(answer);
    }
    expect(asked.length).toBeGreaterThan(10);
    const all = { tool: 'crm_ticket', args: ['-q'], input: '' } as const;
    const exit = await runTool({ program: all.tool, args: all.args, timeoutMs: 20_000 });
    expect(readQuery(null, exit)).toEqual(readQuery(null, site.cib.answer(all)));
  });
});
