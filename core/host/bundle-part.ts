/** One file of a support bundle, before its secrets are removed. */
import type { Result } from '../base/problem.ts';
import type { XmlElement } from '../cluster/xml/element.ts';

export interface BundlePart<Content = string | XmlElement> {
  readonly name: string;
  /** null: it could not be collected. */
  readonly content: Content | null;
  /** Why the file, or some of it, is missing; null: it is complete. */
  readonly reason: string | null;
}

export const collected = <Content>(name: string, content: Content): BundlePart<Content> => ({
  name,
  content,
  reason: null,
});

export const notCollected = (name: string, reason: string): BundlePart<never> => ({
  name,
  content: null,
  reason,
});

export const partOf = <Content>(
  name: string,
  read: Result<Content, string>,
): BundlePart<Content> => (read.ok ? collected(name, read.value) : notCollected(name, read.error));

export const collectedJson = (name: string, value: unknown): BundlePart =>
  collected(name, `${JSON.stringify(value, null, 2)}\n`);
