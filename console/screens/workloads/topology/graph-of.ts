import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';
import type { Route } from '../../../../protocol/schemas/traffic/route.ts';
import { sourceAppsOf } from '../../../../protocol/stacks/stack-parts.ts';
import { trafficShares } from '../../../../protocol/traffic/traffic-shares.ts';
import { staleReason } from '../../../../protocol/workloads/container-status.ts';
import { isJob } from '../../../../protocol/workloads/run-state.ts';
import { arrange, type Edge, type Layout, layOut, type Size } from './layout.ts';
import type { AppNode, ClusterNode, VersionNode } from './tree-of.ts';

/** The limits on routes per app and containers per version. A link leads to the rest. */
export const ROUTES_MAX = 3;
export const CHIPS_MAX = 8;

/** These match the sizes in `topology.css`. */
export const BOX_WIDTH = 248;
export const ROW_HEIGHT = 26;
export const EMPTY_BOX_HEIGHT = 74;
const FRAME_TITLE_HEIGHT = 20;
const CHIP_HEIGHT = 28;

export type GraphNode = { readonly key: string } & (
  | { readonly kind: 'app' }
  | { readonly kind: 'cluster'; readonly cluster: ClusterNode }
  | {
      readonly kind: 'version';
      readonly version: VersionNode;
      readonly isOld: boolean;
      readonly percent: number | undefined;
    }
  | { readonly kind: 'containers'; readonly version: VersionNode }
);

/** One app, with what its box shows. */
export interface Card {
  readonly name: string;
  readonly tree: AppNode;
  readonly routes: readonly Route[];
  /** The apps of its stack that it depends on. */
  readonly dependsOn: readonly string[];
  readonly isInStack: boolean;
  /** Whether its clusters, versions and containers are nodes below its box. */
  readonly isSplit: boolean;
}

export interface PlacedCard extends Card {
  readonly nodes: readonly GraphNode[];
  readonly layout: Layout;
}

/** One app, or the apps of a stack in their frame. */
export interface CardSet extends Size {
  readonly key: string;
  readonly cards: readonly PlacedCard[];
  /** Present for a stack. */
  readonly frame?: Layout;
}

/** Lays out each app, and the apps of a stack's source together in rows of at most this width. */
export function graphOf(
  trees: readonly AppNode[],
  routes: readonly Route[],
  stacks: readonly Stack[],
  width: number,
): readonly CardSet[] {
  const all = cardsOf(trees, routes, stacks).map((card): PlacedCard => {
    const { clusters, app } = card.tree;
    const isRolledOut = app.deployments.some(({ rollout }) => rollout !== undefined);
    const isSplit = isRolledOut || (isJob(app) ? clusters : clusters.flatMap(({ versions }) => versions)).length > 1;
    return layOutApp({ ...card, isSplit });
  });
  const sets = Map.groupBy(all, ({ name, tree, isInStack }) => (isInStack ? tree.app.stack : name));
  return [...sets]
    .map(([key, cards]): CardSet => {
      const sizes = cards.map(({ layout }) => layout);
      const [first] = cards;
      if (first && !first.isInStack) return { key, cards, width: first.layout.width, height: first.layout.height };
      const frame = arrange(sizes, dependencyEdges(cards), width);
      return { key, cards, frame, width: frame.width, height: frame.height + FRAME_TITLE_HEIGHT };
    })
    .sort((a, b) => Number(!a.frame) - Number(!b.frame) || (a.key < b.key ? -1 : 1));
}

/** Joins apps with their routes and their stacks. */
export function cardsOf(trees: readonly AppNode[], routes: readonly Route[], stacks: readonly Stack[]): Card[] {
  const routesByApp = Map.groupBy(routes, ({ stack, app }) => `${stack}/${app}`);
  const dependencies = new Map<string, readonly string[]>();
  for (const stack of stacks)
    for (const { name, dependsOn = [] } of sourceAppsOf(stack)) {
      dependencies.set(`${stack.name}/${name}`, dependsOn);
    }
  return trees.map((tree) => {
    const name = `${tree.app.stack}/${tree.app.name}`;
    const [own = [], dependsOn = []] = [routesByApp.get(name), dependencies.get(name)];
    return { name, tree, routes: own, dependsOn, isInStack: dependencies.has(name), isSplit: false };
  });
}

export const dependencyEdges = (cards: readonly Card[]): Edge[] =>
  cards.flatMap(({ dependsOn }, from) =>
    cards.flatMap(({ tree }, to): Edge[] => (dependsOn.includes(tree.app.name) ? [[from, to]] : [])),
  );

const rowsOf = (count: number, max: number, columns = 1): number =>
  Math.ceil(Math.min(count, max) / columns) + (count > max ? 1 : 0);

const chipsHeight = (count: number): number => CHIP_HEIGHT * rowsOf(count, CHIPS_MAX, 2);

export const boxSizeOf = ({ routes, tree, isSplit }: Card): Size => ({
  width: BOX_WIDTH,
  height:
    EMPTY_BOX_HEIGHT +
    ROW_HEIGHT * rowsOf(routes.length, ROUTES_MAX) +
    chipsHeight(isSplit ? 0 : tree.containers.length),
});

/** Lays out app > clusters > versions > containers from top to bottom, if the card is split. */
function layOutApp(card: Card): PlacedCard {
  const { tree, isSplit } = card;
  const size = boxSizeOf(card);
  const nodes: GraphNode[] = [{ kind: 'app', key: 'app' }];
  if (!isSplit) return { ...card, nodes, layout: { ...size, boxes: [{ ...size, left: 0, top: 0 }], paths: [] } };
  const sizes = [size];
  const edges: Edge[] = [];
  const add = (node: GraphNode, own: Size, parent: number): number => {
    edges.push([parent, nodes.length]);
    sizes.push(own);
    return nodes.push(node) - 1;
  };
  const percents = isJob(tree.app) ? undefined : trafficPercents(tree);
  for (const cluster of tree.clusters) {
    const branch = add({ kind: 'cluster', key: `/${cluster.name}`, cluster }, { width: 168, height: 46 }, 0);
    for (const version of cluster.versions) {
      const key = `/${cluster.name}/${version.number}`;
      const isOld = !isJob(tree.app) && version.number !== cluster.deployment?.version;
      const node = { kind: 'version', key, version, isOld, percent: percents?.get(version) } as const;
      const parent = add(node, { width: 168, height: 46 }, branch);
      const height = chipsHeight(version.containers.length);
      if (height > 0) add({ kind: 'containers', key: `${key}/`, version }, { width: 216, height: height + 6 }, parent);
    }
  }
  return { ...card, nodes, layout: layOut('tree', sizes, edges) };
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
