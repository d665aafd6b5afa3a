/** Tries the ports between the inviting host and this one, so that a firewall shows before anything has changed. */
import { routes } from '../../api/routes.ts';
import { problem, type Problem } from '../../base/problem.ts';
import { apiPortOf, freeApiPort } from '../../client/here/api-port.ts';
import { anyAddress, canListenAt } from '../../host/local-address.ts';
import { tryPort } from '../../host/try-ports.ts';
import type { RingMember } from '../../ring/config/model.ts';
import { firewallLine, type Join } from './offer.ts';
import { openPorts } from './own-ports.ts';
import { isServing } from './start-here.ts';

/** The inviting host tries each port for 3 s. */
const TRY_MS = 15_000;

export async function tryPorts(join: Join): Promise<readonly Problem[]> {
  const { config, self, inviter, isAddressUp } = join.offer;
  const here = join.context.here();
  const isRunning = (await join.inviter.request(routes.live, {})).ok;
  const shut = isRunning ? await tryPort(inviter.address.text, inviter.port) : null;
  if (shut !== null) return [closedThere(inviter, `${String(shut.port)}/tcp`, shut.message)];
  const { stateDir, local } = here;
  const isServed = await isServing(here);
  // Behind address translation the host does not have its address either.
  const hasAddress = isAddressUp && (await canListenAt(self.address.text));
  const address = (isAddressUp ? local.listen : null) ?? (hasAddress ? self.address.text : null);
  const apiPort = isServed
    ? apiPortOf(local.apiListen, stateDir)
    : await freeApiPort({
        setting: local.apiListen,
        stateDir,
        address: address ?? anyAddress(self.address),
        ring: { name: config.name, port: self.port },
      });
  const opened = await openPorts({
    address,
    isIpv6: self.address.family === 6,
    ringPort: (await here.daemonPid()) === null ? self.port : null,
    apiPort: isServed ? null : apiPort,
    word: join.invitation.token.id,
  });
  if (!opened.ok) return [opened.error];
  const closedHere = (port: string, why: string): Problem =>
    problem(
      'port-closed',
      `${join.invitation.from} cannot reach port ${port} of this host (${why}); open it here: ${firewallLine(port)}`,
    );
  try {
    const body = { ringPort: self.port, apiPort, isAddressUp };
    const tried = await join.inviter.request(routes.joinPorts, { body, timeoutMs: TRY_MS });
    if (!tried.ok) return tried.error.problems;
    const { closed } = tried.value;
    return closed.length > 0 || (await opened.value.isHeard())
      ? closed.map(({ port, message }) => closedHere(`${String(port)}/tcp`, message))
      : [closedHere(`${String(self.port)}/udp`, 'no datagram arrives')];
  } finally {
    opened.value.close();
  }
}

export const closedThere = ({ address }: RingMember, port: string, why: string): Problem =>
  problem(
    'port-closed',
    `this host cannot reach port ${port} of ${address.text} (${why}); open it there: ${firewallLine(port)}`,
  );
