/** Writes metrics in the text format of Prometheus, version 0.0.4. */
import { namesIn } from '../report/named-state.ts';
import { families, type Labels, type Metrics, type Series } from './families.ts';

/** Prometheus 3 refuses an answer without it. */
export const METRICS_TYPE = 'text/plain; version=0.0.4; charset=utf-8';

/** Every series gets the label `ring`. */
export const metricsText = (ring: string, metrics: Metrics): string =>
  metricsTextOfRings([[ring, metrics]]);

/** The format wants all series of a metric in one group. */
export function metricsTextOfRings(rings: readonly (readonly [string, Metrics])[]): string {
  const lines: string[] = [];
  for (const name of namesIn(families)) {
    const series = rings.flatMap(([ring, metrics]) =>
      (metrics[name] ?? []).map(([labels, value]): Series => [{ ring, ...labels }, value]),
    );
    if (series.length === 0) continue;
    const [type, help] = families[name];
    const whole = `geobooth_${name}`;
    lines.push(`# HELP ${whole} ${help}`, `# TYPE ${whole} ${type}`);
    for (const one of series) addLines(lines, whole, one);
  }
  return `${lines.join('\n')}\n`;
}

function addLines(lines: string[], name: string, [labels, value]: Series): void {
  if (typeof value === 'number') {
    lines.push(lineOf(name, labels, value));
    return;
  }
  let below = 0;
  for (const [index, bound] of value.bounds.entries()) {
    below += value.counts[index] ?? 0;
    lines.push(lineOf(`${name}_bucket`, { ...labels, le: String(bound) }, below));
  }
  lines.push(
    lineOf(`${name}_bucket`, { ...labels, le: '+Inf' }, value.count),
    lineOf(`${name}_sum`, labels, value.sum),
    lineOf(`${name}_count`, labels, value.count),
  );
}

function lineOf(name: string, labels: Labels, value: number): string {
  const pairs = Object.entries(labels).map(([label, text]) => `${label}="${escaped(text)}"`);
  return `${name}{${pairs.join(',')}} ${String(value)}`;
}

const escaped = (text: string): string =>
  text.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n');
