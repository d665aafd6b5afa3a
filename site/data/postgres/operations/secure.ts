/** Makes the sites of a database replicate only over TLS, and only with each other. */
import { problem } from '../../../../core/base/problem.ts';
import type { DataOperations } from '../../../../core/operations/data-kind.ts';

export const secure: DataOperations['secure'] = (_, ticket) =>
  Promise.resolve([problem('postgres-failed', `cannot secure the database of "${ticket}" yet`)]);
