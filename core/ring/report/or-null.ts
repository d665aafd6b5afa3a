/** The schema of a nullable field, for reports and the documents of the HTTP API. */
import * as Type from 'typebox';

export const orNull = <T extends Type.TSchema>(schema: T): Type.TUnion<[T, Type.TNull]> =>
  Type.Union([schema, Type.Null()]);
