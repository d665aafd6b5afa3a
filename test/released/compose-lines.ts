/** Makes lines that show that every name and every option of a command is taken, of the words in words.txt. */
import type { CommandRow } from './commands.ts';
import { factsOf } from './facts.ts';
import type { Answer, Line } from './run-lines.ts';

/** What stands behind an option in the sandbox. */
const values: Readonly<Record<string, string>> = {
  '-f': 'cib.xml',
  '--output-format': 'json',
  '--config': './ring.conf',
  '--name': 'nowhere',
  '--state-dir': 'state',
  '--known-hosts': 'known.json',
  '--booth-conf': 'ring.conf',
  '--booth-key': 'ring.key',
  '--self': '127.0.213.1',
  '--request-timeout': '2',
  '--node': '127.0.213.2',
  '--to': '127.0.213.2',
  '--timeout': '30',
  '--since': '7d',
  '--limit': '5',
  '--group': 'web-group',
  '--before': 'web-ip',
  '--after': 'web-server',
  '--cib': 'cib.xml',
  '--ticket-grant': 'ticket-a',
  '--ticket-revoke': 'ticket-a',
  '--ticket-standby': 'ticket-a',
  '--ticket-activate': 'ticket-a',
  '--node-down': 'beta',
  '--now': '2026-11-27T10:00:00Z',
  '--right': 'read',
  '--user': 'ops',
  '--lifetime': '30d',
  '--token': 'token',
  '--fingerprint': 'AA',
  '--stop': '90s',
  '--stay': '10m',
  '--target': '60s',
  '--at': '03:00',
  '--ticket': 'ticket-a',
  '--site': '127.0.213.1',
  '--term': '1',
  '--credentials': 'token',
  '--region': 'eu-west-1',
  '--replace': '127.0.213.3',
  '--pgdata': 'data',
  '--max-lag': '64MB',
  '--failover': '5s',
  '--admin-user': 'admin',
  '--password-file': 'password',
  '--include': 'db.ini',
  '--tls-ca': 'ca.crt',
  '--tls-cert': 'own.crt',
  '--tls-key': 'own.key',
  '--allow-from': '192.0.2.0/24',
};

/** Which files a command works on, and how it answers: the lines without further options show these. */
const always = ['-f', '--config', '--state-dir', '--known-hosts', '--output-format'];

/** A command and an option that run until they are interrupted. boot.test.ts runs the command. */
const unending: readonly string[] = ['host serve', '--watch'];

interface Plan {
  readonly row: CommandRow;
  /** Behind the name. */
  readonly words: readonly string[];
}

const longName = (option: string): string => {
  const words = option.split(' ').filter((word) => word.startsWith('-'));
  // The help shows an optional value as in `--wait[=<seconds>]`.
  return words.at(-1)?.replace(/\[=.*/, '') ?? '';
};

const withValue = (name: string): readonly string[] => {
  const value = values[name];
  return value === undefined ? [name] : [name, value];
};

function planOf(line: string, rows: readonly CommandRow[]): Plan {
  const lengthOf = ({ names }: CommandRow): number =>
    Math.max(0, ...names.map((name) => (`${line} `.startsWith(`${name} `) ? name.length : 0)));
  const named = rows.filter((one) => lengthOf(one) > 0);
  const [row] = named.sort((one, other) => lengthOf(other) - lengthOf(one));
  if (row === undefined) throw new Error(`no command begins "${line}"`);
  const words = line.slice(lengthOf(row)).split(' ');
  return { row, words: words.filter((word) => word !== '') };
}

/** A way to run a command in which some of its options are possible. */
interface Setting {
  /** On the cluster whose file `-f` names; else on that of the state directory, which `--wait` wants. */
  readonly isOnFile: boolean;
  /** `--full` is for people. */
  readonly isForPeople?: boolean;
  /** `--name` and `--booth-conf` say otherwise which ring it is. */
  readonly isRingOpen?: boolean;
  /** `--all` stands in place of a name. */
  readonly isWordLess?: boolean;
}

const settings: readonly Setting[] = [
  { isOnFile: false },
  { isOnFile: true },
  { isOnFile: true, isForPeople: true },
  { isOnFile: false, isRingOpen: true },
  { isOnFile: true, isWordLess: true },
];

/** They do not go with others that a command takes. */
const loners: readonly string[] = ['--dry-run', '--before'];

/** Options that mean nothing without another one. */
const companions: Readonly<Record<string, readonly string[]>> = {
  '--before': ['--group'],
  '--after': ['--group'],
  '--max-lag': ['--async'],
  '--booth-conf': ['--booth-key'],
  '--booth-key': ['--booth-conf'],
};

function lineOf(
  { row, words: all }: Plan,
  name: string,
  setting: Setting = { isOnFile: true },
  options: readonly string[] = [],
): Line {
  const words = setting.isWordLess === true ? all.slice(0, -1) : all;
  const own = row.options.map(longName);
  const isOnFile = words.includes('-f') || (setting.isOnFile && own.includes('-f'));
  const usual = [
    ...(isOnFile ? ['-f'] : ['--state-dir']),
    ...(isOnFile || setting.isRingOpen === true ? [] : ['--config']),
    ...(setting.isForPeople === true ? [] : ['--output-format']),
    '--known-hosts',
  ];
  const more = options.flatMap((option) => [option, ...(companions[option] ?? [])]);
  const given = new Set([...usual, ...more].filter((option) => own.includes(option)));
  const said = [...given].filter((option) => !words.includes(option)).flatMap(withValue);
  return ['geo', ...name.split(' '), ...words, ...said];
}

/** Whether the answer shows that the words and options were understood, whatever became of them. */
function isTaken(answer: Answer | undefined): boolean {
  if (answer === undefined) return false;
  const { exit, told, document } = factsOf(answer);
  return exit === 0 || (document !== null && !told.includes('!usage'));
}

type Ask = (lines: readonly Line[]) => Promise<readonly Answer[]>;

/**
 * Each line as it is, and the first of a command under its other names too. A changed command also gets lines with all options
 * that go together. Finding those takes long, and the release before has them for the other commands.
 */
export async function composeLines(
  words: readonly string[],
  rows: readonly CommandRow[],
  isChanged: (row: CommandRow) => boolean,
  ask: Ask,
): Promise<{ readonly lines: readonly Line[]; readonly untried: readonly string[] }> {
  const plans = words.map((line) => planOf(line, rows));
  const firsts = rows.map((row) => plans.find((plan) => plan.row === row));
  const missing = rows
    .filter((_, index) => firsts[index] === undefined)
    .flatMap(({ names: [name = ''] }) => (unending.includes(name) ? [] : [name]));
  if (missing.length > 0) throw new Error(`words.txt has nothing for: ${missing.join(', ')}`);
  const known = firsts.filter((plan) => plan !== undefined);
  const plain = plans.map((plan) => lineOf(plan, plan.row.names[0] ?? ''));
  const aliases = known.flatMap((plan) =>
    plan.row.names.slice(1).map((name) => lineOf(plan, name)),
  );
  const { taken, untried } = await withOptions(
    known.filter(({ row }) => isChanged(row)),
    ask,
  );
  return { lines: [...plain, ...aliases, ...taken], untried };
}

interface Trial {
  readonly plan: Plan;
  readonly options: readonly string[];
}

/** As many options of a command in one line as go together; what no setting takes is returned as untried. */
async function withOptions(plans: readonly Plan[], ask: Ask) {
  const taken: Line[] = [];
  let left: readonly Trial[] = plans.map((plan) => {
    const names = plan.row.options.map(longName);
    return { plan, options: names.filter((option) => ![...always, ...unending].includes(option)) };
  });
  for (const setting of settings) {
    const lineWith = ({ plan, options }: Trial): Line =>
      lineOf(plan, plan.row.names[0] ?? '', setting, options);
    const areTaken = async (trials: readonly Trial[]): Promise<readonly boolean[]> =>
      (await ask(trials.map(lineWith))).map(isTaken);
    const singles = left.flatMap(({ plan, options }) =>
      options.map((option) => ({ plan, options: [option] })),
    );
    const possible = await areTaken(singles);
    const able = singles.filter((_, index) => possible[index]);
    const together = plans.flatMap((plan) => {
      const options = able.filter((one) => one.plan === plan).flatMap((one) => one.options);
      const apart = options.filter((option) => loners.includes(option));
      const others = options.filter((option) => !loners.includes(option));
      return [others, ...apart.map((option) => [option])].map((one) => ({ plan, options: one }));
    });
    const trials = together.filter(({ options }) => options.length > 0);
    const isOne = await areTaken(trials);
    const quarrels = trials.filter((_, index) => !isOne[index]);
    const alone = quarrels.flatMap(({ plan, options }) =>
      options.map((option) => ({ plan, options: [option] })),
    );
    taken.push(...trials.filter((_, index) => isOne[index]).map(lineWith), ...alone.map(lineWith));
    left = singles.filter((_, index) => !possible[index]);
  }
  return {
    taken,
    untried: left.map(({ plan, options }) => [...plan.row.names.slice(0, 1), ...options].join(' ')),
  };
}
