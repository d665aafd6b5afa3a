/** What the daemon, the agents and the guard have to agree on to kill a resource. */

export const KILL_META = 'kill-at-deadline';

/** Only systemd knows whether a unit can be killed. Each operation leaves the unit's real name in this node attribute, or `no: REASON`. */
export const killAttribute = (resource: string): string => `${KILL_META}-${resource}`;

export const KILL_REFUSED = 'no: ';

/** How the processes of a resource are found. */
export type KillTarget =
  | { readonly kind: 'unit'; readonly unit: string }
  | { readonly kind: 'command'; readonly instance: string }
  | { readonly kind: 'postgres'; readonly pgdata: string };

/** Such a program has another daemon run the service, which would outlive the kill. */
export const launcherIn = (commandLine: string): string | undefined =>
  /(?<![\w.-])(docker(?:-compose)?|podman(?:-compose)?|nerdctl|ctr|lxc|incus|machinectl|virsh|systemd-run|systemctl)(?![\w./-])/.exec(
    commandLine,
  )?.[1];
