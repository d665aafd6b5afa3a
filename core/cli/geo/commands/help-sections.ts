/** Groups the lists of `geo help` and `geo help booth` by task. The first three sections of `geo help` are all that a newcomer needs. */
import type { HelpSections } from '../../terminal/command.ts';

const inBooth = (names: string): readonly string[] =>
  names.split(', ').map((name) => `booth ${name}`);

/** `kinds`: the groups of commands for kinds of data. */
export const helpSections = (kinds: readonly string[]): HelpSections => ({
  '': {
    'Every day': ['status', 'move', 'history', 'standby', 'unstandby'],
    'Setting up': ['apply', 'diff', 'join', 'invite'],
    Emergencies: ['doctor', 'grant', 'revoke'],
    Data: kinds,
    'Checking and monitoring': ['ui', 'drill', 'check', 'export', 'simulate', 'metrics', 'report'],
    'As in pcs': [
      'booth',
      'resource',
      'constraint',
      'property',
      'node',
      'stonith',
      'tag',
      'alert',
      'cluster',
      'config',
      'host',
    ],
  },
  booth: {
    'The daemon of this host': inBooth(
      'status, health, start, stop, restart, reload, enable, disable',
    ),
    'Tickets and sites': inBooth('ticket, site, drill, history'),
    Members: inBooth('invite, join, member, witness, secure'),
    'The configuration': inBooth('setup, config, sync, pull, destroy'),
    'At a Pacemaker site': inBooth('create, remove'),
  },
});
