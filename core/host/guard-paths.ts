/** Names the files by which the guard of an embedded cluster and others find each other. */
import { statePath } from './state-files.ts';

/** Where the guard listens; only its user may connect. */
export const guardSocketPath = (stateDir: string): string => statePath(stateDir, 'guard.sock');

/** Reports of what the guard did while no daemon was connected. */
export const guardReportPath = (stateDir: string): string =>
  statePath(stateDir, 'guard-report.json');
