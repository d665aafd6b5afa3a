/** Sends error answers: a stable code for programs, a message for people. */
import type { FastifyReply } from 'fastify';
import type { ProblemDocument } from '../../api/documents.ts';
import type { Problem } from '../../base/problem.ts';
import { CONFIG_OUTDATED } from './config-files.ts';
import type { Code } from '../../base/codes.ts';

/** Answers with one problem. */
export function sendProblem(
  reply: FastifyReply,
  status: number,
  code: Problem['code'],
  message: string,
): void {
  const body: ProblemDocument = { code, message };
  void reply.code(status).send(body);
}

/** Codes that mean: the host could not write the files. */
const NOT_WRITTEN: readonly Code[] = [
  'config-write',
  'file-io-error',
  'former-key-write',
  'probation-write',
];

/** Status for a refused configuration: 412 changed meanwhile, 503 not written, 422 invalid. */
export function refusedStatus(findings: readonly Problem[]): number {
  const codes = findings.map(({ code }) => code);
  if (codes.includes(CONFIG_OUTDATED)) return 412;
  return NOT_WRITTEN.some((code) => codes.includes(code)) ? 503 : 422;
}

/** Answers with all findings; code and message are those of the first error. */
export function sendFindings(
  reply: FastifyReply,
  status: number,
  findings: readonly Problem[],
): void {
  const first = findings.find(({ severity }) => severity === 'error') ?? findings[0];
  const body: ProblemDocument = {
    code: first?.code ?? 'api-invalid',
    message: first?.message ?? 'the request was refused',
    findings: findings.map(({ code, severity, message, where }) => ({
      code,
      severity,
      message,
      ...(where === undefined ? {} : { where }),
    })),
  };
  void reply.code(status).send(body);
}
