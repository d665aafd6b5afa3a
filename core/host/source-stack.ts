/**
 * Translates a stack trace of the built programs to lines of their sources. The source maps are read only for that,
 * because Node's `--enable-source-maps` would read them at every start and keep them in memory.
 */
import { readFileSync } from 'node:fs';
import { SourceMap, type SourceMapPayload } from 'node:module';
import { commit, version } from '../base/version.ts';

const FRAME = /^( +at (?:.*? \(|async )?)(\/.*):(\d+):(\d+)(?=\)?$)/gm;

interface BuiltMap extends SourceMapPayload {
  readonly x_version?: string;
  readonly x_commit?: string | null;
}

/** A frame without a usable map stays as it is. */
export function sourceStack(stack: string): string {
  const maps = new Map<string, SourceMap | null>();
  return stack.replaceAll(FRAME, (frame, ...[start = '', file = '', line, column]: string[]) => {
    if (!maps.has(file)) maps.set(file, readMap(file));
    const entry = maps.get(file)?.findEntry(Number(line) - 1, Number(column) - 1);
    if (entry === undefined || !('originalSource' in entry)) return frame;
    const place = [entry.originalSource, entry.originalLine + 1, entry.originalColumn + 1];
    return `${start}${place.join(':')}`;
  });
}

function readMap(file: string): SourceMap | null {
  try {
    const map = JSON.parse(readFileSync(`${file}.map`, 'utf8')) as BuiltMap;
    // A process can outlive an upgrade, and the new map would then name wrong lines.
    return map.x_version === version && map.x_commit === commit ? new SourceMap(map) : null;
  } catch {
    return null;
  }
}
