/** Checks whether this host can deliver events. */
import { accessSync, constants } from 'node:fs';
import { bad, good, ofProblem, type Diagnosis } from '../base/diagnosis.ts';
import type { LocalConfig } from '../ring/config/model.ts';
import { errnoText } from './errno.ts';
import { readPrivateAuthorities } from './trusted-authorities.ts';
import { readWebhookSecret } from './webhook-secret.ts';

/** Checks the program and the webhook that receive events, if configured. */
export function eventChecks({
  eventAgent,
  webhookSecret,
  webhookCa,
}: Pick<LocalConfig, 'eventAgent' | 'webhookSecret' | 'webhookCa'>): readonly Diagnosis[] {
  const checks: Diagnosis[] = [];
  if (eventAgent !== null) {
    const { program } = eventAgent;
    try {
      accessSync(program, constants.X_OK);
      checks.push(good('event-agent', `${program} can be run`));
    } catch (thrown) {
      const message = `events are not reported, because ${program} cannot be run: ${errnoText(thrown)}`;
      checks.push(bad('event-agent', 'error', message, 'correct event-agent in NAME.local.conf'));
    }
  }
  if (webhookSecret !== null) {
    const secret = readWebhookSecret(webhookSecret);
    checks.push(
      secret.ok
        ? good('webhook-secret', `${webhookSecret} can be used`)
        : ofProblem('webhook-secret', secret.error),
    );
  }
  if (webhookCa !== null) {
    const found = readPrivateAuthorities(webhookCa);
    checks.push(
      found.ok
        ? good('webhook-ca', `${webhookCa} can be used`)
        : bad('webhook-ca', 'error', `webhook-ca: ${found.error}`),
    );
  }
  return checks;
}
