/** What the commands of `core` do with PostgreSQL. */
import type { DataOperations } from '../../../../core/operations/data-kind.ts';
import { postgresInRingFile } from '../apply/ring-file.ts';
import { performDatabaseTask } from '../operations/perform-task.ts';
import { renewSecrets } from '../operations/rotate-password.ts';
import { secure } from '../operations/secure.ts';
import { surveyServers } from '../operations/survey-servers.ts';
import { collectPostgres } from './support-bundle.ts';

export const postgresOperations: DataOperations = {
  ...postgresInRingFile,
  survey: surveyServers,
  perform: performDatabaseTask,
  renewSecrets,
  secure,
  collect: collectPostgres,
};
