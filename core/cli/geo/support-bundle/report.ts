/** Runs `geo report`, which writes a support bundle of this member. */
import { hostname } from 'node:os';
import { gzipSync } from 'node:zlib';
import { problem } from '../../../base/problem.ts';
import { writeFileAtomic } from '../../../host/atomic-file.ts';
import { errnoText } from '../../../host/errno.ts';
import { tarOf } from '../../../host/tar.ts';
import { printJson, tell, type Terminal, tellErrors } from '../../terminal/terminal.ts';
import { bundleOf } from './support-bundle.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { examine } from '../doctor/doctor.ts';
import { kindsOf, type Call, misusedBecause } from '../../terminal/command.ts';

/** Writes the archive and prints its path; the default name has host and time. */
export async function supportReport(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [file = null, surplus] = call.words;
  if (surplus !== undefined) return misusedBecause(call, terminal, 'name at most one file');
  const { files, omitted } = await bundleOf(call.here, await examine(call), await kindsOf(call));
  const now = new Date();
  const path =
    file ?? `geobooth-report-${hostname()}-${now.toISOString().replace(/[:.]/g, '')}.tar.gz`;
  try {
    const packed = gzipSync(tarOf(files, now.getTime() / 1000));
    await writeFileAtomic(path, packed, 0o600);
  } catch (thrown) {
    return tellErrors(terminal, [problem('report-write', `${path}: ${errnoText(thrown)}`)]);
  }
  if (call.format === 'json') {
    printJson(terminal, { path, files: files.map(({ name }) => name), omitted });
    return exitCode.success;
  }
  terminal.out(`${path}\n`);
  for (const { name, reason } of omitted)
    tell(terminal, 'info', `missing or incomplete: ${name} (${reason})`);
  tell(
    terminal,
    'info',
    'keys, tokens and passwords are removed; check the contents before you send the file',
  );
  return exitCode.success;
}
