/** Runs `geo booth config [NODE]`, which prints a configuration as text or JSON. */
import { fileText } from '../../../base/file-text.ts';
import { hasErrors } from '../../../base/problem.ts';
import type { RingConfig } from '../../../ring/config/model.ts';
import { printAnswerText, printJson, type Terminal, tellErrors } from '../../terminal/terminal.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { type Call, misusedBecause } from '../../terminal/command.ts';

/** As text, prints the file without parsing it, so that an invalid file can be seen too. */
export async function boothConfig(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [node, surplus] = call.words;
  if (surplus !== undefined) return misusedBecause(call, terminal, 'name at most one host');
  if (node !== undefined) {
    const { remoteConfig } = await import('./pull-and-sync.ts');
    return remoteConfig(node, call, terminal);
  }
  if (call.format === 'json') {
    const { config, problems } = await call.here.usableFile();
    if (config === null || hasErrors(problems)) return tellErrors(terminal, problems);
    printJson(terminal, configDocument(config));
    return exitCode.success;
  }
  const { bytes } = call.here;
  if (!bytes.ok) return tellErrors(terminal, [bytes.error]);
  const text = fileText(bytes.value);
  printAnswerText(terminal, `${text.trimEnd()}\n`);
  return exitCode.success;
}

/** The configuration for JSON, with addresses as text. */
const configDocument = (config: RingConfig) => ({
  ...config,
  members: config.members.map((member) => ({ ...member, address: member.address.text })),
});
