import type { ContainerId, HostId } from '../../../../../protocol/ids.ts';
import type { App, Deployment } from '../../../../../protocol/schemas/workloads/app.ts';
import type { MeshConditions, PlacedContainer } from '../../../../foundation/hosts/core/placed-container.ts';
import type { Pace } from './replacements.ts';
import type { ExcessReason } from './slots.ts';
import type { ReplicaVolumes, VersionVolumes } from './version-volumes.ts';

/** A next step for one deployment of an app. */
type Action = PlaceAction | RemoveAction;

export interface PlaceAction extends ReplicaVolumes {
  readonly type: 'place';
  readonly version: number;
  readonly replicas: readonly number[];
  /** Global apps only: the host of each of `replicas`, in the same order. */
  readonly hosts?: readonly HostId[];
  /** The hosts that these replicas are moving away from. */
  readonly avoid: readonly HostId[];
  /** Containers that are being replaced or removed. Placement spreads the replicas as if these were already gone. */
  readonly leaving: readonly ContainerId[];
  /** True if old containers keep running until these replicas are ready. */
  readonly isReplacement: boolean;
}

export interface RemoveAction {
  readonly type: 'remove';
  readonly hostId: HostId;
  readonly containerId: ContainerId;
  readonly why: ExcessReason | 'undeployed' | 'failed' | 'stop-first';
}

/** Ties each replica of a global app to one host. */
export interface Pins {
  /** The host of each desired replica, by replica number. */
  readonly hosts: ReadonlyMap<number, HostId>;
  /** The hosts that cannot run the version that a rollout started from. They get the new version at once. */
  readonly withoutOrigin: ReadonlySet<HostId>;
}

export interface PlanInput {
  readonly pins?: Pins | undefined;
  /** True if unhealthy containers keep running, so that a rollout must begin with them. */
  readonly opensUnreadyFirst?: boolean;
  /** True if replicas are known by `{{.Task.Slot}}`, so that scaling down removes the highest numbers. */
  readonly usesSlots?: boolean;
  /** True if a replacement takes over files, so that stop-first applies to moves too. */
  readonly hasWritableFiles?: boolean;
  readonly app: App;
  readonly deployment: Deployment;
  /**
   * The hash of the version's spec, or undefined if the version record is unreadable. The version number is not enough, because
   * both sides of a partition may have given the same number to different specs.
   */
  readonly specHash: string | undefined;
  /** The version that recreates the closed replicas of a rollout. If its record is unreadable, the deployed version is used. */
  readonly origin: number | undefined;
  readonly volumesOf: (version: number) => VersionVolumes;
  /** The age of the running operation, or undefined if there is none. */
  readonly operationAgeMs: number | undefined;
  /** All known containers of this app in this cluster, including those on lost hosts. */
  readonly containers: readonly PlacedContainer[];
  /** Replicas that were awarded, but that their hosts have not reported yet. */
  readonly pending: readonly { readonly replica: number; readonly hostId: HostId }[];
  readonly conditions: MeshConditions;
  /** Checks whether a container has been ready for at least `minHealthyMs`. */
  readonly isProven: (container: PlacedContainer) => boolean;
  readonly pace: Pace;
}

export interface Plan {
  readonly actions: readonly Action[];
  /** True if every desired replica is ready, and no other container of the deployment remains on a reachable host. */
  readonly isSettled: boolean;
  /** The number of open replicas that have been ready for at least `minHealthyMs`. */
  readonly proven: number;
  readonly open: number;
  /** The placements that will follow the `stop-first` removals among `actions`. */
  readonly afterStops: readonly PlaceAction[];
  /** The desired replicas, in the order in which a rollout opens them. */
  readonly order: readonly number[];
  /** The number of replicas being replaced, including `starts`. */
  readonly replacing: number;
  /** The number of replacements that this plan starts. */
  readonly starts: number;
  /** The number of desired replicas that are waiting for a lost host, or for a lost volume. */
  readonly onLostHosts: number;
  /** Containers that should leave their host or be replaced, but cannot because of their volumes. */
  readonly heldByVolumes: readonly PlacedContainer[];
}
