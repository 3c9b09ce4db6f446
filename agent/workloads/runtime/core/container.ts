import type { ContainerId, HostId } from '../../../../protocol/ids.ts';
import type { Message } from '../../../../protocol/messages/message.ts';
import type { ContainerState, PublishedPort, PullProgress } from '../../../../protocol/schemas/foundation/host.ts';
import type { Confinement } from '../../../../protocol/schemas/workloads/confinement.ts';
import type { HealthSpec, ResolvedSpec } from '../../../../protocol/schemas/workloads/version.ts';

/** The properties of a container that are fixed when it is claimed. They are stored in its Docker labels. */
export interface ContainerIdentity {
  readonly containerId: ContainerId;
  /** The Docker container name: `stack-app-replica-xxxx`. */
  readonly name: string;
  readonly stack: string;
  readonly app: string;
  readonly appUid: string;
  readonly cluster: string;
  readonly version: number;
  readonly replica: number;
  readonly specHash: string;
  readonly operationId: string;
  readonly spec: ResolvedSpec;
  readonly ports: readonly PublishedPort[];
  readonly createdAtMs: number;
  /** Only the creation needs it, so no label stores it. */
  readonly confinement?: Confinement;
}

/** A container of a stack that a host is about to create. */
export interface PlannedContainer {
  readonly hostId: HostId;
  readonly stack: string;
  /** Undefined for a helper of an app that is not deployed. */
  readonly cluster: string | undefined;
  /** The team that the steward named. An award can reach a host before the stack's owner record does. */
  readonly team?: string | undefined;
  readonly spec: ResolvedSpec;
}

/** The addresses that the network module has assigned to a container. They are stored in its Docker labels. */
export type ContainerAddresses = Pick<ContainerState, 'address' | 'lanAddress'>;

export type Health = ContainerState['health'];
export type DesiredState = ContainerState['wanted'];

/** Explains why a container failed or is restarting. */
export interface Reason {
  readonly code:
    | 'container-exited'
    | 'container-interrupted'
    | 'container-unhealthy'
    | 'image-not-found'
    | 'disk-full'
    | 'create-failed';
  readonly detail: Message;
}

/** Explains a stop that is no failure of the container. */
export interface ShutdownReason {
  readonly code: 'host-shut-down';
  readonly detail: Message;
}

/**
 * The sequence number of the engine call in flight. Results of any other call are stale and ignored. {@link NO_CALL} means that no
 * result is expected, for example because the engine went away during the call. The next container list then shows the outcome.
 */
export type Call = number;
export const NO_CALL: Call = 0;

/** The phase of a container. Phases with a `call` wait for the engine; the others wait for an event or a timer. */
export type Lifecycle =
  /** The agent is checking whether the image is present. If it is not, the phase becomes `pulling`. */
  | { readonly phase: 'claimed'; readonly call: Call }
  | { readonly phase: 'pulling'; readonly call: Call; readonly progress: PullProgress }
  | { readonly phase: 'creating'; readonly call: Call }
  | { readonly phase: 'starting'; readonly call: Call; readonly engineId: string; readonly issuedAtMs: number }
  | Running
  | {
      readonly phase: 'stopping';
      readonly call: Call;
      readonly engineId: string;
      /** The phase after the stop. `backoff` means that the container became unhealthy and restarts after a delay. */
      readonly next: 'stopped' | 'starting' | 'backoff';
    }
  | { readonly phase: 'stopped'; readonly engineId: string }
  | { readonly phase: 'backoff'; readonly engineId: string; readonly untilMs: number }
  /** The container has ended, and is a job's or is not restarted under its restart rules. It holds no resources, and stays in Docker for its logs. */
  | { readonly phase: 'completed'; readonly engineId: string }
  /** The container has failed for good. The agent reads its last output and then removes it from the engine. */
  | { readonly phase: 'discarding'; readonly call: Call; readonly engineId: string; readonly reason: Reason }
  | { readonly phase: 'failed'; readonly reason: Reason; readonly untilMs: number }
  /** `engineId` is undefined while a create call is still in flight. */
  | { readonly phase: 'removing'; readonly call: Call; readonly engineId: string | undefined; readonly why: string }
  | { readonly phase: 'removed' };

/** The wait for a published port to accept connections. The container is not ready before it is over. */
export interface PortWait {
  readonly isOver: boolean;
  /** Says that the ports are closed. It is a warning if the wait is over. */
  readonly detail?: Message;
}

export interface Running {
  readonly phase: 'running';
  readonly engineId: string;
  /** When the start was requested. Exits before this time belong to an earlier run. */
  readonly issuedAtMs: number;
  readonly startedAtMs: number;
  readonly health: Health;
  readonly isReady: boolean;
  /** Set while the container is paused. It is then reported as not ready, whatever `isReady` says. */
  readonly isPaused?: boolean;
  /** Set from the start of a run with a health check until its first pass. Failed checks are tolerated until this time. */
  readonly startupEndMs?: number | undefined;
  /** Set if the container was left running at its health deadline. */
  readonly isOverdue?: boolean;
  /** Set if the run has no health check and publishes TCP ports. */
  readonly portWait?: PortWait;
  /** The result of the last health check in this run. */
  readonly lastCheck?: Message;
  /** When a user or Docker last sent the container a signal. An exit that follows is not a crash. */
  readonly signalledAtMs?: number;
  /** Set if the agent runs the container's health checks. */
  readonly check?: CheckState;
}

/** The state of the agent's health checks during one run of a container. Times are on the `Context.nowMs` clock. */
export interface CheckState {
  /** When the next check is due. Undefined while a check is running. */
  readonly dueMs: number | undefined;
  /** Consecutive failures that count toward `retries`. */
  readonly failures: number;
  /** When a failure was last counted. During startup, checks run more often than failures are counted. */
  readonly countedMs: number;
}

/** What runs the container's health checks: nothing, Docker, or the agent. */
type CheckedBy = 'none' | 'engine' | 'agent';

/** The state of a container that Shoal manages. `step` updates it in place. */
export interface ManagedContainer {
  /** Only the name and the limits change, when a user runs `docker rename` or `docker update`. */
  identity: ContainerIdentity;
  lifecycle: Lifecycle;
  wanted: DesiredState;
  /** When Shoal stopped it in order to copy or protect its volumes. The next stop or start by a user clears it. */
  suspendedAtMs?: number | undefined;
  /** Set while the machine shuts down. `wanted` is then `stopped`, and this is what users want. */
  wantedAfterBoot?: DesiredState;
  /** Set once it must stop for a replica with a higher priority: the explanation for users. */
  displacement?: Message;
  lastCall: Call;
  restarts: number;
  /** The restarts that count toward `restartRules.maxAttempts`. */
  attempts: number;
  /** Consecutive exits before the container was ever ready. */
  failures: number;
  /** The longest run that ended in one of those exits. */
  longestFailedRunMs: number;
  hasBeenReady: boolean;
  /** The longest that it has taken to become healthy, or undefined if this agent process has not seen that. */
  startupMs: number | undefined;
  checkedBy: CheckedBy;
  /** Exits, health failures and failed starts since the container was first ready. A long run resets the count. */
  failuresAfterReady: number;
  /** Why the container is restarting or its job did not succeed, if the cause is not its last exit code. */
  restartReason: Reason | ShutdownReason | undefined;
  /** How many times the restart delay has doubled. */
  backoffSteps: number;
  /** True if Docker has reported an OOM kill in the container since its last start. */
  isOomSeen: boolean;
  /** True once its memory, CPU and ports have been released. */
  isFreed: boolean;
  lastExit: { readonly code: number; readonly isOomKilled: boolean } | undefined;
  lastCrash: { readonly atMs: number; readonly detail: Message } | undefined;
}

/** A container without a health check is ready after running this long. */
export const SETTLE_MS = 1_000;
/** A container that was never ready fails after this many consecutive exits. */
export const FAILURES_MAX = 3;
/**
 * A container that was ready before fails after this many consecutive failures, which takes about 13 s with backoff. At that point
 * restarting does not help, and another host may do better.
 */
export const FAILURES_AFTER_READY_MAX = 8;
/** A failed container stays in the host record this long, so that users and controllers can see the reason. */
export const FAILED_RETENTION_MS = 5 * 60_000;

/** Creates the state of a newly claimed container. Send it the `run` event to begin. */
export function newContainer(identity: ContainerIdentity, wanted: DesiredState = 'running'): ManagedContainer {
  return {
    identity,
    lifecycle: { phase: 'claimed', call: NO_CALL },
    wanted,
    lastCall: NO_CALL,
    restarts: 0,
    attempts: 0,
    failures: 0,
    longestFailedRunMs: 0,
    hasBeenReady: false,
    startupMs: undefined,
    checkedBy: checkedBy(identity.spec.health),
    failuresAfterReady: 0,
    restartReason: undefined,
    backoffSteps: 0,
    isOomSeen: false,
    isFreed: false,
    lastExit: undefined,
    lastCrash: undefined,
  };
}

/** If the spec has no health check, the image may still have one. That becomes known when the image is fetched. */
function checkedBy(health: HealthSpec | undefined): CheckedBy {
  if (health?.command !== undefined) return 'engine';
  return health?.http !== undefined || health?.tcp !== undefined ? 'agent' : 'none';
}

/** Checks whether a container belongs to a job. Such a container is started at most once. */
export const runsOnce = ({ identity }: Pick<ManagedContainer, 'identity'>): boolean =>
  identity.spec.restart === 'never';

/** Checks whether a container is restarted when it turns unhealthy. Docker Compose leaves it running. */
export const restartsWhenUnhealthy = ({ identity: { spec } }: ManagedContainer): boolean =>
  spec.restartRules?.whenUnhealthy ?? spec.compose !== true;

/** Returns the Docker container id, or undefined if the container does not exist on the engine. */
export const engineIdOf = (lifecycle: Lifecycle): string | undefined =>
  'engineId' in lifecycle ? lifecycle.engineId : undefined;

/** Checks whether an engine call is in flight. A container list may be outdated for such a container. */
export const isCalling = (lifecycle: Lifecycle): boolean => 'call' in lifecycle && lifecycle.call !== NO_CALL;

/** Returns when the container next needs a `tick`, or undefined if it only waits for events. */
export function deadlineOf({ lifecycle }: ManagedContainer): number | undefined {
  switch (lifecycle.phase) {
    case 'backoff':
    case 'failed':
      return lifecycle.untilMs;
    case 'running':
      if (lifecycle.isPaused === true || lifecycle.portWait?.isOver === false) return undefined;
      if (lifecycle.check !== undefined) return lifecycle.check.dueMs;
      return lifecycle.health === 'none' && !lifecycle.isReady
        ? lifecycle.startedAtMs + SETTLE_MS
        : lifecycle.startupEndMs;
    default:
      return undefined;
  }
}
