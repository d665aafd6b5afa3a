/** Knows who called sudo, and when sudo was forgotten. */

/** The name for log and history; null: the command was not run with sudo. */
export const sudoUser = (): string | null =>
  process.env['SUDO_USER']?.replaceAll(/[^A-Za-z0-9_.:@-]/g, '_').slice(0, 64) || null;

/** Whether the failure that `message` describes may come from a missing sudo. */
export const lacksRoot = (message: string, uid = process.getuid?.()): boolean =>
  uid !== 0 && message.includes('(EACCES)');
