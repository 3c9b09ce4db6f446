import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { ExtraState } from '../../../../protocol/schemas/foundation/host.ts';
import { extraName, extrasOf, MAIN, PAUSE } from '../../../../protocol/workloads/extra-containers.ts';
import type { Context } from '../../../foundation/lib/core/context.ts';
import { BACKOFF_CAP_MS, BACKOFF_RESET_MS, restartDelayMs } from './backoff.ts';
import { FAILURES_MAX, type ManagedContainer, type Reason, SETTLE_MS } from './container.ts';
import type { ObservedState, TimelineKind } from './messages.ts';
import { healthyDeadlineMs } from './startup.ts';
import { seconds } from './transitions.ts';

/** The containers of a replica that exist on the engine, by their name in the spec, {@link MAIN} or {@link PAUSE}. */
export type Seen = ReadonlyMap<string, ObservedState>;

interface Init {
  readonly name: string;
  progress: 'waiting' | 'started' | 'done';
}

interface Sidecar {
  readonly name: string;
  /** True once it has been started in the current network. If it is down then, it has exited. */
  hasStarted: boolean;
  /** Set while it waits for a restart. */
  retryAtMs: number | undefined;
  restarts: number;
  backoffSteps: number;
  /** Exits since the main container was first ready. Earlier ones do not count: the sidecar may need the app. */
  failures: number;
}

/** The state of a replica's init containers, sidecars and pause container. `nextStep` updates it in place. */
export interface Extras {
  readonly inits: readonly Init[];
  readonly sidecars: readonly Sidecar[];
  seen: Seen;
  /** True if the pause container must be started again, because the others have lost its network. */
  isNetworkLost: boolean;
  /** True once the main container has been ready while all sidecars were running. The replica is not ready before. */
  hasSettled: boolean;
}

/** What to do next. After a `start` or `stop`, the caller observes the containers and asks again. */
export type ExtrasStep =
  | { readonly type: 'start'; readonly name: string }
  | { readonly type: 'stop'; readonly names: readonly string[] }
  | { readonly type: 'timeline'; readonly kind: TimelineKind; readonly message: Message }
  /** Nothing to do until the next change, or for `delayMs`. */
  | { readonly type: 'wait'; readonly delayMs?: number }
  /** The main container may start. */
  | { readonly type: 'proceed' }
  /** The main container must not start, because a user has stopped the replica. */
  | { readonly type: 'cancel' }
  /** The main container must be restarted, to join a new network. */
  | { readonly type: 'restart' }
  /** The replica cannot start or go on. `name` is the container whose output explains why. */
  | { readonly type: 'fail'; readonly name: string; readonly reason: Reason };

type Main = Pick<ManagedContainer, 'identity' | 'lifecycle' | 'wanted' | 'hasBeenReady' | 'lastCrash'>;

/** The usual exit codes after `docker stop` or `docker kill`. */
const STOP_EXIT_CODES = [0, 137, 143];

const WAIT: ExtrasStep = { type: 'wait' };

/** Creates the state of a new replica, or rebuilds that of an existing one from the start times that Docker reports. */
export function newExtras({ identity: { spec }, hasBeenReady }: Main, seen: Seen = new Map()): Extras {
  const pause = seen.get(PAUSE);
  const hasRun = (name: string) => pause?.state === 'up' && (seen.get(name)?.startedAtMs ?? 0) >= pause.startedAtMs;
  const progressOf = (name: string): Init['progress'] => {
    if (hasRun(MAIN)) return 'done';
    return hasRun(name) ? 'started' : 'waiting';
  };
  return {
    inits: (spec.initContainers ?? []).map(({ name }) => ({ name, progress: progressOf(name) })),
    sidecars: (spec.sidecars ?? []).map(({ name }) => ({
      name,
      hasStarted: hasRun(name),
      retryAtMs: undefined,
      restarts: 0,
      backoffSteps: 0,
      failures: 0,
    })),
    seen,
    isNetworkLost: false,
    hasSettled: hasBeenReady || (spec.sidecars ?? []).length === 0,
  };
}

/**
 * Decides what a replica's extra containers need, given the phase of its main container.
 *
 * @param isMainWaiting true if a start of the main container waits for `proceed`
 */
export function nextStep(extras: Extras, main: Main, isMainWaiting: boolean, ctx: Context): ExtrasStep {
  if (isMainWaiting) return main.wanted === 'stopped' ? { type: 'cancel' } : prepare(extras, main, ctx);
  switch (main.lifecycle.phase) {
    case 'stopped':
    case 'completed':
      return stopAll(extras, main) ?? WAIT;
    case 'running':
      return isNetworkBroken(extras) ? onNetworkLost(extras, main) : supervise(extras, main, ctx);
    case 'backoff':
      return isNetworkBroken(extras) || !extras.inits.every(isDone) ? WAIT : supervise(extras, main, ctx);
    default:
      return WAIT;
  }
}

const isDone = ({ progress }: Init): boolean => progress === 'done';
const isUp = ({ seen }: Extras, name: string): boolean => seen.get(name)?.state === 'up';

/** A container keeps the network namespace that it joined at its start. A new pause container has a new one. */
function isNetworkBroken({ seen, isNetworkLost }: Extras): boolean {
  const pause = seen.get(PAUSE);
  if (isNetworkLost || pause?.state !== 'up') return true;
  return [...seen.values()].some(({ state, startedAtMs }) => state === 'up' && startedAtMs < pause.startedAtMs);
}

/** Stops the pause container last, so that the others have a network while they shut down. */
function stopAll(extras: Extras, { identity }: Main): ExtrasStep | undefined {
  const names = extrasOf(identity.spec).flatMap(({ name }) => (isUp(extras, name) ? name : []));
  if (names.length > 0) return { type: 'stop', names };
  return isUp(extras, PAUSE) ? { type: 'stop', names: [PAUSE] } : undefined;
}

/** Starts the network, runs the init containers one by one, and then starts the sidecars. Each new network repeats all of it. */
function prepare(extras: Extras, main: Main, ctx: Context): ExtrasStep {
  if (isNetworkBroken(extras)) {
    const stop = stopAll(extras, main);
    if (stop !== undefined) return stop;
    extras.isNetworkLost = false;
    for (const init of extras.inits) init.progress = 'waiting';
    for (const sidecar of extras.sidecars) Object.assign(sidecar, { hasStarted: false, retryAtMs: undefined });
    return start(extras, PAUSE);
  }
  for (const init of extras.inits.filter((each) => !isDone(each))) {
    const { name } = init;
    const seen = extras.seen.get(name);
    if (seen?.state === 'up') return awaitInit(name, seen, main, ctx);
    if (init.progress === 'waiting' || seen?.state !== 'down') {
      init.progress = 'started';
      return start(extras, name);
    }
    init.progress = seen.exitCode === 0 ? 'done' : 'waiting';
    if (!isDone(init)) return exited(name, msg('runtime.init-failed', { name, exit: exitOf(seen) }));
  }
  const sidecar = extras.sidecars.find(({ hasStarted }) => !hasStarted);
  if (sidecar === undefined) return { type: 'proceed' };
  sidecar.hasStarted = true;
  return start(extras, sidecar.name);
}

function awaitInit(name: string, { startedAtMs }: ObservedState, main: Main, { nowMs }: Context): ExtrasStep {
  const deadlineMs = healthyDeadlineMs(main);
  const delayMs = startedAtMs + deadlineMs - nowMs;
  if (delayMs > 0) return { type: 'wait', delayMs: Math.min(delayMs, deadlineMs) };
  return exited(name, msg('runtime.init-timed-out', { name, seconds: seconds(deadlineMs) }));
}

/** A container that was removed by hand cannot be created again, because the agent does not keep its environment. */
const start = ({ seen }: Extras, name: string): ExtrasStep =>
  seen.has(name) ? { type: 'start', name } : missing(name);

const missing = (name: string): ExtrasStep => ({
  type: 'fail',
  name,
  reason: { code: 'container-exited', detail: msg('runtime.extra-removed', { name }) },
});

const exited = (name: string, detail: Message): ExtrasStep => ({
  type: 'fail',
  name,
  reason: { code: 'container-exited', detail },
});

const exitOf = ({ isOomKilled, exitCode }: ObservedState): Message =>
  isOomKilled ? msg('runtime.exit-oom') : msg('runtime.exit-code', { code: exitCode });

function onNetworkLost(extras: Extras, { identity }: Main): ExtrasStep {
  const message = msg('runtime.pause-stopped', { name: extraName(identity.name, PAUSE) });
  if (identity.spec.restart === 'never') return exited(MAIN, message);
  if (extras.isNetworkLost) return { type: 'restart' };
  extras.isNetworkLost = true;
  return { type: 'timeline', kind: 'container.exited', message };
}

/** Restarts sidecars that have exited. The replica fails only if one of them keeps exiting before it was ever ready. */
function supervise(extras: Extras, main: Main, ctx: Context): ExtrasStep {
  const delaysMs: number[] = [];
  for (const sidecar of extras.sidecars) {
    const seen = extras.seen.get(sidecar.name);
    if (seen === undefined) return missing(sidecar.name);
    if (seen.state === 'up') {
      Object.assign(sidecar, { hasStarted: true, retryAtMs: undefined });
      const ranMs = Math.abs(ctx.nowMs - seen.startedAtMs);
      if (!extras.hasSettled && ranMs < SETTLE_MS) delaysMs.push(SETTLE_MS - ranMs);
    } else if (sidecar.retryAtMs === undefined) {
      return onSidecarExit(extras, sidecar, seen, main, ctx);
    } else if (isDue(sidecar.retryAtMs, ctx) || (main.hasBeenReady && sidecar.failures === 0)) {
      // The app is ready now, so a sidecar that needs it does not wait out a long delay.
      if (main.hasBeenReady && sidecar.failures === 0) Object.assign(sidecar, { backoffSteps: 0, failures: 1 });
      Object.assign(sidecar, { retryAtMs: undefined, restarts: sidecar.restarts + 1 });
      return { type: 'start', name: sidecar.name };
    } else delaysMs.push(sidecar.retryAtMs - ctx.nowMs);
  }
  if (delaysMs.length > 0) return { type: 'wait', delayMs: Math.min(...delaysMs) };
  extras.hasSettled ||= main.hasBeenReady;
  return WAIT;
}

/** A time that is further away than any restart delay means that the clock has been set back. */
const isDue = (atMs: number, { nowMs }: Context): boolean => atMs <= nowMs || atMs - nowMs > 2 * BACKOFF_CAP_MS;

function onSidecarExit(extras: Extras, sidecar: Sidecar, seen: ObservedState, main: Main, ctx: Context): ExtrasStep {
  const { name } = sidecar;
  const exit = exitOf(seen);
  if (main.hasBeenReady) sidecar.failures += 1;
  if (!extras.hasSettled && sidecar.failures >= FAILURES_MAX)
    return exited(name, msg('runtime.sidecar-failed', { name, exit }));
  // This lets a rollout notice a version whose sidecar crashes soon afterwards.
  if (extras.hasSettled && (seen.isOomKilled || !STOP_EXIT_CODES.includes(seen.exitCode)))
    main.lastCrash = { atMs: ctx.nowMs, detail: msg('common.labelled', { label: name, text: exit }) };
  // If Docker refused the last start, the times still describe the run before it.
  const isRecentExit = ctx.nowMs - seen.finishedAtMs < BACKOFF_RESET_MS;
  if (isRecentExit && seen.finishedAtMs - seen.startedAtMs >= BACKOFF_RESET_MS) sidecar.backoffSteps = 0;
  const delayMs = restartDelayMs(sidecar.backoffSteps, ctx.rng);
  sidecar.backoffSteps += 1;
  sidecar.retryAtMs = ctx.nowMs + delayMs;
  const message = msg('runtime.sidecar-exited', {
    name: extraName(main.identity.name, name),
    exit,
    seconds: seconds(delayMs),
  });
  return { type: 'timeline', kind: seen.isOomKilled ? 'container.oom' : 'container.exited', message };
}

/** Converts the extra containers to their entries in the host record. Fields with their default value are omitted. */
export function reportExtras({ inits, sidecars, seen }: Extras): ExtraState[] {
  const entry = (name: string, phaseIfDown: ExtraState['phase']): ExtraState => {
    const { state, exitCode = 0 } = seen.get(name) ?? {};
    if (state === 'up') return { name, phase: 'running' };
    if (state !== 'down' && phaseIfDown !== 'completed' && phaseIfDown !== 'backoff') return { name, phase: 'waiting' };
    return { name, phase: phaseIfDown, ...(exitCode === 0 ? {} : { exitCode }) };
  };
  const initPhase = (init: Init) => {
    if (isDone(init)) return 'completed';
    return seen.get(init.name)?.exitCode ? 'failed' : 'waiting';
  };
  const isNetworkUp = seen.get(PAUSE)?.state === 'up';
  return [
    ...inits.map((init) => ({ ...entry(init.name, initPhase(init)), isInit: true as const })),
    ...sidecars.map(({ name, retryAtMs, restarts }) => ({
      ...entry(name, isNetworkUp && retryAtMs !== undefined ? 'backoff' : 'stopped'),
      ...(restarts === 0 ? {} : { restarts }),
    })),
  ];
}
