import type { Message } from '../../../../protocol/messages/message.ts';
import type { PullProgress } from '../../../../protocol/schemas/foundation/host.ts';
import type { ListeningPorts } from '../../../../protocol/schemas/traffic/route-health.ts';
import type { Call, Health, PortWait, Reason } from './container.ts';

/** The state of a container as observed in a container list from the engine. */
export interface ObservedState {
  readonly engineId: string;
  /** `created` means that it has never started. */
  readonly state: 'created' | 'up' | 'down';
  readonly isPaused?: boolean;
  /** True if it runs without an address that Shoal gave it, after `docker network disconnect`. */
  readonly isDisconnected?: boolean;
  readonly health: Health;
  readonly exitCode: number;
  readonly isOomKilled: boolean;
  /** True if Docker's recent events show that no signal caused the last exit. Set only after a gap in the events. */
  readonly hasExitedByItself?: boolean;
  readonly createdAtMs: number;
  /** The time of the last start, or 0 if it has never started. */
  readonly startedAtMs: number;
  /** The time of the last exit, or 0 if it has never exited. */
  readonly finishedAtMs: number;
  /** True if Docker runs a health check in the container. */
  readonly hasHealthcheck: boolean;
}

export type PowerAction = 'start' | 'stop' | 'restart' | 'kill' | 'remove';

/** An input to the container state machine. */
export type ContainerEvent =
  | { readonly type: 'run' }
  /** The container's deadline has come, see `deadlineOf`. */
  | { readonly type: 'tick' }
  // Results of calls
  | { readonly type: 'pull-progress'; readonly call: Call; readonly progress: PullProgress }
  | {
      readonly type: 'done';
      readonly call: Call;
      readonly engineId?: string;
      readonly output?: string;
      /** Set for a fetch: true if the image defines a health check that Docker runs. */
      readonly hasHealthcheck?: boolean;
    }
  /** The result of an agent health check. `isHealthy` is undefined for a paused container. `runMs` is the run's `issuedAtMs`. */
  | {
      readonly type: 'checked';
      readonly runMs: number;
      readonly isHealthy: boolean | undefined;
      readonly detail: Message;
      readonly listening?: ListeningPorts | undefined;
    }
  /** The result of the last failed health check that Docker ran. */
  | {
      readonly type: 'check-output';
      readonly runMs: number;
      readonly detail: Message;
      readonly listening?: ListeningPorts | undefined;
    }
  /** The wait of the current run for its published ports has begun or changed. */
  | { readonly type: 'port-wait'; readonly wait: PortWait }
  /** The engine rejected the call. */
  | { readonly type: 'refused'; readonly call: Call; readonly code: string; readonly detail: Message }
  /** The engine went away or timed out, so the outcome of the call is unknown. */
  | { readonly type: 'lost'; readonly call: Call }
  // Docker events
  | { readonly type: 'engine-start'; readonly atMs: number }
  | { readonly type: 'engine-die'; readonly exitCode: number; readonly atMs: number }
  /** The container was sent a signal, by `docker kill`, `stop`, `restart` or `rm -f`. */
  | { readonly type: 'engine-kill' }
  | { readonly type: 'engine-pause'; readonly isPaused: boolean }
  | { readonly type: 'engine-oom' }
  /** A stop has completed, whether Shoal requested it or not. */
  | { readonly type: 'engine-stop' }
  | { readonly type: 'engine-health'; readonly health: Health }
  | { readonly type: 'engine-destroy' }
  // Results of a container list. `isAfterLoss` marks the first list after the engine was unreachable.
  | { readonly type: 'observed'; readonly observed: ObservedState; readonly isAfterLoss: boolean }
  | { readonly type: 'absent' }
  /** One of the replica's extra containers has failed for good. */
  | { readonly type: 'fail'; readonly reason: Reason }
  /** The replica fills the disk, so it must go even if it is not running. */
  | { readonly type: 'discard'; readonly reason: Reason }
  /** A replica with a higher priority needs its room. */
  | { readonly type: 'displace'; readonly why: Message }
  /** The machine is shutting down. */
  | { readonly type: 'shut-down' }
  // User requests
  | {
      readonly type: 'power';
      readonly action: Exclude<PowerAction, 'remove'>;
      readonly signal?: string;
      readonly isSuspension?: boolean;
    }
  /** `why` is shown in the timeline, for example `surplus`. */
  | { readonly type: 'remove'; readonly why: string };

/** The kinds of timeline events that containers emit. */
export type TimelineKind =
  | 'container.started'
  | 'container.started-externally'
  | 'container.exited'
  | 'container.oom'
  | 'container.process-oom'
  | 'container.healthy'
  | 'container.unhealthy'
  | 'container.role-gained'
  | 'container.role-ended'
  | 'container.role-conflict'
  | 'container.settings-withheld'
  | 'container.paused'
  | 'container.unpaused'
  | 'container.restarting'
  | 'container.stopped'
  | 'container.stopped-externally'
  | 'container.displaced'
  | 'container.displacing'
  | 'container.failed'
  | 'container.removed'
  | 'container.removed-externally';

/** An action for the services to perform. Each call results in `done`, `refused` or `lost` with the same call number. */
export type Effect =
  /** Pull the image unless it is already present. */
  | { readonly type: 'fetch'; readonly call: Call }
  /** Cancel a fetch that is no longer needed. */
  | { readonly type: 'abandon'; readonly call: Call }
  | { readonly type: 'create'; readonly call: Call }
  | { readonly type: 'start'; readonly call: Call; readonly engineId: string }
  /** Complete the network setup of a container that was started outside Shoal. Has no result. */
  | { readonly type: 'after-start'; readonly engineId: string }
  | { readonly type: 'stop'; readonly call: Call; readonly engineId: string; readonly graceMs: number }
  /** Has no result. The exit arrives as a Docker event. */
  | { readonly type: 'kill'; readonly engineId: string; readonly signal: string }
  /** Results in `checked` with the same `runMs`. */
  | { readonly type: 'check'; readonly engineId: string; readonly runMs: number }
  /** Stop the container gracefully, then remove it. */
  | { readonly type: 'remove'; readonly call: Call; readonly engineId: string; readonly graceMs: number }
  /** Read the container's last output, then force-remove it. */
  | { readonly type: 'discard'; readonly call: Call; readonly engineId: string; readonly graceMs: number }
  /** Release the container's memory, CPU and ports. */
  | { readonly type: 'free' }
  | { readonly type: 'timeline'; readonly kind: TimelineKind; readonly message: Message };
