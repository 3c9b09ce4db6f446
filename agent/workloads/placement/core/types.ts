import type { ContainerId, HostId, OperationId, ReservationId } from '../../../../protocol/ids.ts';
import type { Constraint } from '../../../../protocol/schemas/foundation/common.ts';
import type { PublishedPort } from '../../../../protocol/schemas/foundation/host.ts';
import type { Refusal } from '../../../../protocol/schemas/foundation/operation.ts';
import type { Affinity, PortSpec, ResolvedSpec, Spread } from '../../../../protocol/schemas/workloads/version.ts';
import type { Priority, Rank } from '../../../../protocol/workloads/priority.ts';
import type { GpuUse } from './gpus.ts';

/**
 * The resources and placement rules of one replica. `requirementOf` fills it. A field that hosts check must also be added to
 * `auction-codec.ts` and `protocol/proto/auction.proto`.
 */
export interface Requirement {
  readonly stack: string;
  readonly app: string;
  readonly appUid: string;
  /** Identifies the app's version. See `revisionOf`. */
  readonly revision?: string;
  readonly cluster: string;
  readonly image: string;
  /** The digest that `image` resolved to, as `repository@digest` in the mesh's registry. */
  readonly resolvedImage?: string;
  /** The platforms that the image is built for. The auctioneer checks them, so they are not sent to hosts. */
  readonly platforms?: readonly string[];
  /** The same for the image of each sidecar and init container, by its name. */
  readonly extraPlatforms?: Readonly<Record<string, readonly string[]>>;
  readonly memoryReservationBytes: number;
  readonly cpuMilli: number;
  /** The container's option `gpus`. */
  readonly gpus?: string;
  readonly ports: readonly PortSpec[];
  /** The cluster's selector and the version's constraints. A host must match all of them. */
  readonly constraints: readonly Constraint[];
  readonly maxPerHost?: number;
  /** Only the auctioneer checks this. */
  readonly allowWorkers?: boolean;
  /** The size of one replica in the host record. See `entryBytesOf`. */
  readonly entryBytes?: number;
  /** The asked host holds the replica's volumes. It bids even if it is cordoned, because the replica can run nowhere else. */
  readonly hasVolumesHere?: boolean;
  /** The replica has the host's network or none, so it does not need the tunnel. Only the auctioneer checks this. */
  readonly canRunCutOff?: boolean;
  /** The volume plugins that must work on the host. Only the auctioneer checks this. */
  readonly volumePlugins?: readonly string[];
  /** Affinity rules, with apps named as `stack/name`. */
  readonly affinity?: readonly Affinity[];
  /** The apps, as `stack/name`, whose zones are preferred. Only the auctioneer checks this. */
  readonly near?: readonly string[];
  /** The labels to spread replicas over, with weights. If absent, replicas are spread over zones. */
  readonly spread?: readonly Spread[];
  /** Hosts get it only in the ask of a preemption. */
  readonly priority?: Priority;
}

/** The hosts that get an auction of their own before all others are asked, so that a slow or busy one is not passed over. */
export interface HostPreference {
  /** Sets of hosts, the best first. */
  readonly choices: readonly (readonly HostId[])[];
  /** Checks whether the old container should make way for its replacement, instead of that going to a worse host. */
  mustStopFirst(refusals: readonly Refusal[]): boolean;
}

/** The auctioneer's request for a bid: how many replicas can the host take, up to `replicas`? */
export interface Ask {
  readonly auctionId: string;
  readonly requirement: Requirement;
  readonly replicas: number;
  /** Containers of the app that are about to be removed. They are not counted when spreading replicas. */
  readonly leaving?: readonly ContainerId[];
  /** Dry runs only: the containers that a real auction would already have awarded to this host. */
  readonly given?: readonly ContainerId[];
  /** Dry runs only: the containers that would have been removed, so that their memory, CPU and ports are free. */
  readonly stopped?: readonly ContainerId[];
  /** Present in a preemption: the host may offer the room of the replicas that this one outranks. */
  readonly preemption?: Rank;
}

/** The number of replicas of each priority that a host would stop. */
export interface Displaced {
  readonly normal: number;
  readonly batch: number;
}

/** A host's offer. Its reservation holds the memory, CPU and ports for `slots` replicas until it expires. */
export interface Offer {
  readonly hostId: HostId;
  readonly hostName: string;
  readonly zone: string;
  readonly reservationId: ReservationId;
  readonly expiresInMs: number;
  readonly slots: number;
  readonly appReplicas: number;
  readonly memoryFreeBytes: number;
  readonly memoryAllocatableBytes: number;
  readonly imagePresent: boolean;
  /** Present if the replica needs GPUs. */
  readonly gpuUse?: GpuUse;
  /** The host's containers that match a preferred affinity (`companions`) or a preferred anti-affinity (`rivals`). */
  readonly companions?: number;
  readonly rivals?: number;
  /** The host's value for each label in the ask's `spread`, in the same order. A missing label gives an empty string. */
  readonly spreadValues?: readonly string[];
  readonly containers: number;
  readonly recentFailures: number;
  /** The rule that limits the offer. Present if `slots` is less than the auctioneer asked for. */
  readonly limitedBy?: Refusal;
  /** What the host would stop for 1, 2 and more replicas. Which containers those are is known only to the host. */
  readonly displaced?: readonly Displaced[];
}

export type Bid = { readonly ok: true; readonly offer: Offer } | { readonly ok: false; readonly refusal: Refusal };

/** One container that an award assigns to a host. */
export interface Assignment {
  readonly containerId: ContainerId;
  readonly replica: number;
}

/** Turns all or part of a reservation into claims. The unused part is released immediately. */
export interface Award {
  readonly reservationId: ReservationId;
  readonly operationId: OperationId;
  readonly stack: string;
  readonly app: string;
  readonly appUid: string;
  readonly cluster: string;
  readonly version: number;
  readonly specHash: string;
  readonly spec: ResolvedSpec;
  /** The stack's team. An award can reach a host before the stack's owner record does. */
  readonly team?: string | undefined;
  readonly assignments: readonly Assignment[];
  /** The replicas that users have stopped. Their containers are created, but not started. */
  readonly stopped?: readonly number[];
}

/** The resources that a host reserves for one container, from the award until the container is removed. */
export interface Claim {
  readonly containerId: ContainerId;
  /** The app, as `stack/name`. */
  readonly app: string;
  readonly appUid: string;
  readonly memoryReservationBytes: number;
  readonly cpuMilli: number;
  /** The container's option `gpus`. */
  readonly gpus?: string | undefined;
  readonly ports: readonly PublishedPort[];
  /** The size of one replica in the host record. See `entryBytesOf`. */
  readonly entryBytes?: number | undefined;
}
