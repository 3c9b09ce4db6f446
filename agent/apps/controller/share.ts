import type { App, Deployment } from '../../../protocol/schemas/app.ts';
import type { Cluster } from '../../../protocol/schemas/cluster.ts';
import type { AppOperationRecord } from '../../../protocol/schemas/operation.ts';
import type { Version } from '../../../protocol/schemas/version.ts';
import type { PlacedContainer } from '../../hosts/core/placed-container.ts';
import type { ResolvedPolicy } from '../core/rollout/policy.ts';
import { isOnTrial } from '../core/rollout/rollout.ts';
import type { Release } from './rollout-driver.ts';

/** One cluster's share of an app, as one step looks at it. */
export interface Share {
  readonly app: App;
  readonly deployment: Deployment;
  readonly containers: readonly PlacedContainer[];
  /** Undefined when its record is gone or can't be read: then nothing new can be placed. */
  readonly version: Version | undefined;
  /** The cluster's rules; undefined like the version. */
  readonly selector: Cluster['selector'] | undefined;
  /** Brings it about; undefined when that is over and the app only has to be kept as it is. */
  readonly operation: AppOperationRecord | undefined;
  /** Set while another version takes over. */
  readonly release: Release | undefined;
  readonly policy: ResolvedPolicy;
}

/** Nobody waits for replicas of this version, so what goes wrong is tried again with growing pauses. */
export const isOnItsOwn = ({ operation, release }: Share, version: number): boolean =>
  operation === undefined || (release !== undefined && !isOnTrial(release.deployment, version));
