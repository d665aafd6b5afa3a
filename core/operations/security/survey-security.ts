/** Asks every member what is still open there. It changes nothing, and transfers no secret. */
import { routes } from '../../api/routes.ts';
import { type Problem, err, ok, type Result } from '../../base/problem.ts';
import type { ApiFailure } from '../../client/ask-api.ts';
import type { OwnRing } from '../../client/here/own-ring.ts';
import { configFingerprint } from '../../client/here/replace-config.ts';
import { readRingKey } from '../../client/here/ring-files.ts';
import type { RingMember } from '../../ring/config/model.ts';
import { hostsAmong, isWitness } from '../../ring/config/witness-address.ts';
import type { ReportsDocument } from '../../ring/report/heard-reports.ts';
import { answersAt, memberAt, type OperationContext } from '../context.ts';
import type { SecuredData, SecuredMember, SecuritySurvey } from './plan-security.ts';

const ANSWER_MS = 5000;

export async function surveySecurity(
  context: OperationContext,
): Promise<Result<SecuritySurvey, readonly Problem[]>> {
  const here = context.here();
  const ring = await here.ring();
  if (!ring.ok) return ring;
  const { config, likely } = ring.value;
  if (!likely.ok) return err([likely.error]);
  if (!here.bytes.ok) return err([here.bytes.error]);
  const self = likely.value.address.text;
  const reports = await memberAt(context, self).request(routes.reports, {});
  if (!reports.ok) return err(reports.error.problems);
  const running = reports.value.members.find(({ address }) => address === self)?.report?.config
    .running;
  const key = await readRingKey(here.configPath, here.bytes.value);
  return ok({
    self,
    members: await Promise.all(
      hostsAmong(config.members).map((member) =>
        surveyMember(context, member, ring.value, reports.value),
      ),
    ),
    data: dataIn(reports.value),
    hasWitness: config.members.some(isWitness),
    keyPath: config.authFile,
    fileObstacle: !key.ok
      ? key.error.message
      : running === configFingerprint(here.bytes.value)
        ? null
        : `${here.configPath} differs from the configuration that the daemon uses, and would be activated with the key`,
  });
}

async function surveyMember(
  context: OperationContext,
  member: RingMember,
  ring: OwnRing,
  { members }: ReportsDocument,
): Promise<SecuredMember> {
  const address = member.address.text;
  const handle = memberAt(context, address);
  const input = { timeoutMs: context.requestTimeoutMs ?? ANSWER_MS };
  const [security, caller] = await Promise.all([
    handle.request(routes.security, input),
    handle.request(routes.caller, input),
  ]);
  const { report, problem } = members.find((one) => one.address === address) ?? {};
  const runsBooth = problem?.code === 'report-booth';
  const mayAdminister = caller.ok && caller.value.rights.includes('administer');
  const access = runsBooth ? 'booth' : accessOf(security.ok ? null : security.error, mayAdminister);
  // The daemon needs some seconds to notice that a member is gone.
  const isRunning =
    access === 'down' && problem === null && (await answersAt(context, member, ring));
  return {
    address,
    isSite: member.role === 'site',
    isPacemaker: report?.cluster === 'pacemaker',
    access: isRunning ? 'no-https' : access,
    security: security.ok ? security.value : null,
    joined: caller.ok ? (caller.value.members ?? caller.value.administrators ?? []) : [],
  };
}

function accessOf(failure: ApiFailure | null, mayAdminister: boolean): SecuredMember['access'] {
  const code = failure?.problems[0]?.code;
  if (code === 'host-offline' || code === 'ring-not-running') return 'down';
  if (!mayAdminister) return 'untrusted';
  if (failure === null) return 'complete';
  return code === 'release-differs' ? 'earlier-release' : 'untrusted';
}

function dataIn({ members }: ReportsDocument): readonly SecuredData[] {
  const keepers = members.flatMap(({ address, report, problem }) =>
    (report?.tickets ?? []).flatMap(({ ticket, keeper }) =>
      keeper === undefined ? [] : { ticket, site: address, keeper, isFresh: problem === null },
    ),
  );
  const silent = members.flatMap(({ address, report }) =>
    (report?.tickets ?? []).flatMap(({ ticket, obstacles }) =>
      obstacles.some(({ code }) => code === 'keeper-silent') ? { ticket, site: address } : [],
    ),
  );
  return [...new Set([...keepers, ...silent].map(({ ticket }) => ticket))].map((ticket) => {
    const own = keepers.filter((one) => one.ticket === ticket && one.isFresh);
    const rank = ({ keeper }: (typeof own)[number]): number =>
      Number(keeper.database.role !== 'primary');
    const sorted = own.toSorted((one, other) => rank(one) - rank(other));
    return {
      ticket,
      sites: sorted.map(({ site }) => site),
      silent: silent.flatMap((one) => (one.ticket === ticket ? one.site : [])),
      secretsEpochMs: sorted[0]?.keeper.secretsEpochMs ?? null,
      weaknesses: own.flatMap(({ site, keeper: { weaknesses = [] } }) =>
        weaknesses.map((one) => ({ ...one, site })),
      ),
    };
  });
}
