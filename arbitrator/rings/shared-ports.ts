/** The sockets that the rings share. A port is opened for the first ring that needs it, and closed after the last one. */
import { memberIdOf, withPort } from '../../core/base/address.ts';
import type { Problem, Result } from '../../core/base/problem.ts';
import { type Sockets, openSockets } from '../../core/daemon/network/sockets.ts';
import type { DaemonSettings } from '../../core/daemon/settings.ts';
import { authFailedAnswer } from '../../core/ring/wire/decode-request.ts';
import { encodeAnswer } from '../../core/ring/wire/encode.ts';
import { nextSentAt } from '../../core/ring/wire/sent-at.ts';
import { allowance } from './allowance.ts';
import type { ServedRing } from './served-ring.ts';
import { type Router, router } from './router.ts';

export interface SharedPorts {
  readonly open: (settings: DaemonSettings) => Promise<Result<Sockets, Problem>>;
  /** The router of the ring's port; undefined: that is not open. */
  readonly routerOf: (ring: ServedRing) => Router<ServedRing> | undefined;
  /** Closes the ports whose routers have no ring. */
  readonly closeUnused: () => Promise<void>;
}

interface Port {
  readonly routes: Router<ServedRing>;
  readonly sockets: Promise<Result<Sockets, Problem>>;
}

const placeOf = ({ listenAddress, self }: DaemonSettings): string =>
  withPort(listenAddress, self.port);

/** It is not signed, because no key belongs to the client. Without an answer, booth's client would wait for ever. */
const refusal = (): Uint8Array =>
  encodeAnswer(authFailedAnswer, {
    from: memberIdOf(0),
    sentAt: nextSentAt(null, Date.now()),
    key: null,
  });

function openPort(settings: DaemonSettings, failure: (found: Problem) => void): Port {
  const routes = router<ServedRing>(allowance(() => performance.now()));
  const sockets: Port['sockets'] = openSockets(settings, {
    datagram: (bytes, source) => {
      const ring = routes.ringOfDatagram(bytes, source);
      if (typeof ring !== 'string') ring.running.receiveDatagram(bytes);
    },
    request: (connection, bytes, client) => {
      const ring = routes.ringOfRequest(bytes, client);
      if (typeof ring !== 'string') return ring.running.receiveRequest(connection, bytes, client);
      const answer = ring === 'busy' ? new Uint8Array(0) : refusal();
      void sockets.then((open) => open.ok && open.value.clients.answer(connection, answer, true));
    },
    failure,
  });
  return { routes, sockets };
}

export function sharedPorts(onFailure: (found: Problem) => void): SharedPorts {
  const ports = new Map<string, Port>();
  return {
    open: (settings) => {
      const port = ports.get(placeOf(settings)) ?? openPort(settings, onFailure);
      ports.set(placeOf(settings), port);
      return port.sockets;
    },
    routerOf: (ring) => ports.get(placeOf(ring.settings()))?.routes,
    closeUnused: async () => {
      for (const [place, { routes, sockets }] of ports) {
        if (!routes.isEmpty()) continue;
        ports.delete(place);
        const opened = await sockets;
        if (opened.ok) await opened.value.close();
      }
    },
  };
}
