/** Applies the global keys of booth.conf. */
import { configNameOf, nameFault } from './config-name.ts';
import { excerpt } from './excerpt.ts';
import { keywords, PORT_BY_DEFAULT, type GlobalKey } from './keywords-and-defaults.ts';
import type { MemberCollector } from './members.ts';
import { isInt32, readLeadingDigits } from './number.ts';
import type { Place, Report } from './collect-problems.ts';
import type { Statement } from './line-syntax.ts';

/** The global values while the file is read. */
export interface Globals {
  /** null: derived from the path of the file. */
  name: string | null;
  port: number;
  authFile: string | null;
  maxTimeSkewSecs: number;
  debugLevel: number;
  transportLine: number | null;
  /** The last `port` line that has no member after it yet, and the port before that line. */
  unusedPort: { readonly place: Place; readonly before: number } | null;
  hasMembers: boolean;
}

/** The defaults. */
export const newGlobals = (): Globals => ({
  name: null,
  port: PORT_BY_DEFAULT,
  authFile: null,
  maxTimeSkewSecs: keywords.maxtimeskew.value.byDefault,
  debugLevel: keywords.debug.value.byDefault,
  transportLine: null,
  unusedPort: null,
  hasMembers: false,
});

export interface GlobalContext {
  readonly globals: Globals;
  readonly members: MemberCollector;
  readonly report: Report;
}

type Setter = (context: GlobalContext, statement: Statement) => void;

/** Applies each global key but `ticket`, which starts a stanza and is handled in stanza.ts. */
export const setGlobal: { readonly [Key in Exclude<GlobalKey, 'ticket'>]: Setter } = {
  transport: setTransport,
  port: setPort,
  name: setName,
  authfile: ({ globals }, { value }) => {
    globals.authFile = value === '' ? null : value;
  },
  'enable-authfile': setEnableAuthFile,
  maxtimeskew: (context, statement) => {
    const secs = readNumber(context, statement);
    if (secs === null) return;
    if (secs < keywords.maxtimeskew.value.min) {
      const message = `maxtimeskew must be at least 1 second, found ${excerpt(statement.value)}: every client would be refused`;
      context.report.error('config-maxtimeskew-range', message, statement.valueAt);
    } else context.globals.maxTimeSkewSecs = secs;
  },
  debug: (context, statement) => {
    context.globals.debugLevel = readNumber(context, statement) ?? context.globals.debugLevel;
  },
  site: (context, statement) => {
    addMember('site', context, statement);
  },
  arbitrator: (context, statement) => {
    addMember('arbitrator', context, statement);
  },
  location: ({ members }, statement) => members.label(statement),
  'site-user': warnUnused,
  'site-group': warnUnused,
  // Only the arbitrator's own host reads these, so they are not part of what the members compare.
  'arbitrator-user': () => undefined,
  'arbitrator-group': () => undefined,
};

/** Reports problems that only the end of the file reveals, and returns the configuration name. */
export function closeGlobals({ globals, report }: GlobalContext, path: string): string {
  const unused = globals.unusedPort;
  if (unused !== null && globals.hasMembers && unused.before !== globals.port) {
    const message = `port ${String(globals.port)} applies to no member: move the line above the first site`;
    report.warn('config-port-after-members', message, unused.place);
  }
  if (globals.name !== null) return globals.name;
  const name = configNameOf(path);
  const fault = nameFault(name, 'derived');
  if (fault !== null) report.error('config-name-invalid', fault, {});
  return name;
}

function setTransport({ globals, report }: GlobalContext, { value, keyAt, valueAt }: Statement) {
  if (globals.transportLine !== null) {
    const message = `transport is already set on line ${String(globals.transportLine)}: remove one of the two lines`;
    report.error('config-transport-repeated', message, keyAt);
    return;
  }
  globals.transportLine = keyAt.line ?? 0;
  if (value.toUpperCase() === 'UDP') return;
  const reason =
    value.toUpperCase() === 'SCTP'
      ? 'transport SCTP is not supported: write transport = UDP'
      : `transport must be UDP, found ${excerpt(value)}`;
  report.error('config-transport-unknown', reason, valueAt);
}

/**
 * Differs from booth: `enable-authfile`, a key of builds that distributions have patched, is accepted, so that
 * a ring with such members can share one file. Authentication is always on here; booth refuses the line.
 */
function setEnableAuthFile({ report }: GlobalContext, { value, keyAt, valueAt }: Statement): void {
  if (keywords['enable-authfile'].value.words.some((word) => word === value)) {
    const message =
      'enable-authfile has no effect: geobooth always uses authfile; only patched builds of booth know this line, others refuse the file';
    report.warn('config-key-no-effect', message, keyAt);
    return;
  }
  const message = `enable-authfile is ${excerpt(value)}, but geobooth always uses authfile: write yes, or remove authfile`;
  report.error('config-authfile-disabled', message, valueAt);
}

function setPort(context: GlobalContext, statement: Statement): void {
  const number = readNumber(context, statement);
  if (number === null) return;
  const { globals, report } = context;
  const port = number & 0xffff;
  if (port === 0) {
    const message = `port must be a number from 1 to 65535, found ${excerpt(statement.value)}`;
    report.error('config-port-zero', message, statement.valueAt);
    return;
  }
  if (port !== number) {
    const message = `port ${excerpt(statement.value)} is read as ${String(port)}: write a number from 1 to 65535`;
    report.warn('config-number-lenient', message, statement.valueAt);
  }
  globals.unusedPort = { place: statement.keyAt, before: globals.port };
  globals.port = port;
}

function setName({ globals, report }: GlobalContext, { value, valueAt }: Statement): void {
  const fault = value === '' ? null : nameFault(value, 'given');
  if (fault === null) globals.name = value === '' ? null : value;
  else report.error('config-name-invalid', fault, valueAt);
}

function addMember(
  role: 'site' | 'arbitrator',
  { globals, members }: GlobalContext,
  statement: Statement,
): void {
  globals.hasMembers = true;
  globals.unusedPort = null;
  members.add(role, statement, globals.port);
}

function warnUnused({ report }: GlobalContext, { key, keyAt }: Statement): void {
  const message = `${key} has no effect: a site needs root, because it runs resources and handlers`;
  report.warn('config-key-no-effect', message, keyAt);
}

/** Reads a number as leniently as booth; null after an error. */
function readNumber({ report }: GlobalContext, statement: Statement): number | null {
  const { key, value, valueAt } = statement;
  const { value: number, isWhole } = readLeadingDigits(value);
  if (!isInt32(number)) {
    const message = `${key}: the number does not fit into 32 bits, found ${excerpt(value)}`;
    report.error('config-number-range', message, valueAt);
    return null;
  }
  if (!isWhole && number !== 0) {
    const message = `${key} ${excerpt(value)} is read as ${String(number)}: write only the number`;
    report.warn('config-number-lenient', message, valueAt);
  } else if (!isWhole && key === 'debug') {
    const message = `debug ${excerpt(value)} is read as 0: write a number`;
    report.warn('config-number-lenient', message, valueAt);
  }
  return number;
}
