/** Passes the events of tickets and members to the program and the webhook that NAME.local.conf names. */
import type { Alert } from '../../ring/alert/alert.ts';
import { type Problem, ok, type Result } from '../../base/problem.ts';
import { isAboutMembers, type HistoryDraft } from '../../ring/history/record.ts';
import { ALERT_TIMEOUT_MS, runAgents, TIMESTAMP_FORMAT, type AlertTarget } from './run-agents.ts';
import { sendWebhooks, type WebhookQueue } from './send-webhooks.ts';
import { readWebhookSecret } from '../../host/webhook-secret.ts';
import type { HistoryListener } from '../history/follow-log.ts';
import { nodeFiles } from '../../host/node-files.ts';
import { version } from '../../base/version.ts';
import type { DaemonSettings } from '../settings.ts';

export interface EventNotifiers extends HistoryListener {
  /** Why events do not reach the webhook; null: they do, or there is none. */
  readonly webhookTrouble: () => string | null;
  /** Stops running programs; events that the webhook has not accepted follow after the next start. */
  readonly close: () => Promise<void>;
}

type TellerSettings = Pick<DaemonSettings, 'config' | 'local' | 'self' | 'stateDir'>;

/** Reports a program or webhook that cannot be used, and continues without it. */
export function eventNotifiers(
  settings: TellerSettings,
  onFinding: (found: Problem) => void,
): EventNotifiers {
  const { local, self } = settings;
  const agents = runAgents({ version, path: process.env['PATH'] ?? '', onFinding });
  const targets = local.eventAgent === null ? [] : [targetOf(local.eventAgent)];
  const opened = openWebhook(settings, onFinding);
  if (!opened.ok) onFinding(opened.error);
  const webhook = opened.ok ? opened.value : null;
  return {
    webhookTrouble: () => (opened.ok ? (webhook?.trouble() ?? null) : opened.error.message),
    onOpened: (records) => webhook?.open(records),
    onKept: (records) => webhook?.add(records),
    onDrafts: (drafts) => {
      for (const draft of targets.length === 0 ? [] : drafts) {
        const node = draft.site ?? self.address.text;
        const alert = alertOf(draft);
        if (alert !== null) agents.tell(targets, alert, { node, timeEpochMs: draft.timeEpochMs });
      }
    },
    close: () => {
      webhook?.close();
      return agents.close();
    },
  };
}

const targetOf = ({
  program,
  recipient,
}: NonNullable<TellerSettings['local']['eventAgent']>): AlertTarget => ({
  name: 'event-agent',
  path: program,
  recipient,
  options: {},
  timeoutMs: ALERT_TIMEOUT_MS,
  timestampFormat: TIMESTAMP_FORMAT,
});

/** null: the event is about the history, or is only for an audit and should page nobody. */
function alertOf(draft: HistoryDraft): Alert | null {
  const { ticket, event, outcome, term, by, why, isForced } = draft;
  if (event === 'access') return null;
  if (isAboutMembers(draft)) return { kind: 'node', task: event, description: why };
  if (ticket === null) return null;
  const forced = isForced ? ', forced' : '';
  const description = `${event} ${outcome}${forced}, by ${by}${why === '' ? '' : `: ${why}`}`;
  return { kind: 'ticket', ticket, task: event, isDone: outcome === 'done', term, by, description };
}

function openWebhook(
  { config, local, self, stateDir }: TellerSettings,
  onFinding: (found: Problem) => void,
): Result<WebhookQueue | null, Problem> {
  const { webhook: url, webhookSecret } = local;
  if (url === null) return ok(null);
  const secret = webhookSecret === null ? ok(null) : readWebhookSecret(webhookSecret);
  if (!secret.ok) return secret;
  const route = { authoritiesPath: local.webhookCa, environment: process.env };
  const queue = sendWebhooks({
    url,
    files: nodeFiles,
    dir: stateDir,
    epochMs: Date.now,
    onFinding,
    sender: { ring: config.name, member: self.address.text, secret: secret.value },
    post: async (...message) => {
      const { postWebhook } = await import('./post-webhook.ts');
      return postWebhook(...message, route);
    },
  });
  return ok(queue);
}
