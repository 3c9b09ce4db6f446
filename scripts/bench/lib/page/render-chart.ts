import { describeRatio, describeRuns, ratioOf } from './format.ts';
import type { Figure, Row } from './rows.ts';

// One bar for each row, from the line at which both systems take equally long. The axis is logarithmic, so twice as fast and
// twice as slow have the same length.

const WIDTH = 980;
const ROW_HEIGHT = 28;
const TOP = 92;
const AXIS = { left: 330, right: 750 };
const TICKS = [1 / 8, 1 / 4, 1 / 2, 1, 2, 4, 8];
/** The ratio at the right end of the axis, and its inverse at the left one. */
const RATIO_MAX = 12;
/** Readers with any kind of color blindness can tell these two apart (Okabe and Ito). */
const FASTER = '#0072b2';
const SLOWER = '#d55e00';
const INK = '#1f2328';
const PALE = '#59636e';

function xOf(ratio: number): number {
  const share = Math.max(-1, Math.min(1, Math.log(ratio) / Math.log(RATIO_MAX)));
  return Math.round(AXIS.left + ((share + 1) / 2) * (AXIS.right - AXIS.left));
}

const text = (x: number, y: number, content: string, attributes = '') =>
  `<text x="${x}" y="${y}"${attributes && ` ${attributes}`}>${content}</text>`;

function renderRow(row: Row & Figure, ratio: NonNullable<ReturnType<typeof ratioOf>>, y: number): string[] {
  const [from, to] = [xOf(Math.min(1, ratio.middle)), xOf(Math.max(1, ratio.middle))];
  const color = ratio.middle > 1 ? SLOWER : FASTER;
  const [shoal, other] = [row.shoal, row.other ?? []].map((values) => describeRuns(values, row.unit).middle);
  const values = row.reference ?? `${shoal} against ${other}`;
  return [
    text(16, y + 5, row.title),
    `<rect x="${from}" y="${y - 9}" width="${Math.max(1, to - from)}" height="18" fill="${color}"/>`,
    `<path d="M${xOf(ratio.least)} ${y - 4}v8m0-4H${xOf(ratio.most)}m0-4v8" fill="none" stroke="${INK}"/>`,
    text(AXIS.right + 52, y + 5, describeRatio(ratio.middle), `fill="${color}" font-weight="600" text-anchor="end"`),
    text(AXIS.right + 64, y + 5, values, `fill="${PALE}"`),
  ];
}

/** Renders the rows that have a time ratio as an SVG bar chart. */
export function renderChart(title: string, rows: readonly (Row & Figure)[]): string {
  const shown = rows.flatMap((row) => {
    const ratio = ratioOf(row, row.shoal, row.other);
    return ratio ? { row, ratio } : [];
  });
  const bottom = TOP + shown.length * ROW_HEIGHT;
  const height = bottom + 36;
  const grid = TICKS.flatMap((tick) => [
    `<path d="M${xOf(tick)} ${TOP}V${bottom}" stroke="${tick === 1 ? PALE : '#d1d9e0'}"/>`,
    text(xOf(tick), bottom + 20, tick < 1 ? `1/${1 / tick}` : `${tick}x`, `fill="${PALE}" text-anchor="middle"`),
  ]);
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${height}" font-family="Helvetica, Arial, sans-serif" font-size="13" fill="${INK}" role="img">`,
    `<title>${title}</title>`,
    `<rect width="${WIDTH}" height="${height}" rx="6" fill="#fff"/>`,
    text(16, 30, title, 'font-size="17" font-weight="600"'),
    text(16, 52, 'Bars compare the medians. Lines span the best and the worst pair of runs.', `fill="${PALE}"`),
    text(xOf(1) - 10, TOP - 10, 'Shoal is faster', `fill="${FASTER}" font-weight="600" text-anchor="end"`),
    text(xOf(1) + 10, TOP - 10, 'Shoal is slower', `fill="${SLOWER}" font-weight="600"`),
    ...grid,
    ...shown.flatMap(({ row, ratio }, index) => renderRow(row, ratio, TOP + (index + 0.5) * ROW_HEIGHT)),
    '</svg>\n',
  ].join('\n');
}
