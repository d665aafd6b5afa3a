/** Reads access keys as AWS hands them out: the CSV file of its console, and the JSON of its command line. */
import { parseJsonObject } from '../../base/json.ts';

/** null: the text has neither format. Missing keys are left to the check of the settings, which names them. */
export function exportedKeys(text: string): Readonly<Record<string, string>> | null {
  const fields = text.trimStart().startsWith('{') ? jsonFields(text) : csvFields(text);
  if (fields === null) return null;
  return Object.fromEntries(
    fields.flatMap(([name, value]) => {
      const key = KEYS.get(name.toLowerCase().replaceAll(' ', ''));
      return key === undefined || typeof value !== 'string' ? [] : [[key, value]];
    }),
  );
}

const KEYS: ReadonlyMap<string, string> = new Map([
  ['accesskeyid', 'aws_access_key_id'],
  ['secretaccesskey', 'aws_secret_access_key'],
  ['sessiontoken', 'aws_session_token'],
]);

type Fields = readonly (readonly [string, unknown])[];

/** `iam create-access-key` and `sts` wrap the keys in another object, and `configure export-credentials` does not. */
function jsonFields(text: string): Fields | null {
  const document = parseJsonObject(text);
  const keys = document['AccessKey'] ?? document['Credentials'] ?? document;
  const fields = typeof keys === 'object' ? Object.entries(keys) : [];
  return fields.length === 0 ? null : fields;
}

/** A spreadsheet may have saved the file with semicolons, tabs, quotes or empty rows. With several users, it is unknown which is meant. */
function csvFields(text: string): Fields | null {
  const [names = [], values = [], second] = text
    .trim()
    .split(/[\r\n]+/)
    .filter((line) => /\w/.test(line))
    .map((line) =>
      [...line.matchAll(/(?:^|[,;\t])(?:"((?:[^"]|"")*)"|([^,;\t]*))/g)].map(([, quoted, plain]) =>
        (quoted ?? plain ?? '').trim(),
      ),
    );
  return second === undefined && names.some((name) => /^access key id$/i.test(name))
    ? names.map((name, index) => [name, values[index]])
    : null;
}
