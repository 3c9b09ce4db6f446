import { targetOf, usesRepository } from '../../../protocol/compose/source/built-images.ts';
import { hasLeft, isDown } from '../../../protocol/foundation/host-status.ts';
import type { Constraint } from '../../../protocol/schemas/foundation/common.ts';
import type { Build } from '../../../protocol/schemas/stacks/build.ts';
import type { BuildTarget } from '../../../protocol/schemas/stacks/build-definition.ts';
import type { App } from '../../../protocol/schemas/workloads/app.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import { readCluster } from '../../foundation/hosts/core/clusters.ts';
import { match } from '../../foundation/hosts/core/constraints.ts';
import { mayRunOn } from '../../foundation/hosts/core/worker-rules.ts';
import { hostItem } from '../../foundation/hosts/host-item.ts';
import { readApp } from '../../workloads/apps/core/apps.ts';
import { readVersion } from '../../workloads/apps/core/versions.ts';
import { appRecords } from '../../workloads/apps/records.ts';
import { refuseAsUnsuitable } from '../../workloads/placement/core/filter.ts';
import { chooseArchitecture } from './core/choose-architecture.ts';
import type { BuildsDeps } from './deps.ts';
import { definitionRecords } from './records.ts';

type Deps = Pick<BuildsDeps, 'records' | 'view' | 'hostId'>;
type Where = Pick<Build, 'stack' | 'cluster' | 'allowWorkers'>;

export const allowsBuilds: Constraint = { label: 'builds', op: '!=', values: ['off'] };

/** Lists the hosts that may run a build, whatever their architecture. */
export function buildHostsOf({ records, view }: Deps, build: Where) {
  const constraints = [...(readCluster(records, build.cluster)?.selector ?? []), allowsBuilds];
  return view.hosts().filter((host) => match(host.labels, constraints).ok && mayRunOn(records, host.hostId, build));
}

/** Returns the app that will run a build's image: the one that it names, that of its definition, or one that uses its repository. */
export function targetOfBuild(records: CatalogView, build: Build): BuildTarget | undefined {
  const { stack, definition, repository, runsOn } = build;
  if (runsOn !== undefined) return runsOn;
  const deploy =
    definition === undefined ? undefined : records.get(definitionRecords.key(stack, definition))?.spec.deploy;
  for (const { value: app } of records.list(appRecords.prefix(stack))) {
    const deployed = deployedOf(records, app, deploy?.cluster);
    if (deployed === undefined) continue;
    const { spec } = deployed.version;
    if (deploy ? app.name === deploy.app : usesRepository(spec, repository))
      return targetOf(app.name, deployed.cluster, spec);
  }
  return deploy && { app: deploy.app, ...(deploy.cluster && { cluster: deploy.cluster }) };
}

function deployedOf(records: CatalogView, app: App | undefined, cluster: string | undefined) {
  const deployment = app?.deployments.find((each) => each.cluster === (cluster ?? each.cluster));
  const version = app && deployment && readVersion(records, app, deployment.version);
  return version && { cluster: deployment.cluster, version };
}

/** Returns the architecture of the hosts that will run an app, or undefined if a build for it may run on any. */
export function architectureFor(deps: Deps, build: Where, target: BuildTarget | undefined): string | undefined {
  if (target === undefined) return undefined;
  const { records, view } = deps;
  const { app, cluster = 'default', constraints = [] } = target;
  const selector = readCluster(records, cluster)?.selector ?? [];
  const running = new Set(view.containersOf(build.stack, app).map(({ hostId }) => hostId));
  const suitable = view
    .hosts()
    .map((host) => hostItem(host, deps.hostId))
    .filter((host) => !hasLeft(host.status) && !refuseAsUnsuitable(host, { ...target, cluster, constraints }, selector))
    .map(({ id, labels, status, cordoned }) => ({
      labels,
      runsApp: running.has(id),
      takesContainers: !isDown(status) && !cordoned,
    }));
  return chooseArchitecture({
    suitable,
    constraints: [...constraints, ...selector],
    platforms: deployedOf(records, readApp(records, build.stack, app), cluster)?.version.platforms ?? [],
    buildable: buildHostsOf(deps, build).flatMap(({ labels }) => labels.arch ?? []),
  });
}
