/** Makes the servers that speak HTTP and HTTPS on connections from `listen.ts`, within the limits of the interface. */
import { createServer as createHttpServer, type RequestListener, type Server } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { createSecureContext, type TlsOptions } from 'node:tls';
import { apiLimits } from './limits.ts';
import { inTurns } from './one-request-a-turn.ts';

export interface Certificates {
  /** Private key and certificate. */
  readonly pem: string;
  /** Another one for a client that asks for it by name; null: `pem` is shown. */
  readonly pemFor?: (serverName: string) => string | null;
  /** The operator's own, which replaces `pem`. It may change at any time. */
  readonly given?: () => { readonly pem: string } | null;
}

/** `certificates` null: plain HTTP. */
export function serverFor(listener: RequestListener, certificates: Certificates | null): Server {
  const server = bounded(
    certificates === null
      ? createHttpServer(httpLimits, inTurns(listener))
      : httpsServer(listener, certificates),
  );
  // At this event Node begins to enforce the time limits.
  server.emit('listening');
  return server;
}

function httpsServer(listener: RequestListener, certificates: Certificates): Server {
  const server = createHttpsServer({ ...httpLimits, ...tlsOf(certificates) }, inTurns(listener));
  let shown = certificates.pem;
  // A client that names an address sends no server name, so `SNICallback` cannot serve it.
  return server.prependListener('connection', () => {
    const { pem = shown } = certificates.given?.() ?? {};
    if (pem !== shown) server.setSecureContext({ ...tlsLimits, key: pem, cert: pem });
    shown = pem;
  });
}

const tlsOf = ({ pem, pemFor }: Certificates): TlsOptions => ({
  ...tlsLimits,
  key: pem,
  cert: pem,
  SNICallback: (name, done) => {
    const other = pemFor?.(name) ?? null;
    const options = { ...tlsLimits, key: other ?? pem, cert: other ?? pem };
    done(null, other === null ? undefined : createSecureContext(options));
  },
});

const tlsLimits: TlsOptions = {
  // No caller shows a certificate; Node would load all authorities that it knows.
  ca: [],
  minVersion: 'TLSv1.2',
  handshakeTimeout: apiLimits.handshakeMs,
};

const httpLimits = {
  maxHeaderSize: apiLimits.headerBytesMax,
  headersTimeout: apiLimits.headersMs,
  requestTimeout: apiLimits.requestMs,
  keepAliveTimeout: apiLimits.idleMs,
  connectionsCheckingInterval: 1000,
  requireHostHeader: true,
  insecureHTTPParser: false,
} as const;

/** Answers malformed HTTP with one error and closes the connection; refuses upgrades and tunnels. */
function bounded<T extends Server>(server: T): T {
  server.on('clientError', (thrown: NodeJS.ErrnoException, socket) => {
    const isFirst = !('bytesWritten' in socket) || socket.bytesWritten === 0;
    if (socket.writable && isFirst)
      socket.write(
        `HTTP/1.1 ${statusOf(thrown)}\r\nConnection: close\r\nContent-Length: 0\r\n\r\n`,
      );
    // At once: after a stall, the request may be waiting unread, and the client repeats one that has timed out.
    socket.destroy();
  });
  const refuse = (_: unknown, socket: { destroy(): unknown }): void => {
    socket.destroy();
  };
  // Without a handshake, an answer would wait for ever.
  server.on('connect', refuse).on('upgrade', refuse).prependListener('tlsClientError', refuse);
  return server;
}

function statusOf({ code }: NodeJS.ErrnoException): string {
  if (code === 'HPE_HEADER_OVERFLOW') return '431 Request Header Fields Too Large';
  return code === 'ERR_HTTP_REQUEST_TIMEOUT' ? '408 Request Timeout' : '400 Bad Request';
}
