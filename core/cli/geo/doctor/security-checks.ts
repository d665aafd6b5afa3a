/** Names what removed members and earlier releases have left open. Most are notes, so that an upgrade changes no exit code. */
import { closedApiPortText } from '../../../operations/closed-api-port.ts';
import { memberAt, type OperationContext } from '../../../operations/context.ts';
import { bad, good, type Diagnosis } from '../../../base/diagnosis.ts';
import {
  formerKnowers,
  removalsIn,
  strangersAt,
  type SecuredData,
  type SecuredMember,
  type SecuritySurvey,
} from '../../../operations/security/plan-security.ts';
import { surveySecurity } from '../../../operations/security/survey-security.ts';
import type { Call } from '../../terminal/command.ts';

const CHECK = 'security';
const SECURE = 'geo booth secure';
/** Each member that is down delays the command by this time. */
const ANSWER_MS = 3000;

/** Without a daemon, `ringChecks` says that the ring cannot be checked. */
export async function securityChecks({
  here,
  flags,
}: Pick<Call, 'here' | 'flags'>): Promise<readonly Diagnosis[]> {
  const context: OperationContext = {
    here: () => here,
    knownHosts: flags.get('--known-hosts'),
    ringOptions: '',
    requestTimeoutMs: ANSWER_MS,
    inform: () => undefined,
    waitFor: () => undefined,
  };
  const survey = await surveySecurity(context);
  if (!survey.ok) return [];
  // A note, because HTTPS may be off on purpose, and failovers do not need it.
  const closed = survey.value.members
    .filter(({ access }) => access === 'no-https')
    .map(async ({ address }) =>
      bad('https', 'notice', await closedApiPortText(memberAt(context, address), address)),
    );
  return [...(await Promise.all(closed)), ...diagnoseSecurity(survey.value)];
}

export function diagnoseSecurity(survey: SecuritySurvey): readonly Diagnosis[] {
  const found = [
    ...survey.members.flatMap((member) => [...leftovers(survey, member), ...openings(member)]),
    ...knownKeys(survey),
    ...unconfirmedKeys(survey),
    ...survey.data.flatMap((data) => knownSecrets(survey, data)),
    ...survey.data.flatMap(({ ticket, weaknesses }) =>
      weaknesses.map(({ site, code, message, next = SECURE }) =>
        bad(code, 'notice', `${ticket} at ${site}: ${message}`, next),
      ),
    ),
  ];
  const checked = survey.members.flatMap(({ address, security }) =>
    security === null ? [] : address,
  );
  const isKnown = checked.length > 0 && survey.data.every(({ silent = [] }) => silent.length === 0);
  return found.length > 0 || survey.keyPath === null || !isKnown
    ? found
    : [
        good(
          CHECK,
          `no removed member or earlier release has left anything open at ${checked.join(', ')}`,
        ),
      ];
}

const leftovers = (survey: SecuritySurvey, member: SecuredMember): readonly Diagnosis[] =>
  strangersAt(survey, member).map((host) =>
    bad(
      CHECK,
      'warning',
      `${host} is not a member, but still has a member's token at ${member.address}, and may know the key and the passwords of the databases`,
      SECURE,
    ),
  );

function openings({ address, access, security }: SecuredMember): readonly Diagnosis[] {
  const note = (message: string, next: string): readonly Diagnosis[] => [
    bad(CHECK, 'notice', message, next),
  ];
  if (access === 'earlier-release')
    return note(
      `${address} runs a release before 0.9.0, which sends its reports unencrypted, and keeps the tokens of removed members`,
      `upgrade it, and run: ${SECURE}`,
    );
  if (security?.lacksSiteKey === true) {
    const cib = security.cibKey === null ? '' : ', and open the secrets in a copy of its CIB';
    return note(
      `with the ring's key, any member can speak as a keeper of ${address}${cib}`,
      SECURE,
    );
  }
  return security?.cibKey === 'ring'
    ? note(
        `corosync at ${address} uses no key, so the ring's key opens the secrets in a copy of its CIB`,
        'set crypto_cipher and crypto_hash in corosync.conf, with a key from corosync-keygen',
      )
    : [];
}

function knownSecrets(survey: SecuritySurvey, data: SecuredData): readonly Diagnosis[] {
  const hosts = formerKnowers(survey, data).join(', ');
  const message = `${hosts} may know the secrets of the data of ${data.ticket}, which are older than its removal`;
  return hosts === '' ? [] : [bad(CHECK, 'notice', message, SECURE)];
}

function unconfirmedKeys(survey: SecuritySurvey): readonly Diagnosis[] {
  const hosts = survey.members.flatMap(({ address, security }) =>
    security?.isUnconfirmed ? address : [],
  );
  const message = `the last change at ${hosts.join(', ')} is not confirmed, so a key that a removed member had may come back`;
  return hosts.length === 0 || removalsIn(survey).length === 0
    ? []
    : [bad(CHECK, 'notice', message, SECURE)];
}

function knownKeys(survey: SecuritySurvey): readonly Diagnosis[] {
  const removals = removalsIn(survey);
  return [...new Set(removals.map(({ address }) => address))].flatMap((host) => {
    const keys = removals.flatMap((one) =>
      one.address === host ? (one.keyFingerprint ?? []) : [],
    );
    const accepting = survey.members.flatMap(({ address, security }) =>
      keys.some((key) => key === security?.keyFingerprint || key === security?.formerKeyFingerprint)
        ? address
        : [],
    );
    const message = `${host} was a member while a key was in use that ${accepting.join(', ')} still accepts`;
    return accepting.length === 0 ? [] : bad(CHECK, 'notice', message, SECURE);
  });
}
