import type { ContainerId } from '../../../protocol/ids.ts';
import type { Message } from '../../../protocol/messages/message.ts';
import type { ContainerState } from '../../../protocol/schemas/foundation/host.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { dropOldest } from '../../foundation/lib/core/drop-oldest.ts';
import { fairEvictions } from '../../foundation/lib/core/fair-evictions.ts';
import {
  type ContainerIdentity,
  type DesiredState,
  deadlineOf,
  engineIdOf,
  type Lifecycle,
  type ManagedContainer,
  newContainer,
  runsOnce,
} from './core/container.ts';
import type { ContainerEvent, Effect, ObservedState, TimelineKind } from './core/messages.ts';
import { recover } from './core/recover.ts';
import { step } from './core/step.ts';

/** Limit on the failed containers in the host record. */
const FAILED_MAX = 32;
/** Limit on the completed containers that are kept for their logs. */
const COMPLETED_MAX = 100;
/** How many removed containers are remembered. This exceeds the number that can be removed while one list is in flight. */
const GONE_MAX = 1_000;

const isStartingUp = (lifecycle: Lifecycle): boolean =>
  ['claimed', 'pulling', 'creating', 'starting'].includes(lifecycle.phase) ||
  (lifecycle.phase === 'running' && !lifecycle.isReady);

export interface SupervisorDeps {
  readonly clock: Clock;
  readonly teamOf?: ((stack: string) => string | undefined) | undefined;
  readonly perform: (identity: ContainerIdentity, effect: Exclude<Effect, { type: 'free' | 'timeline' }>) => void;
  /** Called after each event, before its effects are performed. */
  readonly onStep: (container: ManagedContainer) => void;
  /** Releases the container's memory, CPU and ports. */
  readonly free: (identity: ContainerIdentity) => void;
  readonly timelineEvent: (identity: ContainerIdentity, kind: TimelineKind, message: Message) => void;
  /** Called when the host record may have changed. `isProgress` means that a container only advanced toward being ready. */
  readonly changed: (isProgress: boolean) => void;
}

interface Entry {
  readonly container: ManagedContainer;
  /** The change counter at this container's last change. Container lists requested before then are outdated for it. */
  touchedAt: number;
  /** The change counter when the container completed, or 0. */
  completedAt: number;
  timer: { readonly dueMs: number; readonly cancel: () => void } | undefined;
}

/** Runs the state machines of the host's containers: applies events, manages timers and dispatches effects. */
export class Supervisor {
  readonly #deps: SupervisorDeps;
  readonly #entries = new Map<ContainerId, Entry>();
  /** The change counter at which each container was removed, oldest first. */
  readonly #gone = new Map<ContainerId, number>();
  #changes = 0;

  constructor(deps: SupervisorDeps) {
    this.#deps = deps;
  }

  /** Counts all changes so far. Read it before requesting a container list, to detect changes that are newer than the list. */
  get changes(): number {
    return this.#changes;
  }

  get containers(): readonly ManagedContainer[] {
    return [...this.#entries.values()].map((entry) => entry.container);
  }

  get(id: ContainerId): ManagedContainer | undefined {
    return this.#entries.get(id)?.container;
  }

  /** Checks whether a listed container should be recovered: it is unknown, and was not removed after the list was requested. */
  isNew(id: ContainerId, changesBefore: number): boolean {
    return !this.#entries.has(id) && (this.#gone.get(id) ?? 0) <= changesBefore;
  }

  /** Checks whether a container was removed recently. */
  isGone(id: ContainerId): boolean {
    return this.#gone.has(id);
  }

  /** Adds a newly claimed container and begins to start it. */
  add(identity: ContainerIdentity, wanted: DesiredState = 'running'): void {
    if (this.#entries.has(identity.containerId)) return;
    this.#insert(newContainer(identity, wanted));
    this.apply(identity.containerId, { type: 'run' });
    // This is more than progress, because other members base decisions on this host's reserved capacity.
    this.#deps.changed(false);
  }

  /** Adds a managed container that was found on the engine. */
  recover(
    identity: ContainerIdentity,
    observed: ObservedState,
    wanted: DesiredState,
    last: ContainerState | undefined,
  ): void {
    const { container, effects } = recover(identity, observed, wanted, this.#context(), last);
    this.#settle(this.#insert(container), effects, false);
  }

  apply(id: ContainerId, event: ContainerEvent): void {
    const entry = this.#entries.get(id);
    if (entry === undefined) return;
    const before = entry.container.lifecycle;
    const effects = step(entry.container, event, this.#context());
    const { lifecycle } = entry.container;
    // Agent health checks do not reflect the engine's state, so they do not make a list in flight outdated.
    const isOfCheck =
      ['tick', 'checked', 'check-output', 'port-wait'].includes(event.type) && lifecycle.phase === before.phase;
    if (!isOfCheck) entry.touchedAt = this.#changes + 1;
    // Clients wait for the start of a job to stream its output, and Compose services for the start of their dependencies.
    const isStartAwaited =
      lifecycle.phase === 'running' && (runsOnce(entry.container) || entry.container.identity.spec.compose === true);
    // Other hosts must know a container's names by the time that it first connects to one of theirs.
    const isAboutToRun = lifecycle.phase === 'starting' && before.phase !== 'starting';
    this.#settle(entry, effects, isStartingUp(before) && isStartingUp(lifecycle) && !isStartAwaited && !isAboutToRun);
  }

  /**
   * Reconciles all known containers with a container list from the engine.
   *
   * @param changesBefore the value of {@link changes} when the list was requested. Containers changed since then are skipped.
   */
  reconcile(
    observedStates: ReadonlyMap<ContainerId, ObservedState>,
    changesBefore: number,
    isAfterLoss: boolean,
  ): void {
    for (const [id, entry] of [...this.#entries]) {
      if (entry.touchedAt > changesBefore) continue;
      const observed = observedStates.get(id);
      const known = engineIdOf(entry.container.lifecycle);
      const isAbsent = observed === undefined || (known !== undefined && known !== observed.engineId);
      this.apply(id, isAbsent ? { type: 'absent' } : { type: 'observed', observed, isAfterLoss });
    }
  }

  /** Takes over the name and the limits that a container has on the engine. */
  refresh({ containerId, name, spec }: ContainerIdentity): void {
    const container = this.get(containerId);
    if (container === undefined || engineIdOf(container.lifecycle) === undefined) return;
    container.identity = { ...container.identity, name, spec: { ...container.identity.spec, ...spec } };
  }

  /** Cancels all timers. The containers keep running. */
  stop(): void {
    for (const entry of this.#entries.values()) entry.timer?.cancel();
  }

  #insert(container: ManagedContainer): Entry {
    const entry: Entry = { container, touchedAt: this.#changes + 1, completedAt: 0, timer: undefined };
    this.#entries.set(container.identity.containerId, entry);
    return entry;
  }

  #settle(entry: Entry, effects: readonly Effect[], isProgress: boolean): void {
    const { identity } = entry.container;
    this.#changes += 1;
    if (entry.container.lifecycle.phase === 'removed') this.#forget(entry);
    else this.#arm(entry);
    this.#deps.onStep(entry.container);
    for (const effect of effects) this.#execute(identity, effect);
    if (entry.container.lifecycle.phase === 'failed') this.#forgetOldestFailed();
    if (entry.container.lifecycle.phase === 'completed' && entry.completedAt === 0) {
      entry.completedAt = this.#changes;
      this.#removeOldestCompleted();
    }
    this.#deps.changed(isProgress);
  }

  #execute(identity: ContainerIdentity, effect: Effect): void {
    if (effect.type === 'free') this.#deps.free(identity);
    else if (effect.type === 'timeline') this.#deps.timelineEvent(identity, effect.kind, effect.message);
    else this.#deps.perform(identity, effect);
  }

  #arm(entry: Entry): void {
    const dueMs = deadlineOf(entry.container);
    if (entry.timer?.dueMs === dueMs) return;
    entry.timer?.cancel();
    entry.timer = undefined;
    if (dueMs === undefined) return;
    const cancel = this.#deps.clock.after(Math.max(0, dueMs - this.#deps.clock.nowMs()), () => {
      entry.timer = undefined;
      this.apply(entry.container.identity.containerId, { type: 'tick' });
    });
    entry.timer = { dueMs, cancel };
  }

  #forget(entry: Entry): void {
    entry.timer?.cancel();
    const id = entry.container.identity.containerId;
    this.#entries.delete(id);
    this.#gone.set(id, this.#changes);
    dropOldest(this.#gone, GONE_MAX);
  }

  #forgetOldestFailed(): void {
    const failed = [...this.#entries.values()].filter((entry) => entry.container.lifecycle.phase === 'failed');
    for (const entry of this.#surplusOf(failed, FAILED_MAX)) this.#forget(entry);
  }

  /** Goes by the order of completion, not by age: a long job that has just ended has not had its result recorded yet. */
  #removeOldestCompleted(): void {
    const completed = [...this.#entries.values()]
      .filter(({ container }) => container.lifecycle.phase === 'completed')
      .sort((a, b) => a.completedAt - b.completedAt);
    for (const { container } of this.#surplusOf(completed, COMPLETED_MAX))
      this.apply(container.identity.containerId, { type: 'remove', why: 'job finished' });
  }

  /** Returns the entries beyond `max`: the oldest of the team that has the most. */
  #surplusOf(oldestFirst: readonly Entry[], max: number): Entry[] {
    const teamOf = ({ container }: Entry) => this.#deps.teamOf?.(container.identity.stack);
    return fairEvictions(oldestFirst, oldestFirst.length - max, teamOf, () => 1);
  }

  #context() {
    const { clock } = this.#deps;
    return { nowMs: clock.nowMs(), rng: () => clock.random() };
  }
}
