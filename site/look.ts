/** The program geobooth-look: reads names of tickets as JSON, and prints the Pacemaker cluster's report on each. */
import { text } from 'node:stream/consumers';
import { clusterReports } from './io/cluster-report.ts';
import { readPacemakerSnapshot } from './io/pacemaker/snapshot.ts';
import type { Reports } from './io/pacemaker/reports.ts';

/** Less than the 4.5 s after which the daemon kills this program: a running cibadmin would be left behind. */
const ANSWER_MS = 3500;

void text(process.stdin).then(async (asked) => {
  const tickets = JSON.parse(asked) as readonly string[];
  const look = clusterReports(() => readPacemakerSnapshot(undefined, ANSWER_MS));
  const reports: Reports = [...(await look(tickets))];
  process.stdout.write(JSON.stringify(reports));
});
