/** What the members of a ring keep on disk: written for a new ring, stored with a release, and put in place again. */
import { cpSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';
import { textOf, type Files } from './host-files.ts';
import { clockNow, movedToNow, ofOtherBoot, type StoredClock } from './journal-clock.ts';
import { addressOf, members, type MemberNumber, type Ports } from './ring.ts';

/** They are told apart by checksums, and hold nothing of the host. */
const asWritten = /(?:^|\/)(?:journal|history[^/]*|api-identity\.pem)$/;
/** Made again by every start, or nobody's business. */
const notKept = /(?:\.sock|\.log|\/log|\/lock|\/told|\.raw)$/;

/** What differs from host to host, and what stands for it in a stored file. */
const hostWords = (folder: string, ports: Ports): readonly (readonly [string, string])[] => [
  [folder, '@folder@'],
  [String(ports.ring), '@ring-port@'],
  [String(ports.api), '@api-port@'],
  [String(ports.hook), '@hook-port@'],
  [`uname="${hostname()}"`, 'uname="@host@"'],
  [`on_node="${hostname()}"`, 'on_node="@host@"'],
];

const ringConf = `port = @ring-port@
authfile = ring.key
site = ${addressOf(1)}
site = ${addressOf(2)}
arbitrator = ${addressOf(3)}
ticket = "__defaults__"
  expire = 60
  timeout = 1
  retries = 3
ticket = "ticket-a"
ticket = "ticket-b"
  mode = manual
ticket = "ticket-c"
ticket = "ticket-d"
`;

const localConf = (member: MemberNumber): string => `self = ${addressOf(member)}
cluster = ${member === 3 ? 'none' : 'embedded'}
state-dir = @folder@/${String(member)}/state
listen = ${addressOf(member)}
api-listen = ${addressOf(member)}:@api-port@
prefer = ticket-a ${addressOf(1)} manual
`;

const eventsConf = `event-agent = @folder@/1/tell ops@example.com
webhook = http://${addressOf(1)}:@hook-port@/events
webhook-secret = @folder@/1/hook-secret
`;

/** Writes down the environment that it gets, of events only. */
const tell = `#!/bin/sh
env | grep ^CRM_ >>@folder@/1/told
`;

/** Name → text, of a ring that has never run. */
const newRing: Readonly<Record<string, string>> = {
  ...Object.fromEntries(
    members.flatMap((member) => [
      [`${String(member)}/ring.conf`, ringConf],
      [`${String(member)}/ring.key`, 'the first key of the ring'],
      [`${String(member)}/ring.local.conf`, localConf(member) + (member === 1 ? eventsConf : '')],
    ]),
  ),
  '1/tell': tell,
  '1/hook-secret': 'a secret of at least sixteen bytes\n',
};

function write(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  writeFileSync(path, text, { mode: path.endsWith('/tell') ? 0o700 : 0o600 });
}

/** Puts what belongs to this host in the place of the words that stand for it. */
const filled = (text: string, folder: string, ports: Ports): string =>
  hostWords(folder, ports).reduce((done, [own, word]) => done.replaceAll(word, own), text);

export function writeNewRing(folder: string, ports: Ports): void {
  for (const [name, text] of Object.entries(newRing)) {
    write(join(folder, name), filled(text, folder, ports));
  }
}

const filesIn = (folder: string): readonly string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => !notKept.test(`/${name}`) && !statSync(join(folder, name)).isDirectory())
    .sort();

/** Copies what the members of `folder` have left into the folder of a release. */
export function storeState(folder: string, ports: Ports, target: string): void {
  for (const name of filesIn(folder)) {
    const path = join(folder, name);
    if (asWritten.test(name)) {
      mkdirSync(dirname(join(target, name)), { recursive: true });
      cpSync(path, join(target, name));
      continue;
    }
    const text = hostWords(folder, ports).reduce(
      (done, [own, word]) => done.replaceAll(own, word),
      readFileSync(path, 'utf8'),
    );
    write(join(target, name), text);
  }
  write(join(target, 'clock.json'), `${JSON.stringify(clockNow())}\n`);
}

/** `boot`: whether the members seem to have been killed just now, or before this host was booted. */
export function installState(
  source: Files,
  folder: string,
  { ports, boot }: { readonly ports: Ports; readonly boot: 'same' | 'other' },
): void {
  const clock = JSON.parse(textOf(source, 'clock.json')) as StoredClock;
  for (const name of source.keys()) {
    const text = textOf(source, name);
    const isJournal = name.endsWith('/journal');
    const own = asWritten.test(name) ? text : filled(text, folder, ports);
    const move = boot === 'same' ? movedToNow : ofOtherBoot;
    write(join(folder, name), isJournal ? move(text, clock) : own);
  }
}
