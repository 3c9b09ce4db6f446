import { Graph, layout } from '@dagrejs/dagre';

/** All lengths are CSS pixels at a zoom of 100%. */
export type Size = { readonly width: number; readonly height: number };
export type Box = Size & { readonly left: number; readonly top: number };
type Point = { readonly x: number; readonly y: number };

/** An edge between two nodes, given by their indexes. */
export type Edge = readonly [from: number, to: number];

/** A box for each node and an SVG path for each edge, in the order of the input. */
export interface Layout extends Size {
  readonly boxes: readonly Box[];
  readonly paths: readonly string[];
}

const spacing = {
  tree: { rankdir: 'TB', nodesep: 12, ranksep: 22, marginx: 12, marginy: 12 },
  rows: { rankdir: 'TB', nodesep: 28, ranksep: 56, marginx: 20, marginy: 20 },
  columns: { rankdir: 'LR', nodesep: 20, ranksep: 72, marginx: 20, marginy: 20 },
} as const;
const GAP = 20;
const CACHE_MAX = 2_000;
const cache = new Map<string, Layout>();

/** Lays out a directed graph in layers. Results are cached by shape, because most apps share one and most updates keep it. */
export function layOut(direction: keyof typeof spacing, nodes: readonly Size[], edges: readonly Edge[]): Layout {
  const key = `${direction} ${nodes.map(({ width, height }) => `${width}x${height}`)} ${edges}`;
  const known = cache.get(key);
  if (known !== undefined) return known;
  const graph = new Graph().setGraph({ ...spacing[direction] });
  for (const [index, { width, height }] of nodes.entries()) graph.setNode(`n${index}`, { width, height });
  for (const [from, to] of edges) graph.setEdge(`n${from}`, `n${to}`, {});
  layout(graph);
  const isVertical = direction !== 'columns';
  const port = (index: number, side: 1 | -1): Point => {
    const { x, y, width, height } = graph.node(`n${index}`);
    return isVertical ? { x, y: y + (side * height) / 2 } : { x: x + (side * width) / 2, y };
  };
  const result: Layout = {
    width: graph.graph().width,
    height: graph.graph().height,
    boxes: nodes.map(({ width, height }, index) => {
      const { x, y } = graph.node(`n${index}`);
      return { left: x - width / 2, top: y - height / 2, width, height };
    }),
    paths: edges.map(([from, to]) => {
      // Only an edge that skips a layer needs its bends, which lead it around that layer's nodes.
      const bends: Point[] = graph.edge(`n${from}`, `n${to}`).points.slice(1, -1);
      return curveThrough([port(from, 1), ...(bends.length > 1 ? bends : []), port(to, -1)], isVertical);
    }),
  };
  if (cache.size >= CACHE_MAX) cache.clear();
  cache.set(key, result);
  return result;
}

const curveThrough = (points: readonly Point[], isVertical: boolean): string =>
  points
    .map(({ x, y }, index) => {
      const from = points[index - 1];
      if (from === undefined) return `M${x},${y}`;
      const [midX, midY] = [(from.x + x) / 2, (from.y + y) / 2];
      return isVertical ? `C${from.x},${midY} ${x},${midY} ${x},${y}` : `C${midX},${from.y} ${midX},${y} ${x},${y}`;
    })
    .join('');

/** Arranges unconnected graphs in rows. The rows fill the view's width, or keep its proportions if they need many screens. */
export function pack(sizes: readonly Size[], view: Size): Omit<Layout, 'paths'> {
  const area = sizes.reduce((sum, { width, height }) => sum + (width + GAP) * (height + GAP), 0);
  const screens = area / Math.max(1, view.width * view.height);
  const rowWidth = view.width * (screens > 4 ? Math.ceil(Math.sqrt(screens)) : 1);
  let [left, top, right, bottom] = [GAP, GAP, 0, 0];
  const boxes = sizes.map(({ width, height }) => {
    if (left > GAP && left + width + GAP > rowWidth) [left, top] = [GAP, bottom];
    const box = { left, top, width, height };
    left += width + GAP;
    right = Math.max(right, left);
    bottom = Math.max(bottom, top + height + GAP);
    return box;
  });
  return { width: right, height: bottom, boxes };
}

/** Lays out the connected nodes in the direction that fits best, and fills rows of the given width with the others. */
export function arrange(sizes: readonly Size[], edges: readonly Edge[], width: number): Layout {
  const linked = [...new Set(edges.flat())].sort((a, b) => a - b);
  const loose = [...sizes.keys()].filter((index) => !linked.includes(index));
  const sizesOf = (indexes: readonly number[]) => indexes.flatMap((index) => sizes[index] ?? []);
  const own = edges.map(([from, to]): Edge => [linked.indexOf(from), linked.indexOf(to)]);
  const overflowOf = (option: Size) => Math.max(0, option.width - width);
  const [graph] = (edges.length > 0 ? (['columns', 'rows'] as const) : [])
    .map((direction) => layOut(direction, sizesOf(linked), own))
    .sort((a, b) => overflowOf(a) - overflowOf(b) || a.height - b.height);
  // The graph's margin equals the gap, so its boxes and paths are in place if it comes first.
  const first = graph ? [{ width: graph.width - 2 * GAP, height: graph.height - 2 * GAP }] : [];
  const packed = pack([...first, ...sizesOf(loose)], { width: Math.max(width, graph?.width ?? 0), height: Infinity });
  const boxes = [...sizes.keys()].flatMap(
    (index) => graph?.boxes[linked.indexOf(index)] ?? packed.boxes[first.length + loose.indexOf(index)] ?? [],
  );
  return { ...packed, boxes, paths: graph?.paths ?? [] };
}
