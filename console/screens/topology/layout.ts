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
  down: { rankdir: 'TB', nodesep: 12, ranksep: 22, marginx: 12, marginy: 12 },
  right: { rankdir: 'LR', nodesep: 20, ranksep: 56, marginx: 0, marginy: 0 },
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
  const port = (index: number, side: 1 | -1): Point => {
    const { x, y, width, height } = graph.node(`n${index}`);
    return direction === 'down' ? { x, y: y + (side * height) / 2 } : { x: x + (side * width) / 2, y };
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
      return curveThrough([port(from, 1), ...(bends.length > 1 ? bends : []), port(to, -1)], direction === 'down');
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
