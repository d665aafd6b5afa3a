// Answers to requests of geo, depending on the state of the cluster and its disk.
import { expect, test } from 'vitest';
import { problem, err, ok } from '../../../../core/base/problem.ts';
import { adoptConfiguration } from '../../../../core/cluster/cib/adopt.ts';
import { emptyReport } from '../../../../core/cluster/cib/cluster-report.ts';
import { emptyCib } from '../../../../core/cluster/cib/empty.ts';
import { type XmlElement, formatXml } from '../../../../core/cluster/xml/element.ts';
import { type Changeable, answerRequest } from '../../../../site/io/cib/cib-changes.ts';

const nowEpochMs = 1_795_178_304_693;
const before = emptyCib({ id: '1', name: 'alpha' }, nowEpochMs);
const document = formatXml(before).replace('value="false"', 'value="true"');
const request = { kind: 'configure', base: '0.1', document } as const;

function cluster(over: Partial<Changeable> = {}): Changeable & { readonly cleaned: string[] } {
  let root: XmlElement = before;
  const cleaned: string[] = [];
  return {
    cleaned,
    document: () => root,
    documentNow: () => root,
    documentInForce: () => root,
    holdingBack: () => [],
    nextConfiguration: () => Promise.resolve(),
    report: () => emptyReport,
    resources: () => new Set(['web']),
    ticketUse: () => 'free',
    nowEpochMs: () => nowEpochMs,
    pending: () => [],
    give: (input) => {
      if (input.kind === 'cleanup') cleaned.push(input.resource);
      if (input.kind !== 'configuration') return;
      const adoption = adoptConfiguration(root, input.foreign, nowEpochMs);
      if (adoption.kind === 'adopted') root = adoption.root;
    },
    write: () => Promise.resolve(ok(null)),
    ...over,
  };
}

test('a change is in force and on disk, and the same again is none', async () => {
  const one = cluster();
  expect(await answerRequest(one, request)).toEqual({ kind: 'done', problems: [] });
  expect(formatXml(one.document())).toContain('epoch="2"');
  const again = await answerRequest(one, { ...request, base: '0.2' });
  expect(again).toEqual({ kind: 'done', problems: [] });
  expect(formatXml(one.document())).toContain('epoch="2"');
});

test('a change that no quorum acknowledges is answered with a warning, and stays pending', async () => {
  const one = cluster({ holdingBack: () => ['T'] });
  const message = expect.stringMatching(/not active yet: .* ticket T /);
  expect(await answerRequest(one, request)).toMatchObject({
    kind: 'done',
    problems: [{ code: 'configuration-waits', message }],
  });
  const steps = ['wait for a quorum of ticket T'];
  expect(await answerRequest(one, { kind: 'pending' })).toEqual({ kind: 'pending', steps });
});

test('a disk that fails is told: the change is in force all the same', async () => {
  const fault = problem('cib-file-write', 'no space left');
  const answer = await answerRequest(
    cluster({ write: () => Promise.resolve(err(fault)) }),
    request,
  );
  expect(answer).toMatchObject({ kind: 'done', problems: [{ code: 'cib-file-write' }] });
  expect(JSON.stringify(answer)).toMatch(/active, but not on disk yet: no space left/);
});

test('a cluster that takes nothing in any more, or has moved on, changes nothing', async () => {
  const ending = await answerRequest(cluster({ give: () => undefined }), request);
  expect(ending).toMatchObject({ kind: 'refused', problems: [{ code: 'cib-request' }] });
  const outdated = await answerRequest(cluster(), { ...request, base: '0.0' });
  expect(outdated).toMatchObject({ kind: 'refused', problems: [{ code: 'cib-outdated' }] });
});

test('cleanups are of resources there are, all of them or none', async () => {
  const one = cluster();
  const refused = await answerRequest(one, { kind: 'cleanup', resources: ['web', 'nosuch'] });
  expect(refused).toMatchObject({ kind: 'refused' });
  expect(one.cleaned).toEqual([]);
  expect(await answerRequest(one, { kind: 'cleanup', resources: ['web'] })).toMatchObject({
    kind: 'done',
  });
  expect(one.cleaned).toEqual(['web']);
});
