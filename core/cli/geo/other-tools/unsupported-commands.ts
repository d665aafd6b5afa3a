/** Says what to use in place of commands that geo does not have: those of pcs, current and old, crmsh and other tools. */
import { problem } from '../../../base/problem.ts';
import { tellErrors, type Terminal } from '../../terminal/terminal.ts';
import { shellWord } from '../cib-access/command-lines.ts';
import type { Call, Command } from '../../terminal/command.ts';
import type { ExitCode } from '../../../client/exit-code.ts';
import { foreignWords } from './foreign-words.ts';
import type { Instead } from './offer.ts';

const newMember = 'a site has one host; "geo booth member add site ADDRESS" adds another site';
const formerMember = 'a site has one host; "geo booth member remove ADDRESS" removes a site';

/** By command of pcs; `{}` stands for the words behind it. */
const insteadOf: Readonly<Record<string, string | Instead>> = {
  'cluster setup': ringSetup,
  'cluster start': onHosts('start'),
  'cluster stop': (words) =>
    `${onHosts('stop')(words)}; it stops the daemon, while resources run until the lease of their ticket expires`,
  'cluster enable': onHosts('enable'),
  'cluster disable': onHosts('disable'),
  'cluster status': '"geo status"',
  'cluster verify':
    '"geo check" checks booth.conf; every change of the CIB is checked before it is made',
  'cluster sync': '"geo booth sync" sends booth.conf and the key to the other members',
  'cluster destroy':
    'stop the daemon with "geo booth stop", then delete its state folder, by default /var/lib/geobooth/NAME',
  'cluster node': '"geo booth member" adds and removes sites and arbitrators',
  'cluster config': '"geo booth config"',
  'cluster authkey': '"booth-keygen" writes a key; authfile in booth.conf names its file',
  'cluster kill': 'kill the pid of the daemon, which "geo booth status" shows',
  'cluster link': 'a member has one address, set in booth.conf',
  'cluster uidgid': 'run geo as the user of the daemon, or as root',
  'cluster corosync': '"geo booth config" shows the members; there is no Corosync',
  'cluster reload': '"geo booth reload"',
  'cluster report': (words) => `"${['geo report', ...plain(words).slice(-1)].join(' ')}"`,
  'cluster standby': '"geo node standby {}"',
  'cluster unstandby': '"geo node unstandby {}"',
  'cluster cib-upgrade': 'nothing to do: the CIB has the newest schema',
  'cluster edit': '"geo cluster cib FILE", edit FILE, then "geo cluster cib-push FILE"',
  'resource master': (words) => {
    const names = words.filter((word) => !word.includes('='));
    const options = words.filter((word) => word.includes('='));
    const start = names.length === 0 ? ['RESOURCE'] : names.toReversed();
    return `"geo resource promotable ${[...start, ...options].join(' ')}"`;
  },
  'resource rsc': '"geo resource defaults update OPTION=VALUE"',
  'resource relocate':
    'a site has one host; move a ticket with its resources to another site: "geo move TICKET SITE"',
  'resource relations':
    '"geo constraint ref {}" shows constraints, "geo resource config" groups and clones',
  'resource bundle': 'run a container as a resource of agent ocf:heartbeat:podman',
  'stonith fence':
    'a site of one host can only fence itself: set self-fence or watchdog in NAME.local.conf',
  'stonith confirm': 'nothing to do: the ticket of a lost site expires automatically',
  'stonith history': '"geo status", and the log of the daemon',
  'stonith update-scsi-devices': '"geo stonith update {}"',
  'stonith sbd': 'set watchdog in NAME.local.conf',
  'cluster pcsd-status': '"geo doctor", which asks the other members',
  'cluster certkey': '"geo host serve", which creates its own certificate',
  'config backup': '"geo cluster cib FILE" saves the CIB, "geo booth config" prints booth.conf',
  'config restore':
    '"geo cluster cib-push FILE scope=configuration" restores the CIB, "geo booth pull NODE" fetches booth.conf from another member',
  'config checkpoint':
    '"geo cluster cib FILE" before a change; to undo the change, "geo cluster cib-push FILE scope=configuration"',
  'status cluster': '"geo status --full"',
  'status corosync': '"geo status", which shows the members of the ring',
  'status nodes': '"geo status --full"',
  'status pcsd': '"geo doctor", which asks the other members',
  'status qdevice': '"geo status", which shows the arbitrators',
  'status quorum': '"geo status", which shows the members of the ring',
  'status resources': '"geo resource status"',
  'status xml': '"geo status --output-format json"',
  acl: '"geo token create" gives rights over HTTP; on this host, file permissions apply',
  quorum: '"geo status" shows the members; a ticket needs the votes of their majority',
  qdevice: '"geo booth member add arbitrator ADDRESS": it votes like a quorum device',
  'node add': newMember,
  'node delete': formerMember,
  'node remove': formerMember,
};

/** Commands that the current pcs lacks too, so that it is no help at a Pacemaker cluster. */
const isOutdated = (name: string): boolean =>
  ['cluster standby', 'cluster unstandby', 'resource master', 'resource rsc'].includes(name);

/** The words that are neither options of pcs nor their values. */
const plain = (words: readonly string[]): readonly string[] =>
  words.filter(
    (word, index) =>
      !/^-|=/.test(word) && !/^--(?:name|from|to|wait|token)$/.test(words[index - 1] ?? ''),
  );

/** `NAME HOST…` or, as in old releases, `--name NAME HOST…`. */
function ringSetup(words: readonly string[]): string {
  const end = words.findIndex((word) => ['transport', 'totem', 'quorum'].includes(word));
  const told = end < 0 ? words : words.slice(0, end);
  const hosts = plain(told).slice(told.includes('--name') ? 0 : 1);
  const sites = hosts.length === 0 ? 'ADDRESS ADDRESS' : hosts.join(' ');
  const isEven = hosts.length % 2 === 0;
  return `"geo booth setup sites ${sites}${isEven ? ' arbitrators ADDRESS' : ''}", then "geo booth start" on each host; a site of one host creates its own CIB`;
}

function onHosts(verb: string): Instead {
  return (words) => {
    const hosts = plain(words);
    return `"geo booth ${verb}" on ${hosts.length === 0 ? 'each host' : hosts.join(', ')}`;
  };
}

export const unsupportedCommands: Command = {
  name: [...Object.keys(insteadOf), ...Object.keys(foreignWords)].join('|'),
  takes: '[...]',
  does: 'not offered; says what to use instead',
  flags: [],
  example: 'cluster setup',
  run: (call, terminal) => Promise.resolve(sayInstead(call, terminal)),
};

/** At a Pacemaker cluster, pcs has its commands. */
function sayInstead({ verb, words, here }: Call, terminal: Terminal): ExitCode {
  const name = verb.join(' ');
  const isOfPcs = insteadOf[name] !== undefined && !isOutdated(name);
  const isPacemaker = isOfPcs && here.cluster.ok && here.cluster.value.kind === 'pacemaker';
  const isOneHost =
    here.cluster.ok && here.cluster.value.kind === 'embedded' && !words.includes('-f');
  const filled = isPacemaker
    ? `"pcs ${[...verb, ...words.map(shellWord)].join(' ')}"`
    : withFile(isOneHost && isMoveAway(name, words) ? 'resource relocate' : name, words);
  const message = `"geo ${name}" is not offered; instead: ${filled}`;
  return tellErrors(terminal, [problem('usage', message)]);
}

/** Without a node, crmsh bans the resource from where it runs, which stops it at a site of one host. */
const isMoveAway = (name: string, words: readonly string[]): boolean =>
  name === 'resource migrate' && words.slice(1).every((word) => /^PT?\d/.test(word));

/** Keeps `-f FILE` in the commands that change a CIB; the tools of Pacemaker have an `-f` of their own. */
function withFile(name: string, words: readonly string[]): string {
  const at = /^(?:configure|resource|node|maintenance)\b/.test(name) ? words.indexOf('-f') : -1;
  const file = at < 0 ? undefined : words[at + 1];
  if (file === undefined) return translated(name, words);
  return translated(name, words.toSpliced(at, 2))
    .replaceAll(/"geo (?!help|booth|simulate)/g, () => `"geo -f ${shellWord(file)} `)
    .replace('"geo simulate', () => `"geo simulate --cib ${shellWord(file)}`);
}

function translated(name: string, words: readonly string[]): string {
  const typed = words.map(shellWord);
  const instead = insteadOf[name];
  return typeof instead === 'string'
    ? instead.replaceAll('{}', () => (typed.length === 0 ? 'NAME' : typed.join(' ')))
    : (instead?.(typed) ?? foreignWords[name]?.(words) ?? '"geo help"');
}
