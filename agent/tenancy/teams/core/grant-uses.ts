import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import type { SequentialRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { Grant, GrantUse } from '../../../../protocol/schemas/tenancy/team-requests.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import type { Version } from '../../../../protocol/schemas/workloads/version.ts';
import { includesOnAllHosts, includesPrivilege, type Privilege } from '../../../../protocol/tenancy/team-values.ts';
import { isActive, isJob } from '../../../../protocol/workloads/run-state.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { buildRecords } from '../../../stacks/builds/records.ts';
import { liveRoutes } from '../../../traffic/ingress/core/live-routes.ts';
import { isPortForward } from '../../../traffic/ingress/core/route-validation.ts';
import { runningOperation } from '../../../workloads/apps/core/operations.ts';
import { runsOf } from '../../../workloads/apps/core/runs.ts';
import { readVersion } from '../../../workloads/apps/core/versions.ts';
import { appRecords } from '../../../workloads/apps/records.ts';
import { privilegesOf } from './grants.ts';
import { ownedBy } from './names.ts';
import { grantsOf, needsOfHostPort, needsOfSpec, scopeOfStack } from './needs.ts';

/** A use of a grant, with the command that ends it. */
export interface StoppableUse extends GrantUse {
  readonly privileges: Privilege[];
  readonly stop: Command;
}

/** What runs now, besides the records of the team's stacks. */
export interface Running {
  containersOf(app: App): readonly Pick<Container, 'cluster' | 'version' | 'phase'>[];
  readonly operations: readonly Pick<SequentialRecord, 'stack' | 'keptVersion'>[];
}

/** Lists what needs one of the revoked privileges, and is not allowed by the team's remaining ones. */
export function grantUses(view: CatalogView, revoked: Grant, running: Running): StoppableUse[] {
  const { team, cluster } = revoked;
  const held = privilegesOf(view, team, cluster);
  // `own-hosts` does not replace another grant, because replicas that used that one may run on any host of the cluster.
  const isRevoked = (needed: Privilege) =>
    (includesPrivilege(revoked.privileges, needed) && !includesPrivilege(held, needed)) ||
    (includesOnAllHosts(revoked.privileges, needed) && !includesOnAllHosts(held, needed));
  return ownedBy(view, team)
    .filter(({ kind }) => kind === 'stack')
    .flatMap(({ name: stack }) => [
      ...view
        .list(appRecords.prefix(stack))
        .flatMap(({ value }) =>
          isJob(value) ? usesOfJob(view, value, cluster) : usesOfApp(view, value, cluster, running),
        ),
      ...(cluster === 'default' ? usesOfRoutes(view, stack) : []),
      ...usesOfBuilds(view, stack, cluster),
    ])
    .map((use) => ({ ...use, privileges: [...new Set(use.privileges)].filter(isRevoked) }))
    .filter(({ privileges }) => privileges.length > 0);
}

const needsOfVersion = (view: CatalogView, { stack, spec, memoryLimitBytes }: Version): Privilege[] =>
  grantsOf(needsOfSpec(scopeOfStack(view, stack), spec, memoryLimitBytes));

/** A job has no replicas to undeploy. Its schedule comes first, so that no run follows the stopped ones. */
function usesOfJob(view: CatalogView, app: App, cluster: string): StoppableUse[] {
  const { stack, name } = app;
  if (app.state === 'deleting') return [];
  const needsOf = (target: { readonly cluster: string; readonly version: number }) => {
    const version = target.cluster === cluster ? readVersion(view, app, target.version) : undefined;
    return version === undefined ? [] : needsOfVersion(view, version);
  };
  const scheduled = app.cron?.suspended === false ? app.deployments.flatMap(needsOf) : [];
  const runs = runsOf(view, app)
    .filter(isActive)
    .map(
      (run): StoppableUse => ({
        kind: 'run',
        stack,
        name,
        id: run.id,
        privileges: needsOf(run),
        stop: { kind: 'job.stop', stack, app: name, run: run.id },
      }),
    );
  const stop = { kind: 'app.put', stack, app: name, suspended: true } as const;
  return [{ kind: 'app', stack, name, privileges: scheduled, stop }, ...runs];
}

/** A paused rollout keeps an older version running, a failed operation returns to one, and an import starts its database again. */
function usesOfApp(view: CatalogView, app: App, cluster: string, running: Running): StoppableUse[] {
  const { stack, name } = app;
  const deployment = app.deployments.find((each) => each.cluster === cluster);
  const kept = running.operations.flatMap(({ stack: owner, keptVersion }) =>
    owner === stack && keptVersion?.app === name && keptVersion.cluster === cluster ? keptVersion.number : [],
  );
  if ((deployment === undefined && kept.length === 0) || app.state === 'deleting') return [];
  const containers = running
    .containersOf(app)
    .filter((each) => each.cluster === cluster && each.phase !== 'completed' && each.phase !== 'failed');
  const fallback = deployment && (deployment.rollout?.from ?? runningOperation(view, deployment)?.previous);
  const numbers = new Set([...kept, ...[deployment, fallback, ...containers].flatMap((each) => each?.version ?? [])]);
  const versions = [...numbers].flatMap((number) => readVersion(view, app, number) ?? []);
  const privileges = versions.flatMap((version) => needsOfVersion(view, version));
  return [{ kind: 'app', stack, name, privileges, stop: { kind: 'app.undeploy', stack, app: name, cluster } }];
}

const usesOfRoutes = (view: CatalogView, stack: string): StoppableUse[] =>
  liveRoutes(view, stack)
    .filter((route) => !route.internal && isPortForward(route))
    .map(({ app, id, targetPort, port = targetPort }) => ({
      kind: 'route',
      stack,
      name: app,
      id,
      privileges: grantsOf(needsOfHostPort(port, '/port')),
      stop: { kind: 'route.delete', stack, app, route: id },
    }));

/** A build reads the grant when it starts, so any running one may be unconfined. */
const usesOfBuilds = (view: CatalogView, stack: string, cluster: string): StoppableUse[] =>
  view
    .list(buildRecords.prefix(stack))
    .filter(({ value }) => value.state === 'running' && value.cluster === cluster)
    .map(({ value: { definition, id } }) => ({
      kind: 'build',
      stack,
      ...(definition && { name: definition }),
      id,
      privileges: ['unconfined-builds'],
      stop: { kind: 'build.cancel', stack, ...(definition && { definition }), id },
    }));
