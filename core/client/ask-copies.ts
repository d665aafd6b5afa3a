/** Reads and changes what the ring knows about the copies of a ticket's data. The requests go over port 9929, like a grant. */
import { Check } from 'typebox/schema';
import { parseJson } from '../base/json.ts';
import { causedBy, problem, type Problem, err, ok, type Result } from '../base/problem.ts';
import { CopiesDocument } from '../ring/member/copies-document.ts';
import type { KeeperRequest } from '../ring/member/keeper-requests.ts';
import { KeeperView } from '../ring/member/keeper-requests.ts';
import type { RequestContent, WantedCopy } from '../ring/wire/extended-requests.ts';
import type { AuthKey } from '../ring/wire/authentication.ts';
import type { ClientAnswer, ClientRequest, ResultCode } from '../ring/wire/message.ts';
import type { ReplicaState } from '../ring/wire/replica-states.ts';
import { commandDial } from './command-dial.ts';
import { REQUEST_MS } from './dial.ts';
import { clientId, findServer } from './find-server.ts';
import type { OwnRing } from './here/own-ring.ts';
import { readSiteKey, siteKeyIn, writeSiteKey } from './here/site-key.ts';

type AskedRing = Pick<
  OwnRing,
  'config' | 'key' | 'self' | 'daemonAt' | 'stateDir' | 'isPacemakerNode'
>;

export interface CopyAsker {
  readonly ring: AskedRing;
  readonly ticket: string;
  /** The site whose daemon is asked; absent: that of this host. */
  readonly at?: string;
  readonly timeoutMs?: number;
}

type Content = RequestContent | Omit<Extract<ClientRequest, { command: 'keeper' }>, 'from'>;
type Answer = Result<ClientAnswer, Problem>;

/** `key`: the default is that of the ring. */
async function ask(
  { ring, ticket, at, timeoutMs = REQUEST_MS }: CopyAsker,
  content: Content,
  key = ring.key,
): Promise<Answer> {
  const { config, self } = ring;
  if (!self.ok) return self;
  const server = await findServer(config, {
    site: at ?? self.value.address.text,
    self,
    onlySites: null,
  });
  const from = clientId(config, self);
  if (!server.ok) return server;
  if (!from.ok) return from;
  const request = { ...content, from: from.value, ticket };
  const conversation = commandDial({ ...ring, key })(server.value, request);
  const answer = await conversation.next(timeoutMs);
  conversation.close();
  return answer;
}

const isOwnSite = ({ ring: { self }, at }: CopyAsker): boolean =>
  at === undefined || (self.ok && self.value.address.text === at);

const isKeyRefused = (answer: Answer): boolean =>
  answer.ok
    ? answer.value.form === 'header' && answer.value.result === 'auth-failed'
    : answer.error.code === 'answer-not-authentic';

/** Signs with the key of this site if it has one. A site can get its key at any time, so a refused request looks again. */
async function askAsSite(asker: CopyAsker, content: Content): Promise<Answer> {
  const { ring } = asker;
  if (ring.key === null || !isOwnSite(asker)) return ask(asker, content);
  const send = (key: AuthKey | null): Promise<Answer> =>
    key === null
      ? ask(asker, content)
      : ask(asker, content.command === 'keeper' ? { ...content, isEncrypted: true } : content, key);
  const known = readSiteKey(ring.stateDir);
  const answer = await send(known);
  if (!isKeyRefused(answer)) return answer;
  const newest = await newestSiteKey(ring);
  return newest !== null && known?.secret.equals(newest.secret) !== true ? send(newest) : answer;
}

/** The state directory of a command may not be that of the daemon. A keeper's report may hold secrets, so it is never sent this way. */
async function askWithEitherKey(asker: CopyAsker, content: Content): Promise<Answer> {
  const answer = await askAsSite(asker, content);
  return !answer.ok && isKeyRefused(answer) ? ask(asker, content) : answer;
}

/** A node on which neither the daemon nor `geo host serve` runs finds the key only in the CIB. */
async function newestSiteKey(ring: AskedRing): Promise<AuthKey | null> {
  const { stateDir, config, key } = ring;
  if (!ring.isPacemakerNode) return readSiteKey(stateDir);
  const { readSiteState } = await import('./here/site-state-store.ts');
  const { siteKey } = await readSiteState(stateDir, config.name, key);
  if (siteKey === undefined) return null;
  // Without the file, each request takes this longer way.
  await writeSiteKey(stateDir, siteKey).catch(() => undefined);
  return siteKeyIn(Buffer.from(siteKey));
}

export async function readCopies(asker: CopyAsker): Promise<Result<CopiesDocument, Problem>> {
  const answer = await ask(asker, { command: 'read-copies' });
  if (!answer.ok) return answer;
  const document = answer.value.form === 'text' ? parseJson(answer.value.text) : null;
  if (Check(CopiesDocument, document)) return ok(document);
  const result = answer.value.form === 'text' ? null : answer.value.result;
  const why =
    result === 'invalid-argument'
      ? 'does not have that ticket'
      : result === 'auth-failed'
        ? 'refuses the key of this host, or its time'
        : 'keeps no record of copies: upgrade it to this release of geobooth';
  return err(
    problem('copy-not-stored', `${asker.ticket}: the daemon of ${asker.at ?? 'this site'} ${why}`),
  );
}

/** Fails if the daemon runs a release before 0.4.0. */
export async function askKeeperDesk(
  asker: CopyAsker,
  content: Omit<KeeperRequest, 'ticket'>,
): Promise<Result<KeeperView, Problem>> {
  const isKeeper = content.report !== undefined || content.known !== undefined;
  const answer = await (isKeeper ? askAsSite : askWithEitherKey)(asker, {
    command: 'keeper',
    text: JSON.stringify({ ticket: asker.ticket, ...content }),
  });
  if (!answer.ok) return answer;
  const view = answer.value.form === 'text' ? parseJson(answer.value.text) : null;
  if (Check(KeeperView, view)) return ok(view);
  const why = isKeyRefused(answer)
    ? `refuses the keys of this host (the ring's, and that of the site in ${asker.ring.stateDir}), or its time`
    : 'passes nothing on to keepers; wait until it has started, or upgrade it to this release of geobooth';
  return err(
    problem('keeper-silent', `${asker.ticket}: the daemon of ${asker.at ?? 'this site'} ${why}`),
  );
}

const REFUSALS: Partial<Readonly<Record<ResultCode, string>>> = {
  'auth-failed':
    "the ring's key is enough for that only on the host of the holder's daemon, and the clocks must agree",
  redirect: 'only the site that holds the ticket can change that, and this site does not hold it',
  'term-outdated':
    'the request is from an earlier term, and the ticket has been granted again since',
  'prerequisite-failed':
    'a member runs booth or a release before 0.2.0, which keeps no record of copies; upgrade all members',
  'invalid-argument':
    'the ticket must be automatic, and the site must be another one than its holder',
};

/**
 * Succeeds only when a quorum has stored the change. After a failure it may be stored nevertheless. Call `readCopies`
 * first: booth would store the request as a geo attribute. `token`: the fencing token of the caller; null: any.
 */
export async function changeCopy(
  asker: CopyAsker,
  wanted: WantedCopy,
  token: number | null,
): Promise<Result<null, Problem>> {
  const answer = await askWithEitherKey(asker, { command: 'change-copy', wanted, token });
  if (answer.ok && answer.value.form === 'ticket' && answer.value.result === 'success')
    return ok(null);
  const refusal =
    answer.ok && answer.value.form !== 'text' ? REFUSALS[answer.value.result] : undefined;
  const why =
    refusal ??
    `no quorum has confirmed it${answer.ok ? '' : ` (${answer.error.message})`}; see "geo status"`;
  const what =
    'site' in wanted
      ? `that ${wanted.site} is ${wanted.kind}`
      : wanted.kind === 'generation'
        ? `the generation ${String(wanted.value)}`
        : 'the position of the data';
  const found = problem('copy-not-stored', `${asker.ticket}: cannot store ${what}: ${why}`);
  return err(isKeyRefused(answer) ? causedBy('EACCES', found) : found);
}

export interface ReplicaNews {
  readonly site: string;
  readonly state: ReplicaState;
  readonly lagBytes: number | null;
}

/** For `geo status`. A failure is ignored, because the news is repeated. */
export async function reportReplica(
  asker: CopyAsker,
  { site, state, lagBytes }: ReplicaNews,
): Promise<void> {
  await askAsSite(asker, { command: 'report-replica', site, state, lagBytes });
}
