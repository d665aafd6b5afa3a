/** Opens what the other keepers and `geo postgres` have sent, and seals what this keeper sends. */
import { createSocket } from 'node:dgram';
import { isIPv6 } from 'node:net';
import { dirname } from 'node:path';
import { Check } from 'typebox/schema';
import type { KeeperNote } from '../documents/notes.ts';
import { KeeperOrder } from '../documents/notes.ts';
import type { PostgresOffer } from '../../../../core/api/postgres-offer.ts';
import { sizeText } from '../../../../core/base/byte-size.ts';
import { type Resource } from '../agent/resource.ts';
import { majorVersion } from '../server/configuration.ts';
import { notesKey, offerKey, openNote } from '../server/sealed-notes.ts';
import { openJson, sealJson } from '../../../../core/host/sealed-json.ts';
import type { KeeperReport } from '../../../../core/ring/member/keeper-report.ts';
import { SEALED_MAX } from '../../../../core/ring/member/keeper-report.ts';
import type { KeeperView } from '../../../../core/ring/member/keeper-requests.ts';
import type { KeeperFacts } from '../decide/facts.ts';
import { ringRecordOf } from '../decide/ring-record.ts';
import { storedPassword } from '../server/own-access.ts';
import type { RingLink } from './ring-link.ts';

export interface Mail {
  readonly read: () => Pick<KeeperFacts, 'ring' | 'order'>;
  readonly send: (report: KeeperReport, note: KeeperNote) => void;
  /** The address of this node; null: that of the site. */
  readonly host: () => string | null;
}

/** Calls `make` only if the key differs from the last one. Sealing gives another text each time, which would count as news. */
function rememberedFor<T>(): (key: unknown, make: () => T) => T {
  let last: readonly [unknown, T] | null = null;
  return (key, make) => (last = last !== null && last[0] === key ? last : [key, make()])[1];
}

export function keeperMail(resource: Resource, link: RingLink): Mail {
  let password: string | null = null;
  const [opened, sealed] = [rememberedFor<ReturnType<Mail['read']>>(), rememberedFor<string>()];
  const isPacemaker = process.env['GEOBOOTH_CONFIG'] === undefined;
  const offered = rememberedFor<string>();
  let host = resource.address;
  const open = (view: KeeperView): ReturnType<Mail['read']> => {
    const ring = ringRecordOf(view, (text) =>
      password === null ? null : openNote(text, password),
    );
    const order =
      view.order === undefined || password === null
        ? null
        : openJson(view.order, notesKey(password));
    const [other] = ring?.others ?? [];
    if (isPacemaker && host === null && other !== undefined)
      findSourceAddress(other.address, (address) => (host = address));
    return { ring, order: Check(KeeperOrder, order) ? order : null };
  };
  return {
    host: () => host,
    read: () => {
      // An operator may restore a missing file.
      if (resource.isPresent) password ??= storedPassword(resource);
      const view = link.view();
      return view === null ? { ring: null, order: null } : opened(view.version, () => open(view));
    },
    send: (report, own) => {
      if (password === null) return link.publish(report);
      const secret = password;
      const [whole, key] = [host === null ? own : { ...own, host }, link.key()];
      const note = sealed(JSON.stringify(whole), () => sealNote(whole, notesKey(secret)));
      const offer =
        key !== null && own.role === 'primary'
          ? { offer: offered(key, () => sealJson(offerOf(resource, secret), offerKey(key))) }
          : {};
      link.publish({ ...report, ...offer, summary: { ...report.summary, note } });
    },
  };
}

function sealNote(note: KeeperNote, key: Buffer): string {
  const text = sealJson(note, key);
  if (text.length <= SEALED_MAX) return text;
  const reply =
    note.reply?.files === undefined
      ? note.reply
      : {
          id: note.reply.id,
          failure: 'the configuration files have more than 25 kB after compression',
        };
  return sealJson({ ...note, configuration: undefined, settings: undefined, reply }, key);
}

function offerOf(resource: Resource, password: string): PostgresOffer {
  const { port, config, pgdata, keepWalBytes, maxLagBytes } = resource;
  const size = (bytes: number): string => sizeText(Math.max(bytes, 10 << 10)).replace(' ', '');
  return {
    version: majorVersion(resource),
    port,
    password,
    isConfigInData: dirname(config) === pgdata,
    keepWal: size(keepWalBytes),
    ...(maxLagBytes === null ? {} : { maxLag: size(maxLagBytes) }),
  };
}

/** The kernel chooses the first address of the node, and not the one that moves with the booth group. No packet is sent. */
function findSourceAddress(to: string, done: (address: string) => void): void {
  const socket = createSocket(isIPv6(to) ? 'udp6' : 'udp4');
  socket
    .on('error', () => socket.close())
    .on('connect', () => {
      done(socket.address().address);
      socket.close();
    });
  socket.connect(9, to);
}
