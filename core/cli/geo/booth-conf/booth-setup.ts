/** Runs `geo booth setup`, which creates a booth.conf and a key. */
import { problem, type Problem, err, ok, type Result } from '../../../base/problem.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { setUpRing } from '../../../operations/config/setup-ring.ts';
import { lookUpNames } from '../../../client/here/host-names.ts';
import { newRing, ringText } from '../../../ring/config/edit/new-ring.ts';
import type { NewTicket } from '../../../ring/config/edit/ticket.ts';
import { boothPlace } from '../../terminal/booth-place.ts';
import { type Call, misused, misusedBecause } from '../../terminal/command.ts';
import { readPairs, splitAt, wordsBehind } from '../../terminal/options.ts';
import { contextOf } from '../../terminal/run-change.ts';
import { hereOf } from '../../terminal/run-program.ts';
import { ringWords, showDiff, tell, type Terminal, tellErrors } from '../../terminal/terminal.ts';
import { configDiff } from './edit-config.ts';

export async function boothSetup(call: Call, terminal: Terminal): Promise<ExitCode> {
  const keywords = ['sites', 'arbitrators', 'tickets'];
  const sections = splitAt(call.words, keywords);
  const twice = keywords.find(
    (keyword) => sections.parts.filter((part) => part.keyword === keyword).length > 1,
  );
  const sites = wordsBehind(sections, 'sites') ?? [];
  if (twice !== undefined) return misusedBecause(call, terminal, `"${twice}" is given twice`);
  if (sections.head.length > 0 || sites.length === 0) {
    return misusedBecause(call, terminal, 'missing sites: write "sites", then their addresses');
  }
  const tickets = ticketsIn(wordsBehind(sections, 'tickets') ?? []);
  if (!tickets.ok) return misused(call, terminal, tickets.error);
  const place = boothPlace(call);
  const arbitrators = wordsBehind(sections, 'arbitrators') ?? [];
  const members = { sites, arbitrators, tickets: tickets.value };
  if (!place.ok) {
    // Like pcs, it reports all mistakes at once.
    const ring = { ...members, authFile: 'booth.key', path: 'booth.conf' };
    const edit = newRing(ring, await lookUpNames(ringText(ring)), call.flags.has('--force'));
    return tellErrors(terminal, [place.error, ...(edit.ok ? edit.value.warnings : edit.error)]);
  }
  const { configPath, keyPath, isDetached } = place.value;
  const [isForced, isDryRun] = [call.flags.has('--force'), call.flags.has('--dry-run')];
  const { problems, bytes } = await setUpRing(
    contextOf(call, terminal),
    isDetached ? { ...members, detached: place.value } : members,
    { isForced, isDryRun },
  );
  tellErrors(terminal, problems);
  if (bytes === null) return exitCode.failure;
  if (isDryRun) {
    tell(terminal, 'info', `a new key would be written to ${keyPath}`);
    showDiff(terminal, configDiff(configPath, new Uint8Array(), bytes));
  } else if (!isDetached) await tellNext(call, terminal);
  return exitCode.success;
}

/** Options follow the name of their ticket. */
function ticketsIn(words: readonly string[]): Result<readonly NewTicket[], readonly Problem[]> {
  const [first = ''] = words;
  if (first.includes('=')) return err([problem('usage', `name a ticket before "${first}"`)]);
  const starts = words.flatMap((word, index) => (word.includes('=') ? [] : [index]));
  const read = starts.map((start, index) => readPairs(words.slice(start + 1, starts[index + 1])));
  const wrong = read.flatMap((one) => (one.ok ? [] : one.error));
  if (wrong.length > 0) return err(wrong);
  const options = read.flatMap((one) => (one.ok ? [one.value] : []));
  return ok(options.map((one, index) => ({ name: words[starts[index] ?? 0] ?? '', options: one })));
}

/** Prints the commands that invite all other members. */
async function tellNext({ flags }: Call, terminal: Terminal): Promise<void> {
  // Reads the new files.
  const ring = await hereOf(flags).here.ring();
  const members = ring.ok ? ring.value.config.members : [];
  const own = ring.ok && ring.value.nearest.ok ? ring.value.nearest.value : members[0];
  for (const role of ['site', 'arbitrator']) {
    const others = members
      .filter((member) => member !== own && member.role === role)
      .map(({ address }) => address.text);
    const line = `sudo geo invite${ringWords(flags)}${role === 'site' ? '' : ' --vote-only'} ${others.join(' ')}`;
    if (others.length > 0) tell(terminal, 'info', `next, on this host: ${line}`);
  }
}
