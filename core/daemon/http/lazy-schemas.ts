/**
 * Compiles the schemas of a route at its first request: compiling all at once would hold up the ring's
 * work for 0.25 s.
 */
import buildValidators from '@fastify/ajv-compiler';
import buildSerializers from '@fastify/fast-json-stringify-compiler';
import type { FastifySchemaCompiler, FastifySerializerCompiler } from 'fastify';
import type { FastifyValidationResult } from 'fastify/types/schema.js';

/** Bodies are checked strictly: no strings for numbers, no unknown fields. */
const strict = { coerceTypes: false, removeAdditional: false, allErrors: false } as const;

const once = <T>(make: () => T): (() => T) => {
  let made: { readonly value: T } | null = null;
  return () => (made ??= { value: make() }).value;
};

type Compile = ReturnType<ReturnType<typeof buildValidators>>;
type Schema = Parameters<Compile>[0]['schema'];

export function lateValidators(): FastifySchemaCompiler<Schema> {
  const compiler = once(() => buildValidators()({}, { customOptions: strict }));
  return ({ schema }) => {
    const compiled = once(() => compiler()({ schema }));
    const validate: FastifyValidationResult = (data: unknown) => {
      const isValid = compiled()(data) === true;
      validate.errors = compiled().errors ?? null;
      return isValid;
    };
    return validate;
  };
}

export function lateSerializers(): FastifySerializerCompiler<unknown> {
  const compiler = once(() => buildSerializers()({}));
  return ({ httpStatus = '', ...route }) => {
    const compiled = once(() => compiler()({ ...route, httpStatus }));
    return (data) => compiled()(data);
  };
}
