/** Defines the commands `geo booth witness …`, which give a ring an object in a store as its third vote. */
import { ringFlags, type Command } from '../../terminal/command.ts';
import type { FlagName } from '../../terminal/options.ts';

const flags: readonly FlagName[] = [
  ...ringFlags,
  '--state-dir',
  '--self',
  '--known-hosts',
  '--output-format',
];

export const witnessCommands: readonly Command[] = [
  {
    name: 'booth witness add',
    takes: '<url> --credentials <file>',
    does: 'create an object in S3 or Azure Blob Storage, and add it to the running ring as a member that votes',
    flags: [...flags, '--credentials', '--region', '--replace', '--dry-run', '--force'],
    example: 'booth witness add https://s3.example.com/bucket/ring --credentials witness.ini',
    run: async (...call) => (await import('../witness/witness-add.ts')).witnessAdd(...call),
  },
  {
    name: 'booth witness update',
    takes: '[<url>]',
    does: 'send new credentials for the witness, or the settings of this host, to all sites',
    flags: [...flags, '--credentials', '--region'],
    example: 'booth witness update --credentials witness.ini',
    run: async (...call) => (await import('../witness/witness-change.ts')).witnessUpdate(...call),
  },
  {
    name: 'booth witness remove',
    takes: '',
    does: 'remove the witness from the running ring; its object stays in the store',
    flags: [...flags, '--dry-run', '--force'],
    example: 'booth witness remove',
    run: async (...call) => (await import('../witness/witness-change.ts')).removeWitness(...call),
  },
];
