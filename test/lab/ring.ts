// Builds a ring on the hosts of a lab as an operator does: one host creates it, and the others join by invitation.
import { readFileSync } from 'node:fs';
import type { Lab } from './lab.ts';
import { untilSaid } from './until.ts';

export const RING_FILE = '/etc/booth/ring.yaml';

/** A member is a host, or a host that serves another address than its own, such as that of a Pacemaker cluster. */
type Member<Name> = Name | { readonly host: Name; readonly address: string };

export interface RingByCommands<Name> {
  readonly sites: readonly Member<Name>[];
  readonly arbitrators?: readonly Member<Name>[];
  /** What follows the word `tickets` in `geo booth setup`. */
  readonly tickets: string;
}

export interface RingByFile<Name> {
  /** The first one applies the file. */
  readonly members: readonly Name[];
  readonly file: string;
  /** More options of `geo apply`. */
  readonly options?: string;
}

/** Gives plain hosts the units that the package would install. */
export function installUnits<Name extends string>(lab: Lab<Name>, hosts: readonly Name[]): void {
  for (const unit of ['booth@.service', 'geobooth-host.service']) {
    const text = readFileSync(`core/packaging/units/${unit}`, 'utf8');
    for (const host of hosts) lab.write(host, `etc-systemd-system/${unit}`, text);
  }
}

/** Returns what the last command of the first host has printed. */
export const buildRing = <Name extends string>(
  lab: Lab<Name>,
  plan: RingByCommands<Name> | RingByFile<Name>,
): Promise<string> => ('file' in plan ? applyFile(lab, plan) : typeCommands(lab, plan));

/** In the spelling that earlier releases know too. */
const JOIN = 'geo booth join';

export const invitationIn = (text: string): string => /geobooth1\.\S+/.exec(text)?.[0] ?? '';

/** Invites the host, and lets it join. `invited` has the arguments of `geo booth invite`. */
export async function admit<Name extends string>(
  lab: Lab<Name>,
  inviter: Name,
  host: Name,
  invited = lab.host(host).address,
): Promise<void> {
  await lab.say(host, JOIN, invitationIn(await lab.say(inviter, `geo booth invite ${invited}`)));
}

/** Runs a line that prints an invitation and waits for the new member, and meanwhile lets that host join. */
export async function admitDuring<Name extends string>(
  lab: Lab<Name>,
  [inviter, line]: readonly [Name, string],
  [host, join = JOIN]: readonly [Name, string?],
): Promise<void> {
  await lab.say(inviter, ': >/run/inviting');
  await Promise.all([
    lab.say(inviter, `set -o pipefail; ${line} 2>&1 | tee /run/inviting`),
    untilSaid(lab, inviter, 'cat /run/inviting', /geobooth1\./).then((printed) =>
      lab.say(host, join, invitationIn(printed)),
    ),
  ]);
}

async function typeCommands<Name extends string>(lab: Lab<Name>, plan: RingByCommands<Name>) {
  const placed = (member: Member<Name>) =>
    typeof member === 'string' ? { host: member, address: lab.host(member).address } : member;
  const [sites, arbitrators] = [plan.sites.map(placed), (plan.arbitrators ?? []).map(placed)];
  const members = Object.entries({ sites, arbitrators })
    .filter(([, all]) => all.length > 0)
    .map(([word, all]) => [word, ...all.map(({ address }) => address)].join(' '));
  const [first, ...others] = [...sites, ...arbitrators];
  const said = await lab.say(
    first.host,
    `geo booth setup ${members.join(' ')} tickets ${plan.tickets}`,
  );
  for (const { host, address } of others) await admit(lab, first.host, host, address);
  return said;
}

/** Lets the hosts join that the command invites, and repeats it until it is done. */
async function applyFile<Name extends string>(lab: Lab<Name>, plan: RingByFile<Name>) {
  const { members, file, options = '' } = plan;
  await lab.say(members[0], `mkdir -p /etc/booth && cat >${RING_FILE}`, file);
  for (let run = 0; run < members.length; run += 1) {
    const line = `geo apply ${RING_FILE} ${options} --json`;
    const { code, stdout, stderr } = await lab.run(members[0], line);
    if (code === 0) return stdout;
    if (code !== 4) throw new Error(`${line}: exit code ${String(code)}\n${stdout}${stderr}`);
    for (const { member, invitation } of JSON.parse(stdout).invitations) {
      const host = members.find((one) => lab.host(one).address === member);
      if (host === undefined) throw new Error(`no host has the invited address ${member}`);
      await lab.say(host, JOIN, invitation);
    }
  }
  throw new Error('geo apply keeps inviting hosts');
}
