import type { AppHealth, Health, HostFault } from '../../../../protocol/schemas/foundation/health.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import { countReadyReplicas, staleReason } from '../../../../protocol/workloads/container-status.ts';
import { countFinished } from '../../../../protocol/workloads/ended-replicas.ts';
import { isJob } from '../../../../protocol/workloads/run-state.ts';
import { stoppedOf } from '../../../../protocol/workloads/stopped-replicas.ts';
import type { PlacedContainer } from '../../../foundation/hosts/core/placed-container.ts';

type Replica = Omit<PlacedContainer, 'hostLostMs'> & { readonly hostFault?: HostFault | undefined };

export interface AppFacts {
  readonly containers: readonly Replica[];
  /** How many of the ways to the app, which are its routes and its roles, fail. */
  readonly failing?: 'some' | 'all' | undefined;
  /** Checks whether a deploy, a move or a restart explains the missing replicas, and nothing has failed. */
  readonly isInMaintenance?: () => boolean;
  /** Whether it keeps crashing, fails too many requests, or has lost the proxy of an ingress host. */
  readonly isUnstable?: boolean;
  /** Whether the last run of a cron job that has a result did not succeed. */
  readonly hasFailedRun?: boolean;
  readonly isStackStopped?: boolean;
  /** Whether a host still responds of which not even the last containers are known. */
  readonly hasUnseenHost?: boolean;
}

const isRunningOrStarting = ({ phase }: Replica): boolean =>
  ['claimed', 'pulling', 'creating', 'starting', 'running'].includes(phase);

const mayBeServing = ({ ready, hostFault }: Replica): boolean =>
  ready && hostFault !== 'lost' && hostFault !== 'shut-down';

const count = (containers: readonly Replica[]): number =>
  new Set(containers.map(({ cluster, replica }) => `${cluster} ${replica}`)).size;

/** Returns whether an app serves, with its replica counts. */
export function appHealthOf(app: App, facts: AppFacts): AppHealth {
  const all = app.deployments.reduce((sum, { replicas, skipped = [] }) => sum + replicas + skipped.length, 0);
  const counts = { readyReplicas: countReadyReplicas(facts.containers), desiredReplicas: all - countFinished(app) };
  return { health: healthOf(app, facts, counts.readyReplicas, counts.desiredReplicas), ...counts };
}

function healthOf(app: App, facts: AppFacts, ready: number, desired: number): Health {
  const { containers, failing } = facts;
  const observed = containers.filter((each) => staleReason(each) === undefined);
  if (app.state === 'deleting' || facts.isStackStopped) return 'stopped';
  if (isJob(app)) return healthOfJob(app, observed, facts);
  // A stopped container that has a replacement is not a stopped replica.
  const stopped =
    count(containers) -
    count(containers.filter(({ wanted }) => wanted === 'running')) +
    countStoppedWithout(app, containers);
  const expected = desired - stopped;
  if (expected <= 0 && ready === 0) return 'stopped';

  // What visitors get counts for more than what hosts report, or fail to report.
  const possible = count(containers.filter(mayBeServing));
  if (failing !== undefined) return failing === 'all' || ready === 0 ? 'down' : 'degraded';
  if (app.sleep && app.sleep.phase !== 'waking') return 'sleeping';
  if (ready >= expected) return facts.isUnstable ? 'degraded' : 'healthy';
  if (possible >= expected || (ready === 0 && possible > 0)) return 'unknown';

  if (app.sleep !== undefined || (observed.length === containers.length && facts.isInMaintenance?.()))
    return 'starting';
  if (facts.hasUnseenHost && containers.length === ready) return 'unknown';
  return ready === 0 ? 'down' : 'degraded';
}

/** Counts the replicas that users have stopped, and that have lost their containers since. */
const countStoppedWithout = ({ deployments }: App, containers: readonly Replica[]): number =>
  deployments
    .filter(({ homes }) => homes === undefined)
    .flatMap((each) =>
      stoppedOf(each).filter((n) => !containers.some((c) => c.cluster === each.cluster && c.replica === n)),
    ).length;

/** A cron job is degraded from a failed run until one succeeds. One that a user has suspended is stopped. */
function healthOfJob({ cron }: App, observed: AppFacts['containers'], { hasFailedRun }: AppFacts): Health {
  const isScheduled = cron !== undefined && !cron.suspended;
  if (isScheduled && hasFailedRun) return 'degraded';
  if (observed.some(isRunningOrStarting)) return 'healthy';
  return isScheduled ? 'scheduled' : 'stopped';
}
