/** Collects the contents of a support bundle: files, answers and log of this member, without secrets. */
import { readFileSync } from 'node:fs';
import { release, type } from 'node:os';
import * as Type from 'typebox';
import type { RingConfig } from '../../../ring/config/model.ts';
import { errnoText } from '../../../host/errno.ts';
import { readConfigBytes, localConfigPath } from '../../../client/here/config-file.ts';
import { readJournal } from '../../../daemon/journal/journal-format.ts';
import type { TarFile } from '../../../host/tar.ts';
import { readXml } from '../../../cluster/xml/read.ts';
import { formatXml } from '../../../cluster/xml/element.ts';
import { askApi } from '../../../client/ask-api.ts';
import { askTool } from '../../terminal/system-tool.ts';
import { version } from '../../../base/version.ts';
import { type Diagnosis, reportedCheck } from '../doctor/diagnosis.ts';
import { takeSecrets, withoutSecrets } from './without-secrets.ts';
import { readHistory } from '../../../daemon/history/read-history.ts';
import { nodeFiles } from '../../../host/node-files.ts';
import { historyLines } from '../history/history-text.ts';
import { localPeer } from '../../../client/find-peer.ts';
import { REQUEST_MS } from '../../../client/dial.ts';
import { statePath } from '../../../host/state-files.ts';

export interface BundleSource {
  readonly configPath: string;
  /** null: the configuration is invalid or unreadable. */
  readonly config: RingConfig | null;
  readonly stateDir: string;
  readonly checks: readonly Diagnosis[];
}

const TOOL_MS = 10_000;
const FILE_CHARACTERS_MAX = 8 << 20;

/** The files of the archive. A file that could not be read contains the reason. */
export async function bundleOf(source: BundleSource): Promise<readonly TarFile[]> {
  const { configPath, config, stateDir, checks } = source;
  const cib = cibText(statePath(stateDir, 'cib.xml'));
  const secrets = [...cib.secrets, ...keyTexts(config)];
  const name = config?.name ?? 'booth';
  const texts: readonly (readonly [string, string])[] = [
    [
      'versions.json',
      json({ geobooth: version, node: process.version, os: type(), release: release() }),
    ],
    ['doctor.json', json(checks.map(reportedCheck))],
    ['booth.conf', fileText(configPath)],
    ['local.conf', fileText(localConfigPath(configPath))],
    ['cib.xml', cib.text],
    ['journal.json', journalText(statePath(stateDir, 'journal'))],
    ['history.txt', await historyText(stateDir)],
    ['cluster-report.json', fileText(statePath(stateDir, 'cluster-report.json'))],
    ...(await Promise.all(
      (['ring', 'reports', 'readiness'] as const).map(
        async (path) => [`${path}.json`, await answerText(stateDir, path)] as const,
      ),
    )),
    ['log.txt', logText(name)],
  ];
  return texts.map(([file, text]) => ({
    name: `geobooth-report/${file}`,
    bytes: new TextEncoder().encode(withoutSecrets(text.slice(-FILE_CHARACTERS_MAX), secrets)),
  }));
}

const json = (value: unknown): string => `${JSON.stringify(value, null, 2)}\n`;

function fileText(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (thrown) {
    return `${path}: ${errnoText(thrown)}\n`;
  }
}

/** Leaves out a CIB that is not valid XML, because its secrets could not be found. */
function cibText(path: string): { readonly text: string; readonly secrets: readonly string[] } {
  const read = readXml(fileText(path), path);
  if (!read.ok) return { text: `${read.error.message}\n`, secrets: [] };
  const { clean, secrets } = takeSecrets(read.value);
  return { text: formatXml(clean), secrets };
}

/** The spellings in which the key could appear in a file: as text, hexadecimal, and base64. */
function keyTexts(config: RingConfig | null): readonly string[] {
  if (config === null || config.authFile === null) return [];
  const bytes = readConfigBytes(config.authFile);
  if (!bytes.ok) return [];
  const key = Buffer.from(bytes.value);
  return [key.toString('latin1').trim(), key.toString('hex'), key.toString('base64')];
}

function journalText(path: string): string {
  try {
    return json(readJournal(readFileSync(path)));
  } catch (thrown) {
    return `${path}: ${errnoText(thrown)}\n`;
  }
}

async function historyText(stateDir: string): Promise<string> {
  const whole = await readHistory(nodeFiles, stateDir);
  if (!whole.ok) return `${whole.error.message}\n`;
  const { records, faults } = whole.value;
  return `${historyLines(records)}${faults.map(({ message }) => `${message}\n`).join('')}`;
}

async function answerText(stateDir: string, path: string): Promise<string> {
  const peer = localPeer(stateDir);
  const question = { method: 'GET', path: `/${path}`, timeoutMs: REQUEST_MS } as const;
  const answer = await askApi(peer, { ...question, answer: Type.Unknown() });
  return answer.ok ? json(answer.value) : json(answer.error);
}

/** The log of the units from the README. */
function logText(name: string): string {
  const units = ['geobooth-host', `booth@${name}`, 'booth-arbitrator'].flatMap((unit) => [
    '--unit',
    unit,
  ]);
  const args = ['--no-pager', '--lines', '20000', '--output', 'short-iso', ...units];
  const { code, stdout, said } = askTool('journalctl', args, { timeoutMs: TOOL_MS });
  return code === 0 ? stdout : `journalctl: ${said}\n`;
}
