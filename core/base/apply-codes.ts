/** The codes of `geo apply`, `geo diff` and `geo export`. They are a section of the table in codes.ts. */

// prettier-ignore
export const applyCodes = {
  'The ring file': {
    'apply-syntax': 'The file cannot be read, or is not valid YAML or JSON.',
    'apply-limit': 'The file exceeds a [limit](ring-file.md#how-the-file-is-read).',
    'apply-duplicate': 'A key, a member or a resource is in the file twice.',
    'apply-unknown-key': 'The file has no such key. The message names the nearest one.',
    'apply-value': 'A value of the file is missing or invalid.',
    'apply-secret': 'The file of a secret cannot be used, or a site has no value to keep.',
    'apply-invalid': 'A resource, a handler or a setting could not work at a site.',
    'apply-conflict': 'The change has to be made by hand. The message names the command.',
    'apply-interrupts': 'The change would interrupt a service, so it needs `--force`.',
    'apply-starts-at-boot': 'The systemd unit of a resource is enabled, so it would start without its ticket.',
    'apply-waits': 'Something has to be done on another host, such as `geo join`.',
    'apply-busy': 'Another command is changing the ring.',
    'apply-failed': 'A step has failed. The earlier steps stay done, and the next run continues.',
    'apply-unlisted': 'The ring has something that is not in the file.',
    'apply-unchecked': 'A node or an arbitrator could not be asked, so its files were not compared.',
    'apply-skipped': 'A site does not answer, and `--skip-offline` has left it as it was.',
    'apply-disturbed': 'A service has failed, or has moved to another site, while the command ran.',
    'apply-unprotected': 'The ring matches the file, but a service is down or could not fail over.',
    'change-interrupted': 'The command was interrupted. Running it again completes the change.',
    'rollback-failed': 'A step has failed, and an earlier step could not be undone.',
    'export-incomplete': 'The ring has something that the file cannot express.',
    'task-unknown': 'The host does not know this task, because its daemon has restarted.',
  },
} as const;
