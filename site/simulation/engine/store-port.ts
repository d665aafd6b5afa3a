/**
 * Connects a site to the store of a witness. Requests and answers travel over the same links as datagrams, so they are late,
 * lost, doubled or cut off, and a write may take effect long after the site has given up waiting for it.
 */
import { err, ok, type Result } from '../../../core/base/problem.ts';
import type { WitnessPort } from '../../../core/daemon/witness/run-witness.ts';
import type { RingMember } from '../../../core/ring/config/model.ts';
import type { WitnessStore, WitnessTrouble } from '../../../core/ring/witness/store.ts';
import type { StoreTrouble } from '../plan.ts';
import { later, type DaemonScene } from './daemon-ports.ts';
import { LOCATION, newStore, type Store } from './store.ts';

/** The way from the daemon of a site to the store of a witness. */
export function witnessPort(scene: DaemonScene, { id }: RingMember): WitnessPort {
  const { ring, host: site } = scene;
  const witness = [...ring.hosts.values()].find(({ member }) => member.id === id);
  const store = witness?.store ?? newStore();
  const name = witness?.name ?? '';
  const trust = site.trusts.get(id) ?? { serial: 0, verdict: null };
  site.trusts.set(id, trust);
  const way: Way = { scene, store, name, isUp: () => witness?.downs === 0, servedVersion: 0 };
  return {
    trust,
    store: storeOver(way),
    onAsked: (message) => {
      ring.observe({ kind: 'sent', host: site.name, to: name, message });
      ring.observe({ kind: 'arrived', host: name, from: site.name, message });
    },
    onAnswered: (message) => {
      // An answer that a later write has overtaken would seem to be the latest word of the witness.
      if (way.servedVersion === store.version)
        ring.observe({ kind: 'sent', host: name, to: site.name, message });
      ring.observe({ kind: 'arrived', host: site.name, from: name, message });
    },
  };
}

interface Way {
  readonly scene: DaemonScene;
  readonly store: Store;
  readonly name: string;
  readonly isUp: () => boolean;
  /** The version of the object when the store gave the last answer that has arrived. */
  servedVersion: number;
}

type Answer<T> = Result<T, WitnessTrouble>;

const failure = (code: WitnessTrouble['code']): Answer<never> => err({ code, message: code });

const has = ({ troubles }: Store, wanted: StoreTrouble): boolean =>
  troubles.size > 0 && [...troubles].some(({ trouble }) => trouble === wanted);

/** As in real stores, the ETag is the same for the same content. */
const storeOver = (way: Way): WitnessStore => ({
  read: ({ known, limitMs }, done) =>
    request(way, { limitMs, isWrite: false }, done, ({ text }) => {
      if (text === null || has(way.store, 'missing')) return failure('witness-deleted');
      const shown = has(way.store, 'garbled') ? text.slice(0, -10) : text;
      return ok(shown === known ? null : { text: shown, version: shown, location: LOCATION });
    }),
  write: ({ text, version, limitMs }, done) =>
    request(way, { limitMs, isWrite: true }, done, (store) => {
      if (has(store, 'read-only')) return failure('witness-denied');
      if (has(store, 'missing') || has(store, 'garbled')) return ok(null);
      if (version !== (store.text ?? '')) return ok(null);
      store.text = text;
      store.version += 1;
      return ok(text);
    }),
});

function request<T>(
  way: Way,
  { limitMs, isWrite }: { readonly limitMs: number; readonly isWrite: boolean },
  done: (answer: Answer<T>) => void,
  serve: (store: Store) => Answer<T>,
): void {
  const { scene, store, name } = way;
  const { ring, host: site } = scene;
  const { run } = site;
  let isOver = false;
  const end = (answer: Answer<T>): void => {
    if (isOver) return;
    isOver = true;
    ring.time.cancel(limit);
    done(answer);
  };
  const limit = later(scene, limitMs, () => end(failure('witness-unreachable')));
  const reply = (): void => {
    if (!way.isUp()) return;
    const answer = serve(store);
    const { version } = store;
    if (isWrite && has(store, 'unanswered-writes')) return;
    wait(way, 'slow-answers', () =>
      ring.links.carry(name, site.name, () => {
        if (site.run !== run || site.isSuspended) return;
        later(scene, 0, () => {
          if (!isOver) way.servedVersion = version;
          end(answer);
        });
      }),
    );
  };
  ring.links.carry(site.name, name, () => (isWrite ? wait(way, 'late-writes', reply) : reply()));
}

function wait({ scene, store }: Way, cause: StoreTrouble, call: () => void): void {
  const delays = [...store.troubles].map(({ trouble, lateMs }) => (trouble === cause ? lateMs : 0));
  const lateMs = Math.max(0, ...delays);
  if (lateMs === 0) call();
  else scene.ring.time.after(lateMs, call);
}
