/** Runs `geo booth ticket held TICKET`, by which scripts and keepalived ask whether this site holds a ticket. */
import { stat } from 'node:fs/promises';
import { Check } from 'typebox/schema';
import { listeningUsers } from '../../../host/socket-holder.ts';
import { whoAmI } from '../../../client/here/member-and-key.ts';
import { mergeLocalConfig } from '../../../ring/config/local-config.ts';
import { HeldDocument } from '../../../ring/report/ring-documents.ts';
import { askApi } from '../../../client/ask-api.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { type Call, misusedBecause } from '../../terminal/command.ts';
import { printJson, tellErrors, type Terminal } from '../../terminal/terminal.ts';
import { selectedPeer } from '../../terminal/selected-peer.ts';
import { apiPortOf } from '../../../client/here/api-port.ts';
import { anyAddress, canListenAt } from '../../../host/local-address.ts';

const ASK_MS = 5000;

/** Exit code 0: held here; 1: not held here; 3: unknown, because the daemon gives no answer. */
export async function ticketHeld(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [ticket, surplus] = call.words;
  if (ticket === undefined || surplus !== undefined) {
    misusedBecause(call, terminal, 'name one ticket');
    return exitCode.undecided;
  }
  const peer = await selectedPeer(call);
  if (!peer.ok) {
    tellErrors(terminal, [peer.error]);
    return exitCode.undecided;
  }
  const path = `/tickets/${encodeURIComponent(ticket)}/held-here`;
  const answered = await askApi(peer.value, {
    method: 'GET',
    path,
    timeoutMs: call.requestTimeoutMs ?? ASK_MS,
    answer: HeldDocument,
  });
  const isDenied = !answered.ok && answered.error.problems.some(({ cause }) => cause === 'EACCES');
  const held = answered.ok ? answered.value : isDenied ? await askWithoutRights(call, path) : null;
  if (held === null) {
    // Scripts call this command every few seconds, so it loads the rest only after a failure.
    const { withTicketHint } = await import('../cib-access/unknown-tickets.ts');
    const problems = answered.ok ? [] : answered.error.problems;
    tellErrors(
      terminal,
      await Promise.all(problems.map((one) => withTicketHint(call.here, ticket, one))),
    );
    return exitCode.undecided;
  }
  const { isHeldHere } = held;
  if (call.format === 'json') printJson(terminal, held);
  else terminal.out(`${ticket} is ${isHeldHere ? '' : 'not '}held here\n`);
  return isHeldHere ? exitCode.success : exitCode.failure;
}

/** The user of a service may not open the socket of the daemon, so it asks over HTTPS as a load balancer does. */
async function askWithoutRights(
  { here, requestTimeoutMs }: Call,
  path: string,
): Promise<HeldDocument | null> {
  const { config } = await here.file();
  const self = config === null ? null : whoAmI(config, here.self);
  const { apiListen, listen } = mergeLocalConfig({}, here.local);
  if (self?.ok !== true || apiListen === null) return null;
  const own = self.value.address;
  // Behind address translation the daemon listens on all addresses.
  const address =
    apiListen.address ?? listen ?? ((await canListenAt(own.text)) ? own.text : anyAddress(own));
  const place = { address, port: apiPortOf(apiListen, here.stateDir) };
  if (!(await isPortOfDaemon(place.port, here.stateDir))) return null;
  const { askUnverified } = await import('../../../client/ask-unverified.ts');
  const ask = (wanted: string) => askUnverified(place, wanted, requestTimeoutMs ?? ASK_MS);
  // Another ring of this host may have taken the port, and may have a ticket of the same name.
  if ((await ask('/livez'))['ring'] !== here.ringName) return null;
  const held = await ask(path);
  return Check(HeldDocument, held) ? held : null;
}

/** While the daemon is down, any user could listen on its port. Only root and the owner of its state are believed. */
async function isPortOfDaemon(port: number, stateDir: string): Promise<boolean> {
  const owner = (await stat(stateDir).catch(() => null))?.uid;
  const users = listeningUsers(port);
  return users.length > 0 && users.every((user) => user === 0 || user === owner);
}
