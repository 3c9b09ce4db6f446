import type { Cluster } from '../../../../protocol/schemas/foundation/cluster.ts';
import type { App, Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import type { Version } from '../../../../protocol/schemas/workloads/version.ts';
import { isReachable, type PlacedContainer } from '../../../foundation/hosts/core/placed-container.ts';
import { hostItem } from '../../../foundation/hosts/host-item.ts';
import type { MeshView } from '../../../foundation/hosts/mesh-view.ts';
import { refuseAsUnsuitable, refuseHost } from '../../placement/core/filter.ts';
import { requirementOf } from '../../placement/core/requirement.ts';
import type { Pins } from '../core/deploy/plan-types.ts';
import { type Roster, rosterOf } from '../core/global/roster.ts';

export type RosterView = Pick<MeshView, 'hosts' | 'effectiveStatusOf'>;

interface GlobalDeployment {
  readonly app: App;
  readonly deployment: Deployment;
  readonly containers: readonly PlacedContainer[];
  readonly version: Version;
  /** The version that a rollout started from. */
  readonly origin: Version | undefined;
  readonly selector: Cluster['selector'];
  readonly volumePlugins?: readonly string[];
}

/** Computes the roster of a global deployment from this member's view of the hosts. */
export function observeRoster(view: RosterView, state: GlobalDeployment): Roster & Pins {
  const { app, deployment, containers, version, origin = version, selector } = state;
  const requirement = requirementOf(app, deployment, version, selector, state.volumePlugins);
  const originRequirement = requirementOf(app, deployment, origin, selector);
  const hosts = view.hosts().map((host) => hostItem(host, host.hostId));
  const fits = hosts.map((host) => ({
    hostId: host.id,
    isUp: isReachable(view.effectiveStatusOf(host.id)) && host.engine.state === 'ready' && !host.isShuttingDown,
    unsuitable: refuseAsUnsuitable(host, requirement, selector),
    closed: refuseHost(host, requirement, { selector }),
  }));
  const newOnly = hosts.filter((host) => refuseAsUnsuitable(host, originRequirement, selector) !== undefined);
  return { ...rosterOf(deployment, fits, containers), withoutOrigin: new Set(newOnly.map(({ id }) => id)) };
}
