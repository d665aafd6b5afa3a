/** Finds requests to the store of a witness or to a webhook that are not encrypted, or whose peer is not verified. */
import { readFileSync } from 'node:fs';
import { isLoopback, parseAddress } from '../../../base/address.ts';
import { bad, type Diagnosis } from '../../../base/diagnosis.ts';
import type { Here } from '../../../client/here/here.ts';
import { readWitnessSettings, witnessFilePath } from '../../../client/witness/settings-file.ts';
import type { WitnessSettings } from '../../../client/witness/settings.ts';
import { httpsProxyIn } from '../../../host/https-proxy.ts';
import type { RingConfig } from '../../../ring/config/model.ts';
import { isWitness } from '../../../ring/config/witness-address.ts';

export interface Outgoing {
  readonly witnesses: readonly Pick<WitnessSettings, 'url' | 'proxy'>[];
  readonly webhook: string | null;
  /** That of the daemon. */
  readonly environment: NodeJS.ProcessEnv;
}

export async function outgoingChecks(
  here: Here,
  { members, path }: RingConfig,
): Promise<readonly Diagnosis[]> {
  const witnesses = members
    .filter(isWitness)
    .map(({ address }) => readWitnessSettings(witnessFilePath(path), address.text))
    .flatMap((settings) => (settings.ok ? [settings.value] : []));
  const environment = environmentOf(await here.daemonPid());
  return outgoingFindings({ witnesses, webhook: here.local.webhook ?? null, environment });
}

/** Empty if the daemon does not run, or if this user may not read its environment. */
function environmentOf(pid: number | null): NodeJS.ProcessEnv {
  try {
    const text = pid === null ? '' : readFileSync(`/proc/${String(pid)}/environ`, 'utf8');
    const entries = [...text.matchAll(/([^=\0]+)=([^\0]*)/g)];
    return Object.fromEntries(entries.map(([, name = '', value]) => [name, value]));
  } catch {
    return {};
  }
}

/** No message has the path of the webhook or the password of a proxy, which are secrets. */
export function outgoingFindings({ witnesses, webhook, environment }: Outgoing): Diagnosis[] {
  const usesTls = [webhook, ...witnesses.map(({ url }) => url)].some(isHttps);
  return [
    ...witnesses.flatMap(witnessFindings),
    ...(webhook === null ? [] : webhookFindings(webhook, httpsProxyIn(environment))),
    ...(usesTls && environment['NODE_TLS_REJECT_UNAUTHORIZED'] === '0' ? [unverified] : []),
  ];
}

const unverified = bad(
  'certificates-unverified',
  'warning',
  'the daemon accepts any certificate from a witness or a webhook, because its environment has NODE_TLS_REJECT_UNAUTHORIZED=0',
  'name the private authority with ca_bundle or webhook-ca, remove the variable, and restart the daemon',
);

function witnessFindings({ url, proxy }: Outgoing['witnesses'][number]): Diagnosis[] {
  const isProxyRemote = proxy !== null && !isOnThisHost(proxy);
  const isPlain = !isHttps(url) && (!isOnThisHost(url) || isProxyRemote);
  const plain = bad(
    'witness-unencrypted',
    'warning',
    `${url} is reached without TLS, so anyone on the path can forge its votes, and read a SAS token or session token`,
    'geo booth witness add HTTPS-URL --credentials FILE --replace witness',
  );
  return [...(isPlain ? [plain] : []), ...proxyFindings(proxy ?? '', 'the proxy of the witness')];
}

function webhookFindings(webhook: string, proxy: string): Diagnosis[] {
  if (isHttps(webhook)) return proxyFindings(proxy, "the daemon's HTTPS_PROXY");
  if (isOnThisHost(webhook)) return [];
  const message = `the webhook at ${new URL(webhook).host} is reached without TLS, so anyone on the path can read its address and the events`;
  return [
    bad(
      'webhook-unencrypted',
      'warning',
      message,
      'give webhook an https address in NAME.local.conf',
    ),
  ];
}

function proxyFindings(proxy: string, name: string): Diagnosis[] {
  if (!URL.canParse(proxy) || isHttps(proxy) || isOnThisHost(proxy)) return [];
  const { host, password } = new URL(proxy);
  if (password === '') return [];
  const message = `${name}, ${host}, has a password that TLS does not protect`;
  const remedy = 'give the proxy an https address, or let it admit this host without a password';
  return [bad('proxy-unencrypted', 'warning', message, remedy)];
}

const isHttps = (url: string | null): boolean => /^https:/i.test(url ?? '');

function isOnThisHost(url: string): boolean {
  const { hostname } = new URL(url);
  const address = parseAddress(hostname.replace(/^\[(.*)\]$/, '$1'));
  return address === null ? hostname === 'localhost' : isLoopback(address);
}
