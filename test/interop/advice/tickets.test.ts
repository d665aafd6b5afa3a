/** The advice for tickets that no site can take, or that two sites hold. */
import { readFileSync, writeFileSync } from 'node:fs';
import {
  encodeEntries,
  encodeHeader,
  readJournal,
} from '../../../core/daemon/journal/journal-format.ts';
import { PATIENCE, untilReported, untilSaid } from '../../lab/until.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { addresses, arbitrator } from '../chapter/hosts.ts';
import { declareTable, type Situation, untilLeaseEnds } from './advice-table.ts';
import { serviceLab, STATE } from './service-lab.ts';

const ALONE = 'geo grant db --force --without-quorum';

/** Only a bug freezes a ticket, so this writes the record that such a bug leaves in the journal. */
async function freezeTicket({ hosts, say }: Situation, host: string): Promise<void> {
  await say(host, 'geo booth stop');
  const path = hosts.host(host).pathOf(`${STATE}/journal`);
  const { header, entries } = readJournal(readFileSync(path));
  const frozen = { sinceEpochMs: Date.now(), why: 'internal check failed' };
  const changed = entries.map((entry) => (entry.kind === 'ticket' ? { ...entry, frozen } : entry));
  writeFileSync(path, Buffer.concat([encodeHeader(header), encodeEntries(1, changed)]));
  await say(host, 'geo booth start');
}

async function runOnBothSides({ hosts, say, standby, serving }: Situation): Promise<void> {
  const repair = await hosts.network.cutOff(standby);
  await untilReported(hosts, standby, ({ absent }) => absent.length === 2);
  await say(standby, ALONE);
  await waitUntil('the second service', () => serving().length === 2, PATIENCE);
  await repair();
}

/** The standby wins the ticket while the holder is cut off, and hears of the failed stop while it still waits. */
async function failOverWithFailedStop({ hosts, say, holder, standby }: Situation): Promise<void> {
  await say(holder, 'geo resource update svc op stop timeout=60s --wait && echo stop >/run/fail');
  await untilReported(hosts, standby, /slow-stops:/);
  const repair = await hosts.network.cutOff(holder);
  await untilReported(hosts, standby, ({ tickets }) => tickets[0].holder === addresses[standby]);
  await repair();
}

declareTable(['nft'], 'the advice for automatic tickets', serviceLab(), {
  'a ticket is frozen': (ring) => ({
    problem: 'ticket-frozen',
    runs: 'geo booth ticket unfreeze',
    provoke: () => freezeTicket(ring, ring.standby),
  }),
  'only one site is left': ({ hosts, holder, standby }) => ({
    problem: 'no-quorum',
    runs: 'geo grant',
    says: /alone/,
    at: standby,
    left: [standby],
    provoke: () => Promise.all([holder, arbitrator].map(hosts.cutPower)),
    restore: () => Promise.all([holder, arbitrator].map(hosts.restorePower)),
  }),
  'the first lines of the last site': ({ hosts, holder, standby }) => ({
    problem: 'last-site',
    runs: 'geo grant',
    source: 'first lines',
    says: /switched off/,
    at: standby,
    left: [standby],
    // The network of a host outlives its processes for a while, and would refuse connections.
    provoke: () =>
      Promise.all(
        [holder, arbitrator].map((host) =>
          hosts.network.cutOff(host).then(() => hosts.cutPower(host)),
        ),
      ),
    changesRing: true,
  }),
  'the data of the site without a quorum is to be kept': (ring) => ({
    problem: 'rival-site',
    runs: `geo revoke db ${ring.holder}`,
    overlaps: true,
    provoke: () => runOnBothSides(ring),
    endsAt: ring.standby,
  }),
  'the data of the site with the quorum is to be kept': (ring) => ({
    problem: 'rival-site',
    runs: `geo revoke db ${ring.standby}`,
    overlaps: true,
    provoke: () => runOnBothSides(ring),
    endsAt: ring.holder,
  }),
  'a holder in maintenance mode is lost': (ring) => {
    const { say, hosts, holder, standby } = ring;
    return {
      problem: 'failover-paused',
      runs: 'geo grant',
      left: [standby, arbitrator],
      provoke: async () => {
        await say(holder, 'geo property set maintenance-mode=true --wait');
        await untilReported(hosts, arbitrator, /failover-paused:/);
        await hosts.cutPower(holder);
        await untilLeaseEnds(ring, standby);
      },
      says: /only if .* is lost/,
      restore: async () => {
        await hosts.restorePower(holder);
        await untilSaid(hosts, holder, 'geo property set maintenance-mode=false');
      },
    };
  },
  'the new holder waits for a site that has failed to stop': (ring) => ({
    problem: 'start-wait',
    runs: 'geo grant',
    source: 'first lines',
    says: /has failed to stop the service; only if nothing runs there/,
    at: ring.standby,
    left: [ring.standby, arbitrator],
    provoke: () => failOverWithFailedStop(ring),
    first: [/only if nothing runs there/, () => ring.hosts.cutPower(ring.holder)],
    endsAt: ring.standby,
    changesRing: true,
  }),
  'the last site has made the ticket manual': ({ hosts, say, holder, standby }) => ({
    problem: 'without-quorum',
    runs: 'geo revoke',
    says: /manual/,
    provoke: async () => {
      await Promise.all([holder, arbitrator].map(hosts.cutPower));
      await say(standby, 'geo booth stop && geo booth ticket update db mode=manual');
      // The daemon refuses the new mode while the lease of the holder may last.
      await untilSaid(hosts, standby, 'geo booth start');
      await say(standby, 'geo grant db --force');
      await Promise.all([holder, arbitrator].map(hosts.restorePower));
    },
    endsAt: standby,
  }),
  'the holder is lost, and the arbitrator has lost its journal': ({
    say,
    hosts,
    holder,
    standby,
  }) => ({
    problem: 'revoke-unknown',
    runs: 'geo grant',
    adds: '--force',
    at: standby,
    left: [standby, arbitrator],
    provoke: async () => {
      await say(arbitrator, `geo booth stop && rm ${STATE}/journal`);
      await hosts.cutPower(holder);
      await say(arbitrator, 'geo booth start');
    },
    restore: () => hosts.restorePower(holder),
  }),
});

declareTable(['nft'], 'the advice for manual tickets', serviceLab('mode=manual'), {
  'the holder is lost': ({ hosts, holder, standby, follow }) => ({
    problem: 'holder-lost',
    runs: 'geo grant',
    source: 'first lines',
    says: /no site takes a manual ticket/,
    at: standby,
    left: [standby, arbitrator],
    overlaps: true,
    provoke: () => hosts.cutPower(holder),
    restore: async () => {
      await hosts.restorePower(holder);
      await follow(holder, {
        problem: 'held-twice',
        runs: 'geo revoke',
        source: 'first lines',
        says: /HELD TWICE/,
      });
    },
    endsAt: standby,
  }),
  'the ticket is to become automatic': (ring) => ({
    problem: 'guarantee',
    runs: 'geo revoke',
    source: 'doctor',
    says: /manual-ticket/,
    fill: { TICKET: 'db' },
    described: ring.holder,
    endsAt: ring.holder,
    changesRing: true,
  }),
});
