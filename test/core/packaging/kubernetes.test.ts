import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

test('the example names a registry and a tag, because Kubernetes would otherwise pull from Docker Hub', () => {
  const example = readFileSync('core/packaging/container/kubernetes.yaml', 'utf8');
  expect([...new Set(example.match(/(?<=image: ).*/g))]).toEqual([
    expect.stringMatching(/^[\w-]+\.[\w.-]+\/geobooth-arbitrator:(?!latest)\S+$/),
  ]);
});
