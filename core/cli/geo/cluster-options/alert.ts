/** `geo alert …`: configures programs that the cluster runs on events, in the syntax of pcs. */
import {
  addRecipient,
  alertsOf,
  createAlert,
  deleteAlerts,
  deleteRecipients,
  recipientsOf,
  updateAlert,
  updateRecipient,
  type AlertSettings,
} from '../../../cluster/cib/edit/alert.ts';
import { idOf } from '../../../cluster/cib/edit/document.ts';
import { pairsIn } from '../../../cluster/cib/edit/name-values.ts';
import { problem, type Problem, err, ok, type Result } from '../../../base/problem.ts';
import { attribute, type XmlElement } from '../../../cluster/xml/element.ts';
import { readPairs, splitAt, wordsBehind } from '../../terminal/options.ts';
import { type Call, misused, misusedBecause } from '../../terminal/command.ts';
import { changeCib } from '../cib-access/change-cib.ts';
import type { ExitCode } from '../../../client/exit-code.ts';
import { showCib } from '../cib-access/show-cib.ts';
import type { Terminal } from '../../terminal/terminal.ts';

export async function alertCreate(call: Call, terminal: Terminal): Promise<ExitCode> {
  const read = readAlertWords(call.words, ['path', 'id', 'description']);
  if (!read.ok) return misused(call, terminal, read.error);
  const { named, settings } = read.value;
  const path = named.get('path') ?? '';
  if (path === '') return misusedBecause(call, terminal, 'missing program: path=FILE');
  const wanted = { ...settings, path, id: named.get('id') ?? null };
  return changeCib(call, terminal, (root) => createAlert(root, wanted));
}

export async function alertUpdate(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [id, ...rest] = call.words;
  const read = readAlertWords(rest, ['path', 'description']);
  if (id === undefined) return misusedBecause(call, terminal, 'missing alert');
  if (!read.ok) return misused(call, terminal, read.error);
  const change = { ...read.value.settings, path: read.value.named.get('path') ?? null };
  return changeCib(call, terminal, (root) => updateAlert(root, id, change));
}

export const alertDelete = async (call: Call, terminal: Terminal): Promise<ExitCode> =>
  call.words.length === 0
    ? misusedBecause(call, terminal, 'missing alert')
    : changeCib(call, terminal, (root) => deleteAlerts(root, call.words));

export async function recipientAdd(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [alert, ...rest] = call.words;
  const read = readAlertWords(rest, ['value', 'id', 'description']);
  if (alert === undefined) return misusedBecause(call, terminal, 'missing alert');
  if (!read.ok) return misused(call, terminal, read.error);
  const { named, settings } = read.value;
  const value = named.get('value') ?? '';
  if (value === '') return misusedBecause(call, terminal, 'missing recipient: value=RECIPIENT');
  const wanted = { ...settings, alert, value, id: named.get('id') ?? null };
  return changeCib(call, terminal, (root) => addRecipient(root, wanted, call.flags.has('--force')));
}

export async function recipientUpdate(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [id, ...rest] = call.words;
  const read = readAlertWords(rest, ['value', 'description']);
  if (id === undefined) return misusedBecause(call, terminal, 'missing recipient');
  if (!read.ok) return misused(call, terminal, read.error);
  const { named, settings } = read.value;
  const isForced = call.flags.has('--force');
  const change = { ...settings, value: named.get('value') ?? null, isForced };
  return changeCib(call, terminal, (root) => updateRecipient(root, id, change));
}

export const recipientDelete = async (call: Call, terminal: Terminal): Promise<ExitCode> =>
  call.words.length === 0
    ? misusedBecause(call, terminal, 'missing recipient')
    : changeCib(call, terminal, (root) => deleteRecipients(root, call.words));

interface AlertWords {
  readonly named: ReadonlyMap<string, string>;
  readonly settings: AlertSettings;
}

/** Reads `path=… description=… options a=b meta c=d`; returns all errors at once. */
function readAlertWords(
  words: readonly string[],
  known: readonly string[],
): Result<AlertWords, readonly Problem[]> {
  const sections = splitAt(words, ['options', 'meta']);
  const named = readPairs(sections.head);
  const options = readPairs(wordsBehind(sections, 'options') ?? []);
  const meta = readPairs(wordsBehind(sections, 'meta') ?? []);
  const problems = [named, options, meta].flatMap((read) => (read.ok ? [] : read.error));
  const unknown = [...(named.ok ? named.value.keys() : [])].filter((name) => !known.includes(name));
  problems.push(
    ...unknown.map((name) =>
      problem(
        'usage',
        `unknown option "${name}"; expected ${known.join(', ')}; options of the program follow "options", meta attributes follow "meta"`,
      ),
    ),
  );
  if (!named.ok || !options.ok || !meta.ok || problems.length > 0) return err(problems);
  const description = named.value.get('description') ?? null;
  const settings = { description, options: options.value, meta: meta.value };
  return ok({ named: named.value, settings });
}

export const alertConfig = (call: Call, terminal: Terminal): Promise<ExitCode> =>
  showCib(call, terminal, {
    text: ({ root }) => alertText(alertsOf(root)),
    json: ({ root }) => ({
      alerts: alertsOf(root).map((alert) => ({
        ...shownSettings(alert),
        path: attribute(alert, 'path'),
        recipients: recipientsOf(alert).map((one) => ({
          ...shownSettings(one),
          value: attribute(one, 'value'),
        })),
      })),
    }),
  });

/** Alerts in the format of pcs. */
function alertText(alerts: readonly XmlElement[]): string {
  if (alerts.length === 0) return 'Alerts:\n No alerts defined\n';
  const lines = alerts.flatMap((alert) => [
    ` Alert: ${idOf(alert)} (path=${attribute(alert, 'path') ?? ''})`,
    ...settingLines(alert, '  '),
    ...(recipientsOf(alert).length === 0 ? [] : ['  Recipients:']),
    ...recipientsOf(alert).flatMap((one) => [
      `   Recipient: ${idOf(one)} (value=${attribute(one, 'value') ?? ''})`,
      ...settingLines(one, '    '),
    ]),
  ]);
  return ['Alerts:', ...lines].map((line) => `${line}\n`).join('');
}

function settingLines(of: XmlElement, indent: string): readonly string[] {
  const description = attribute(of, 'description');
  const line = (title: string, kind: 'instance_attributes' | 'meta_attributes'): string[] => {
    const pairs = [...pairsIn(of, kind)].map(([name, value]) => `${name}=${value}`).toSorted();
    return pairs.length === 0 ? [] : [`${indent}${title}: ${pairs.join(' ')}`];
  };
  return [
    ...(description === null ? [] : [`${indent}Description: ${description}`]),
    ...line('Options', 'instance_attributes'),
    ...line('Meta options', 'meta_attributes'),
  ];
}

const shownSettings = (of: XmlElement) => ({
  id: idOf(of),
  description: attribute(of, 'description'),
  options: Object.fromEntries(pairsIn(of, 'instance_attributes')),
  meta: Object.fromEntries(pairsIn(of, 'meta_attributes')),
});
