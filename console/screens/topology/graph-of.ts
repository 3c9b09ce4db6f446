import { staleReason } from '../../../protocol/container-status.ts';
import { isJob } from '../../../protocol/run-state.ts';
import type { Route } from '../../../protocol/schemas/route.ts';
import type { Stack } from '../../../protocol/schemas/stack.ts';
import { trafficShares } from '../../../protocol/traffic-shares.ts';
import { type Edge, type Layout, layOut, type Size } from './layout.ts';
import type { AppNode, ClusterNode, VersionNode } from './tree-of.ts';

/** The limits on routes per app and containers per version. A link leads to the rest. */
export const ROUTES_MAX = 3;
export const CHIPS_MAX = 8;

/** These match the sizes in `topology.css`. */
const NODE_WIDTH = 216;
const ROW_HEIGHT = 28;

export type GraphNode = { readonly key: string } & (
  | { readonly kind: 'routes' | 'app' }
  | { readonly kind: 'cluster'; readonly cluster: ClusterNode }
  | {
      readonly kind: 'version';
      readonly version: VersionNode;
      readonly isOld: boolean;
      readonly percent: number | undefined;
    }
  | { readonly kind: 'containers'; readonly version: VersionNode }
);

/** The graph of one app: routes > app > clusters > versions > containers. */
export interface Card {
  readonly name: string;
  readonly tree: AppNode;
  readonly routes: readonly Route[];
  readonly dependsOn: readonly string[];
  readonly nodes: readonly GraphNode[];
  readonly layout: Layout;
}

/** One app, or the apps of a stack that have dependencies between them. */
export interface CardSet {
  readonly key: string;
  readonly cards: readonly Card[];
  readonly layout: Layout;
}

/** Lays out each app from top to bottom, and a stack's dependencies from left to right. */
export function graphOf(
  trees: readonly AppNode[],
  routes: readonly Route[],
  stacks: readonly Stack[],
): readonly CardSet[] {
  const routesByApp = Map.groupBy(routes, ({ group, app }) => `${group}/${app}`);
  const dependencies = new Map<string, string[]>();
  for (const { name: group, services } of stacks)
    for (const { name, dependsOn = [] } of services)
      dependencies.set(
        `${group}/${name}`,
        dependsOn.map((other) => `${group}/${other}`),
      );
  const linked = new Set([...dependencies].flatMap(([name, others]) => (others.length > 0 ? [name, ...others] : [])));
  const all = trees.map((tree): Card => {
    const name = `${tree.app.group}/${tree.app.name}`;
    const own = routesByApp.get(name) ?? [];
    return { name, tree, routes: own, dependsOn: dependencies.get(name) ?? [], ...layOutApp(tree, own.length) };
  });
  return [...Map.groupBy(all, ({ name, tree }) => (linked.has(name) ? tree.app.group : name))].map(([key, cards]) => {
    const edges = cards.flatMap(({ dependsOn }, from) =>
      cards.flatMap(({ name }, to): Edge[] => (dependsOn.includes(name) ? [[from, to]] : [])),
    );
    const sizes = cards.map(({ layout }) => layout);
    return { key, cards, layout: layOut('right', sizes, edges) };
  });
}

const listSize = (count: number, max: number, columns: number): Size => ({
  width: NODE_WIDTH,
  height: ROW_HEIGHT * (Math.ceil(Math.min(count, max) / columns) + (count > max ? 1 : 0)) + 6,
});

function layOutApp(tree: AppNode, routeCount: number): Pick<Card, 'nodes' | 'layout'> {
  const nodes: GraphNode[] = [];
  const sizes: Size[] = [];
  const edges: Edge[] = [];
  const add = (node: GraphNode, size: Size, parent?: number): number => {
    if (parent !== undefined) edges.push([parent, nodes.length]);
    sizes.push(size);
    return nodes.push(node) - 1;
  };
  const isSplit = tree.clusters.flatMap(({ versions }) => versions).length > 1;
  const percents = !isJob(tree.app) && (isSplit || routeCount > 0) ? trafficPercents(tree) : undefined;
  const entry =
    routeCount > 0 ? add({ kind: 'routes', key: 'routes' }, listSize(routeCount, ROUTES_MAX, 1)) : undefined;
  const root = add({ kind: 'app', key: 'app' }, { width: NODE_WIDTH, height: 58 }, entry);
  for (const cluster of tree.clusters) {
    const branch = add({ kind: 'cluster', key: `/${cluster.name}`, cluster }, { width: 168, height: 46 }, root);
    for (const version of cluster.versions) {
      const key = `/${cluster.name}/${version.number}`;
      const isOld = !isJob(tree.app) && version.number !== cluster.deployment?.version;
      const node = { kind: 'version', key, version, isOld, percent: percents?.get(version) } as const;
      const parent = add(node, { width: 168, height: isSplit || isOld ? 46 : 28 }, branch);
      const count = version.containers.length;
      if (count > 0) add({ kind: 'containers', key: `${key}/`, version }, listSize(count, CHIPS_MAX, 2), parent);
    }
  }
  return { nodes, layout: layOut('down', sizes, edges) };
}

/** Returns each version's percentage of the app's traffic, by the same rules as the load balancer. */
function trafficPercents({ clusters }: AppNode): ReadonlyMap<VersionNode, number> {
  const readyOf = ({ containers }: VersionNode) =>
    containers.filter((one) => one.ready && staleReason(one) === undefined);
  const parts = clusters.flatMap(({ deployment, versions }) => {
    const shareOf = trafficShares(deployment, versions.flatMap(readyOf));
    return versions.map((version) => {
      const count = readyOf(version).length;
      return { version, count, share: count * shareOf({ version: version.number }) };
    });
  });
  const basis = parts.some(({ share }) => share > 0) ? 'share' : 'count';
  const total = parts.reduce((sum, part) => sum + part[basis], 0) || 1;
  return new Map(parts.map((part) => [part.version, Math.round((100 * part[basis]) / total)]));
}
