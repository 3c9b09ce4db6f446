import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import type { AppItem, Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import { isSameList } from '../../../format/same.ts';

/** The root of the tree app > cluster > version > containers. */
export interface AppNode {
  readonly app: AppItem;
  readonly containers: readonly Container[];
  readonly clusters: readonly ClusterNode[];
}

export interface ClusterNode {
  readonly name: string;
  /** Undefined if the app was undeployed from the cluster but still has containers there. */
  readonly deployment: Deployment | undefined;
  readonly versions: readonly VersionNode[];
}

export interface VersionNode {
  readonly number: number;
  readonly containers: readonly Container[];
}

const nameOf = ({ stack, name }: AppItem): string => `${stack}/${name}`;

/** Builds the trees of the apps that match the search by app, cluster, host or container name. */
export function treeOf(apps: readonly AppItem[], containers: readonly Container[], search: string): readonly AppNode[] {
  const byApp = Map.groupBy(containers, ({ app }) => app);
  const wanted = search.trim().toLowerCase();
  return apps
    .map((app) => nodeOf(app, byApp.get(app.name)?.filter(({ stack }) => stack === app.stack) ?? []))
    .filter((node) => wanted === '' || searchTermsOf(node).some((term) => term.toLowerCase().includes(wanted)))
    .sort((a, b) => (nameOf(a.app) < nameOf(b.app) ? -1 : 1));
}

/** An unchanged app keeps its node, so that it is not rendered again. */
const known = new WeakMap<AppItem, AppNode>();

function nodeOf(app: AppItem, containers: readonly Container[]): AppNode {
  const before = known.get(app);
  if (before !== undefined && isSameList(before.containers, containers)) return before;
  const byCluster = Map.groupBy(containers, ({ cluster }) => cluster);
  const names = new Set([...app.deployments.map(({ cluster }) => cluster), ...byCluster.keys()]);
  const clusters = [...names].sort().map((name): ClusterNode => {
    const deployment = app.deployments.find(({ cluster }) => cluster === name);
    const byVersion = Map.groupBy(byCluster.get(name) ?? [], ({ version }) => version);
    const numbers = new Set([...byVersion.keys(), ...(deployment === undefined ? [] : [deployment.version])]);
    const versions = [...numbers]
      .sort((a, b) => b - a)
      .map((number) => ({
        number,
        containers: (byVersion.get(number) ?? []).toSorted((a, b) => a.replica - b.replica),
      }));
    return { name, deployment, versions };
  });
  const node = { app, containers, clusters };
  known.set(app, node);
  return node;
}

const searchTermsOf = ({ app, clusters, containers }: AppNode): readonly string[] => [
  nameOf(app),
  ...clusters.map(({ name }) => name),
  ...containers.flatMap(({ name, hostName }) => [name, hostName]),
];
