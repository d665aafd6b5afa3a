/** The ring in the form of `geo status`, read from the lists that a daemon prints for booth's clients. */
import { type Problem, err, ok, type Result } from '../../../base/problem.ts';
import { parsePeerList } from '../../../client/peer-list.ts';
import { parseTicketList } from '../../../client/ticket-list.ts';
import type { ShownRing } from './shown-status.ts';
import type { Call } from '../../terminal/command.ts';
import { askRing } from './ring-answers.ts';

export async function askListedRing(call: Call): Promise<Result<ShownRing, readonly Problem[]>> {
  const answers = await askRing(call);
  if (!answers.ok) return answers;
  const { config, server, daemon } = answers.value;
  const list = parseTicketList(answers.value.list);
  const peers = parsePeerList(answers.value.peers);
  if (!list.ok) return err([list.error]);
  if (!peers.ok) return err([peers.error]);
  return ok({
    name: config.name,
    server: server.address.text,
    ...list.value,
    peers: peers.value,
    // The daemon has just answered, so "not running" can only mean another lock file (`-l`).
    holdsUsualLock: daemon.isRunning,
  });
}
