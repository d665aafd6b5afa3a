/** Defines the commands of geo that show and check the ring and the cluster of this host. */
import { misusedBecause, ringFlags, type Command } from '../../terminal/command.ts';
import type { FlagName } from '../../terminal/options.ts';

const askFlags: readonly FlagName[] = [
  ...ringFlags,
  '--output-format',
  '--self',
  '--request-timeout',
  '--state-dir',
];

export const statusCommands: readonly Command[] = [
  {
    name: 'status',
    takes: '[<ticket>]',
    does: 'show whether each service runs and would fail over; also shows the members, the problems, and the resources of this site',
    flags: [...askFlags, '--node', '--known-hosts', '--full', '--check', '--watch', '-f'],
    example: 'status',
    run: async (call, terminal) => {
      if (call.flags.has('-f') && (call.words.length > 0 || call.flags.has('--check')))
        return misusedBecause(call, terminal, 'a ticket and --check need a running ring, not -f');
      const show = call.flags.has('-f')
        ? (await import('../status/status-in-file.ts')).statusInFile
        : (await import('../status/status.ts')).status;
      if (!call.flags.has('--watch')) return show(call, terminal);
      return (await import('../status/watch-status.ts')).watchStatus(call, terminal, show);
    },
  },
  {
    name: 'ui',
    takes: '',
    does: 'print a link to the web page of this member; the link is valid for one login within 5 minutes',
    flags: [...ringFlags, '--output-format', '--state-dir', '--right', '--user'],
    example: 'ui --right operate',
    run: async (...call) => (await import('../status/open-page.ts')).openPage(...call),
  },
  {
    name: 'check',
    takes: '[<file>]',
    does: 'check a ring file, or the configuration of this host; needs no running ring',
    flags: [...ringFlags, '--output-format'],
    example: 'check -c ./booth.conf',
    run: async (call, terminal) =>
      call.words.length === 0
        ? (await import('../booth-conf/check.ts')).check(call, terminal)
        : (await import('../ring-file/check-ring-file.ts')).checkRingFile(call, terminal),
  },
  {
    name: 'doctor',
    takes: '',
    does: 'find faults in the setup, and suggest fixes; checks the files, daemon, members, clocks and tickets',
    flags: askFlags,
    example: 'doctor',
    run: async (...call) => (await import('../doctor/doctor.ts')).doctor(...call),
  },
  {
    name: 'report',
    takes: '[<file>]',
    does: 'write a support bundle of this member, without secrets',
    flags: askFlags,
    example: 'report ./report.tar.gz',
    run: async (...call) => (await import('../support-bundle/report.ts')).supportReport(...call),
  },
  {
    name: 'metrics',
    takes: '',
    does: "print the metrics of this member; for Prometheus or the node exporter's textfile collector",
    flags: [...ringFlags, '--state-dir', '--request-timeout', '--output'],
    example: 'metrics --output /var/lib/prometheus/node-exporter/geobooth.prom',
    run: async (...call) => (await import('../status/metrics.ts')).printMetrics(...call),
  },
  {
    name: 'simulate',
    takes: '',
    does: 'show what a cluster would do, and why, without doing it',
    flags: [
      ...ringFlags,
      '--output-format',
      '--state-dir',
      '--cib',
      '--ticket-grant',
      '--ticket-revoke',
      '--ticket-standby',
      '--ticket-activate',
      '--node-down',
      '--now',
    ],
    example: 'simulate --ticket-revoke ticket-a',
    run: async (...call) => (await import('../simulate/simulate.ts')).simulateCluster(...call),
  },
  {
    name: 'simulate ring',
    takes: '',
    does: 'show what a ring does when it loses members; also how long a failover takes, and which value of expire would be better',
    flags: [...ringFlags, '--stop', '--output-format', '--state-dir'],
    example: 'simulate ring --stop 90s',
    run: async (...call) => (await import('../simulate/simulate-ring.ts')).simulateRing(...call),
  },
];
