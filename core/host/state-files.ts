/** Names every file of the state directory. The sources, the table in the manual and `geo report` all use this list. */
import { join } from 'node:path';

/**
 * What `geo report` does with a file. It includes `text` and `log` files, a log with its rotated files, and a `decoded` file in a
 * readable form. It omits `unneeded` files, and must never include a `secret` one.
 */
export type InReport = 'text' | 'log' | 'decoded' | 'unneeded' | 'secret';

/** The texts are Markdown, with links relative to `docs`. */
export interface StateFile {
  readonly content: string;
  readonly ifLost: string;
  readonly report: InReport;
}

const file = (report: InReport, content: string, ifLost: string): StateFile => ({
  report,
  content,
  ifLost,
});

/** `*` stands for a number or a name. A folder ends with a slash. */
// prettier-ignore
export const stateFiles = {
  'journal': file('decoded', 'votes, promises, leases, terms', 'the member [abstains for a while](troubleshooting.md#the-journal-is-lost-or-cannot-be-written)'),
  'journal.corrupt-*': file('unneeded', 'a damaged journal', 'no effect'),
  'implied-self': file('text', 'which member an arbitrator is that has no address of the ring, as in a container', 'a replaced arbitrator could start as its successor, which would then vote twice'),
  'seat': file('text', 'Pacemaker site: shows whether this node was the last to run the daemon, so that an outdated journal cannot cause a second vote', 'the daemon starts as if it had [moved from another node](pacemaker.md#when-the-daemon-moves-to-another-node)'),
  'witness-*.json': file('text', "the highest version of the witness's object, and whether its store has broken a rule", 'the site learns both from the other site'),
  'former-key': file('secret', 'the previous key, while a new key is rolled out', 'members that have only the old key are locked out until they get the new one'),
  'site-key': file('secret', 'site: the [key with which its keepers prove themselves](security.md#the-keys)', "the ring's key is accepted in its place: run `geo booth secure`"),
  'removed-members.json': file('text', 'the members that were removed, and which key they knew', '`geo doctor` no longer says that they know the key'),
  'history.waiting': file('text', 'events of `geo host serve`, until a daemon adds them to the history', 'those events are lost'),
  'key-in-use': file('secret', 'the key of the running daemon', 'if the key changed, the next start accepts only the new one'),
  'accepted-members': file('text', 'the member list that an operator has accepted for the next start', 'the daemon refuses to start again'),
  'probation': file('secret', 'an unconfirmed `sync --activate`, and the configuration and key to roll back to', 'after a restart the new configuration stays active'),
  'config-revisions': file('text', 'the fingerprints of the configurations and keys that were used, which show whose files are newer', 'the configuration is numbered again'),
  'history': file('decoded', 'events of the tickets', 'the history starts again'),
  'history.end': file('text', "the end of the history's chain of hashes", 'the end of the history cannot be verified'),
  'history.behind': file('text', 'replaces `history.end` while events cannot be written', 'the next start does not record that events are missing'),
  '*.new': file('unneeded', 'the next version of the journal or of a history file, while it is written', 'no effect'),
  'history.*': file('decoded', 'older events, in `history.1` to `history.7`', 'those events are lost'),
  'webhook-told': file('text', 'number of the last event that the webhook accepted', 'earlier events are not sent'),
  'cib.xml': file('decoded', 'embedded cluster: configuration, tickets, results', 'the newest copy beside it is used; without a copy, an empty configuration'),
  'cib-*.raw': file('secret', 'copies of the last ten valid configurations', 'a damaged `cib.xml` cannot be restored'),
  'cib.xml.corrupt-*': file('secret', 'a damaged `cib.xml`', 'no effect'),
  'cib.xml.refused-*': file('secret', 'an edited `cib.xml` that had errors', 'no effect'),
  'attributes/': file('secret', 'embedded cluster: permanent attributes that agents have set', 'the agents find them unset'),
  'postgres/*.json': file('secret', 'for each ticket with a PostgreSQL server: its data directory, the replication password, the key of the keepers, and what started the server before', 'the server keeps running, but `geo postgres` no longer knows it: restore the file'),
  'postgres/*.released': file('secret', 'the [options of a released server](postgresql-changes.md#releasing-a-server), with the passwords of its poolers', 'the next setup takes over no option'),
  'drbd/*.proven': file('unneeded', "for each DRBD resource: shows that the ring's record covers all writes since its disks were last in sync", 'until they are in sync again, an operator has to settle a [split brain](drbd.md#split-brain)'),
  'invitations.json': file('secret', 'the open invitations of `geo apply`, so that a second run prints the same ones', 'the next run prints new ones, which replace the old ones'),
  'ring-id': file('text', 'the label `ring` of the [metrics](monitoring.md#what-the-metrics-say)', 'the other members supply it'),
  'known-members.json': file('text', 'the [names](configuration.md#names) of the members, and which tickets have resources at each site', 'a member that does not answer is shown by its address'),
  'ring-settings.json': file('text', 'whether [`move-on-failure`](failover-policy.md#when-the-holder-cannot-run-the-service) is on in the ring', 'the other members supply it'),
  'services.json': file('text', 'where the service of each ticket was last seen, and since when it is down', 'the history lacks the end of an outage that is in progress'),
  'revoke-cost': file('text', 'how long the cluster needs to revoke a ticket', '[no limit](limits.md#how-many-tickets-a-site-can-hold) until it is measured again'),
  'member-addresses.json': file('text', 'the last addresses of members that have host names', 'the next start needs the name service'),
  'moves.json': file('text', 'moves in progress', 'a ticket that was being moved may have no holder: grant it'),
  'drills.json': file('text', 'planned drills, and drills in progress', 'a planned drill does not start, and one in progress does not move its ticket back'),
  'api-port': file('text', 'the HTTPS port, if another ring has the default', 'it is chosen again'),
  'site-state.json': file('secret', 'Pacemaker site: a copy of [what its nodes share](pacemaker.md#when-the-daemon-moves-to-another-node)', 'the CIB supplies it'),
  'node-identity.pem': file('secret', 'Pacemaker site: the earlier HTTPS key and certificate of this node', 'hosts that trust this node must trust it again'),
  'api-identity.pem': file('secret', 'HTTPS key and certificate', 'created at the next start; other hosts must trust it again'),
  'api-tokens.json': file('secret', 'digests of the tokens', 'all tokens are invalid: create new ones'),
  'geobooth/known-hosts.json': file('secret', 'unprivileged arbitrator: tokens for the members that it has invited', 'run `geo host auth` for those members'),
  'daemon.log': file('log', 'log of a daemon in the background', 'created again'),
  'daemon.log.1': file('log', 'the older lines of that log', 'no effect'),
  'guard.log': file('log', 'log of the guard', 'created again'),
  'guard.log.1': file('log', 'the older lines of that log', 'no effect'),
  'guard-report.json': file('text', 'resources that the guard has stopped', 'created again'),
  'guard-trouble': file('text', 'problems of the guard', 'created again'),
  'control-groups.json': file('text', 'embedded cluster: where the [control groups](stopping.md#leftover-processes) of the resources are', 'a daemon that starts in another control group does not find the processes of running resources'),
  'operations/': file('unneeded', 'running agents, if they cannot be recorded in `/run/resource-agents`', 'created again'),
  'cluster-report.json': file('text', 'state of the cluster for `geo status`', 'created again'),
  'api.sock': file('unneeded', 'socket for the commands on this host', 'created again'),
  'cib.sock': file('unneeded', 'link to `api.sock`, for the `geo` of 0.1.0', 'created again'),
  'guard.sock': file('unneeded', 'socket of the guard', 'created again'),
  'host.sock': file('unneeded', 'socket by which the daemon takes over from `geo host serve`', 'created again'),
  '.*.tmp': file('secret', 'the next version of any other file, while it is written', 'no effect'),
} as const;

export type StateName = keyof typeof stateFiles;
export type StatePattern = Extract<StateName, `${string}*${string}`>;

/** A name with `*` needs the value for it. */
type Named =
  | readonly [name: Exclude<StateName, StatePattern>]
  | readonly [pattern: StatePattern, value: string | number];

/** The path of a file or folder, relative to the state directory. */
export const stateName = (...[name, value]: Named): string =>
  name.replace(/\/$/, '').replace('*', () => String(value));

export const statePath = (stateDir: string, ...named: Named): string =>
  join(stateDir, stateName(...named));

/** The texts before and after the `*`. */
export function affixesOf(pattern: StatePattern): readonly [prefix: string, suffix: string] {
  const [prefix = '', suffix = ''] = pattern.split('*');
  return [prefix, suffix];
}

/** The first entry that describes a name at the top of the state directory; null: geobooth does not create it. */
export function stateFileOf(name: string): StateFile | null {
  const found = Object.entries(stateFiles).find(([pattern]) => {
    const [prefix = '', suffix] = pattern.replace(/\/.*/, '').split('*');
    return suffix === undefined
      ? name === prefix
      : name.startsWith(prefix) && name.endsWith(suffix);
  });
  return found?.[1] ?? null;
}
