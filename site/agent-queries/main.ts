/**
 * The program geobooth-query, which stands in for `crm_mon`, `crm_resource` and `crm_ticket` when agents of an embedded cluster
 * call them. Its first argument is the name of the tool. Any form that it does not know fails, and is never guessed.
 */
import { spawnSync } from 'node:child_process';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { readOwn } from '../../core/client/cluster/cib-source.ts';
import { readCib } from '../../core/cluster/cib/read/read.ts';
import { momentHere } from '../../core/host/named-time.ts';
import {
  type Cluster,
  location,
  monitorText,
  monitorXml,
  resourceValue,
  ticketLines,
  ticketValue,
} from './answers.ts';
import { statePath } from '../../core/host/state-files.ts';

/** Pacemaker's exit codes. */
const EXIT = { ok: 0, usage: 64, disconnected: 102, noSuch: 105 } as const;

const flag = (short?: string) =>
  ({ type: 'boolean', ...(short === undefined ? {} : { short }) }) as const;
const text = (short?: string) =>
  ({ type: 'string', ...(short === undefined ? {} : { short }) }) as const;

type Tool = (args: string[], cluster: Cluster, stateDir: string) => number;

function print(output: string | null, missing: string): number {
  if (output === null) process.stderr.write(`${missing}\n`);
  else process.stdout.write(output);
  return output === null ? EXIT.noSuch : EXIT.ok;
}

const line = (value: string | null | undefined): string | null =>
  typeof value === 'string' ? `${value}\n` : null;

const crmMon: Tool = (args, cluster) => {
  const options = {
    'one-shot': flag('1'),
    'as-xml': flag('X'),
    'output-as': text(),
    inactive: flag('r'),
  };
  const { values } = parseArgs({ args, options });
  const format = values['output-as'] ?? 'text';
  if (format !== 'xml' && format !== 'text') throw new TypeError(`--output-as=${format}`);
  const root = values['as-xml'] === true ? 'crm_mon' : format === 'xml' ? 'pacemaker-result' : null;
  return print(root === null ? monitorText(cluster) : monitorXml(cluster, root), '');
};

const crmResource: Tool = (args, cluster, stateDir) => {
  const commands = { locate: flag('W'), ban: flag('B'), 'get-parameter': text('g') };
  const options = {
    ...commands,
    resource: text('r'),
    node: text('N'),
    quiet: flag('Q'),
    meta: flag('m'),
    utilization: flag('z'),
  };
  const { values } = parseArgs({ args, options });
  const [id, name] = [values.resource?.replace(/:\d+$/, '') ?? '', values['get-parameter']];
  if (values.locate === true)
    return print(location(cluster, id, values.quiet === true), `no such resource: ${id}`);
  if (values.ban === true) {
    const geo = [
      join(dirname(process.argv[1] ?? ''), 'geo'),
      'resource',
      'ban',
      '--state-dir',
      stateDir,
      id,
      values.node ?? cluster.node,
    ];
    return spawnSync(process.execPath, geo, { stdio: 'inherit' }).status ?? 1;
  }
  if (name === undefined) throw new TypeError(args.join(' '));
  const set =
    values.utilization === true
      ? 'utilization'
      : values.meta === true
        ? 'meta_attributes'
        : 'instance_attributes';
  return print(line(resourceValue(cluster, id, set, name)), `${id} has no attribute ${name}`);
};

const crmTicket: Tool = (args, cluster) => {
  const options = {
    info: flag('l'),
    ticket: text('t'),
    'get-attr': text('G'),
    default: text('d'),
    quiet: flag('Q'),
  };
  const { ticket, 'get-attr': name, default: byDefault } = parseArgs({ args, options }).values;
  if (name !== undefined)
    return print(
      line(ticketValue(cluster, ticket ?? '', name) ?? byDefault),
      `ticket ${ticket ?? ''} has no attribute ${name}`,
    );
  const lines = ticketLines(cluster, ticket);
  return print(
    lines === '' && ticket !== undefined ? null : lines,
    `no such ticket: ${ticket ?? ''}`,
  );
};

const tools = new Map([
  ['crm_mon', crmMon],
  ['crm_resource', crmResource],
  ['crm_ticket', crmTicket],
]);

async function main([name = '', ...args]: readonly string[]): Promise<number> {
  const fail = (code: number, message: string): number => {
    process.stderr.write(`${name}: ${message}\n`);
    return code;
  };
  const [tool, stateDir] = [tools.get(name), process.env['GEOBOOTH_STATE_DIR']];
  if (tool === undefined || stateDir === undefined)
    return fail(EXIT.disconnected, 'only agents that geobooth runs may call this');
  const source = await readOwn(statePath(stateDir, 'cib.xml'));
  if (!source.ok)
    return fail(
      EXIT.disconnected,
      `not connected: ${source.error.map(({ message }) => message).join('; ')}`,
    );
  const [{ root }, nowEpochS] = [source.value, Math.floor(Date.now() / 1000)];
  const { cib } = readCib(root, momentHere(nowEpochS));
  try {
    return tool(args, { root, cib, node: cib.nodes[0]?.name ?? '', nowEpochS }, stateDir);
  } catch (thrown) {
    if (!(thrown instanceof TypeError)) throw thrown;
    return fail(EXIT.usage, `geobooth does not support: ${args.join(' ')}`);
  }
}

void main(process.argv.slice(2)).then((code) => (process.exitCode = code));
