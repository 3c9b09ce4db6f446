import type { Cluster } from '../../../../protocol/schemas/foundation/cluster.ts';
import type { AppOperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { App, Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import type { Version } from '../../../../protocol/schemas/workloads/version.ts';
import type { PlacedContainer } from '../../../foundation/hosts/core/placed-container.ts';
import type { Pins } from '../core/deploy/plan-types.ts';
import type { Roster } from '../core/global/roster.ts';
import type { ResolvedPolicy } from '../core/rollout/policy.ts';
import { isAwaitingVersion } from '../core/rollout/rollout.ts';
import type { ActiveRollout } from './rollout-driver.ts';

/** The state of one deployment at the start of a step. */
export interface DeploymentState {
  readonly app: App;
  readonly deployment: Deployment;
  /** The containers to plan with. For a global app, only those of its roster. */
  readonly containers: readonly PlacedContainer[];
  readonly allContainers: readonly PlacedContainer[];
  /** Present for a global app, unless it is being undeployed. */
  readonly roster: (Roster & Pins) | undefined;
  /** Undefined if the version record is missing or unreadable. Nothing can be placed then. */
  readonly version: Version | undefined;
  /** The cluster's selector. Undefined if the cluster record is missing or unreadable. */
  readonly selector: Cluster['selector'] | undefined;
  /** The running operation. Undefined if the controller is only keeping the app healthy. */
  readonly operation: AppOperationRecord | undefined;
  /** Present during a rollout. */
  readonly activeRollout: ActiveRollout | undefined;
  readonly policy: ResolvedPolicy;
}

/** Checks that no operation is waiting for replicas of this version. Failures are then retried with exponential backoff. */
export const isUnattended = ({ operation, activeRollout }: DeploymentState, version: number): boolean =>
  operation === undefined || (activeRollout !== undefined && !isAwaitingVersion(activeRollout.deployment, version));
