/** What the commands of `core` do with PostgreSQL. */
import type { DataOperations } from '../../../../core/operations/data-kind.ts';
import { postgresInRingFile } from '../apply/ring-file.ts';
import { performDatabaseTask } from '../operations/perform-task.ts';
import { renewSecrets } from '../operations/rotate-password.ts';
import { secure } from '../operations/secure.ts';
import { surveyServers } from '../operations/survey-servers.ts';
import { collectPostgres } from './support-bundle.ts';
import { readRecord } from '../server/record.ts';

export const postgresOperations: DataOperations = {
  ...postgresInRingFile,
  survey: surveyServers,
  perform: performDatabaseTask,
  renewSecrets,
  secure,
  isHere: (stateDir, ticket) => readRecord(stateDir, ticket) !== null,
  collect: collectPostgres,
};
