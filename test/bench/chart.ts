// Draws measurements beside their references as an SVG bar chart.
import type { Measure } from './measure.ts';

const [WIDTH, LEFT, BARS, TOP, GROUP, BAR] = [760, 180, 420, 50, 58, 20];

/** Each pair has the median and the worst run. */
export function barChart(pairs: readonly (readonly [Measure, Measure])[]): string {
  const longestMs = Math.max(
    ...pairs.flatMap(([, worst]) => [worst.geobooth, worst.reference?.value ?? 0]),
  );
  const length = (ms: number): number => Math.round((BARS * ms) / longestMs);
  const bar = (
    y: number,
    [name, colour]: readonly string[],
    medianMs = 0,
    worstMs = 0,
  ): string[] => [
    `<rect x="${LEFT}" y="${y}" width="${length(worstMs)}" height="${BAR}" fill="${colour}" opacity="0.3"/>`,
    `<rect x="${LEFT}" y="${y}" width="${length(medianMs)}" height="${BAR}" fill="${colour}"/>`,
    `<text x="${LEFT + length(worstMs) + 8}" y="${y + 15}">${(medianMs / 1000).toFixed(1)} s, ${name}</text>`,
  ];
  const groups = pairs.flatMap(([median, worst], index) => {
    const y = TOP + index * GROUP;
    return [
      `<text x="${LEFT - 10}" y="${y + BAR + 6}" text-anchor="end">${median.what}</text>`,
      ...bar(y, ['geobooth', '#0b62c4'], median.geobooth, worst.geobooth),
      ...bar(
        y + BAR + 2,
        [median.reference?.what ?? '', '#767676'],
        median.reference?.value,
        worst.reference?.value,
      ),
    ];
  });
  const height = TOP + pairs.length * GROUP;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${WIDTH}" height="${height}" viewBox="0 0 ${WIDTH} ${height}" font-family="sans-serif" font-size="14">`,
    '<rect width="100%" height="100%" fill="#fff"/>',
    `<text x="16" y="28" font-weight="bold">Time without a commit: the median, and in pale the worst of ${pairs[0]?.[0].samples} runs</text>`,
    ...groups,
    '</svg>\n',
  ].join('\n');
}
