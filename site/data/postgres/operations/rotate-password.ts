/** Replaces the replication password and the key of the keepers. */
import { problem } from '../../../../core/base/problem.ts';
import type { DataOperations } from '../../../../core/operations/data-kind.ts';

export const renewSecrets: DataOperations['renewSecrets'] = (_, ticket) =>
  Promise.resolve([problem('postgres-failed', `cannot change the password of "${ticket}" yet`)]);
