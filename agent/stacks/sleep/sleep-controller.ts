import { type Message, msg } from '../../../protocol/messages/message.ts';
import type { App } from '../../../protocol/schemas/workloads/app.ts';
import { writeDuration } from '../../../protocol/units.ts';
import { countReadyReplicas } from '../../../protocol/workloads/container-status.ts';
import { countFinished } from '../../../protocol/workloads/ended-replicas.ts';
import { type Catalog, catalogViewOf, type Stored } from '../../foundation/catalog/catalog.ts';
import { timestamp } from '../../foundation/catalog/core/verdict.ts';
import type { Steward } from '../../foundation/catalog/steward.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import type { EventRecorder } from '../../foundation/events/event-recorder.ts';
import { isReachable } from '../../foundation/hosts/core/placed-container.ts';
import type { HostsServices } from '../../foundation/hosts/index.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { type Controller, type Result, watch } from '../../foundation/lib/controllers/controller.ts';
import { elapsedMs } from '../../foundation/lib/elapsed.ts';
import { portsToWake } from '../../traffic/ingress/core/awaited-ports.ts';
import { liveRoutes } from '../../traffic/ingress/core/live-routes.ts';
import { floatingRecords } from '../../traffic/ingress/floating/records.ts';
import type { IngressServices } from '../../traffic/ingress/index.ts';
import { isStackStopped } from '../../workloads/apps/core/stopped-stacks.ts';
import { appRecords } from '../../workloads/apps/records.ts';
import { afterAsking, nextStep, type Observed, type Step, WAKE_MS } from './core/next-step.ts';
import { desiredReplicas, keyOf, needOf, obstacleOf, sleepAfterMsOf, type Unit, usesSleep } from './core/units.ts';
import type { SleepingApps } from './sleeping-apps.ts';

export interface SleepControllerDeps
  extends Pick<HostsServices, 'controllers' | 'view'>,
    Pick<IngressServices, 'routeTable' | 'routeTableChanged'> {
  readonly catalog: Catalog;
  readonly steward: Pick<Steward, 'change'>;
  readonly events: Pick<EventRecorder, 'record'>;
  readonly clock: Clock;
  readonly apps: SleepingApps;
  readonly askProxies: (unit: Unit) => Promise<Parameters<typeof afterAsking>[1]>;
}

/** What a steward knows about an app besides its record. A new steward waits a whole idle time. */
interface Memory {
  isWanted: boolean;
  readySinceMs?: number | undefined;
  /** The last reason for staying awake that an event gave. */
  reported?: string | undefined;
}

/** Moves each app of this steward through the phases of its sleep. The app's controller removes and places the containers. */
export class SleepController {
  readonly #deps: SleepControllerDeps;
  readonly #memories = new Map<string, Memory>();
  readonly #controller: Controller;

  constructor(deps: SleepControllerDeps) {
    const { apps } = deps;
    this.#deps = deps;
    this.#controller = deps.controllers.define({
      name: 'sleep',
      watches: [
        watch(apps.changed, (keys) => keys),
        watch(deps.routeTableChanged, () => apps.keys()),
        watchRecords(deps.catalog, [floatingRecords], () => apps.keys()),
      ],
      keys: () => apps.keys(),
      stewardKey: (key) => `${appRecords.prefix()}${key}`,
      requires: ['synced', 'host-records'],
      retry: { firstMs: 200, maxMs: 5_000 },
      reconcile: (key) => this.#reconcile(key),
      forget: (key) => this.#memories.delete(key),
    });
  }

  /** Notes that a proxy holds a request for an app. The proxy repeats that every second. */
  want(key: string): void {
    const memory = this.#memories.get(key);
    if (memory === undefined) return;
    memory.isWanted = true;
    this.#controller.wake(key);
  }

  async #reconcile(key: string): Promise<Result> {
    const { catalog, apps, routeTable, askProxies } = this.#deps;
    const [stack = '', name = ''] = key.split('/');
    if (isStackStopped(catalogViewOf(catalog), stack)) return void this.#memories.delete(key);
    const stored = catalog.get(appRecords.key(stack, name));
    const unit = apps.unitsIn(stack).find((each) => each.apps.some((app) => app.name === name));
    if (stored === undefined || unit === undefined || !usesSleep(stored.value)) {
      this.#memories.delete(key);
      if (stored?.value.sleep !== undefined) await this.#enter(stored, 'awake');
      return;
    }
    const memory = this.#memories.get(key) ?? { isWanted: false };
    this.#memories.set(key, memory);
    const obstacle = obstacleOf(catalogViewOf(catalog), stored.value, unit, routeTable());
    const observed = this.#observe(stored.value, unit, memory, obstacle);
    let step = nextStep(observed);
    if (step === 'ask') step = obstacle ? { reason: obstacle } : afterAsking(observed, await askProxies(unit));
    if (step.to !== undefined && !(await this.#enter(stored, step.to))) return { requeueAfterMs: 0 };
    this.#report(stored.value, observed, step, memory);
    if (step.to === 'awake') memory.readySinceMs = undefined;
    return { requeueAfterMs: step.waitMs };
  }

  #observe(app: App, unit: Unit, memory: Memory, obstacle: Message | undefined): Observed {
    const { catalog, view, clock } = this.#deps;
    const phase = app.sleep?.phase ?? 'awake';
    const need = needOf(catalogViewOf(catalog), app, unit, clock.nowMs());
    const containers = view.containersOf(app.stack, app.name).filter((c) => c.appUid === app.uid && isReachable(c));
    const ready = countReadyReplicas(containers);
    const isReady = ready > 0 && ready >= desiredReplicas(app) - countFinished(app);
    const nowMs = clock.monotonicMs();
    const isInterrupted = phase === 'asleep' || (phase === 'awake' && need !== undefined);
    memory.readySinceMs = isReady && !isInterrupted ? (memory.readySinceMs ?? nowMs) : undefined;
    if (phase === 'awake' || phase === 'waking') memory.isWanted = false;
    return {
      phase,
      phaseAgeMs: app.sleep === undefined ? 0 : elapsedMs(clock, app.sleep.since),
      sleepAfterMs: sleepAfterMsOf(unit),
      isWanted: memory.isWanted,
      // An app that is awake reports its obstacle only once it is due to sleep, because its routes may follow its deploy.
      need: need ?? (phase === 'awake' ? undefined : obstacle),
      hasSchedules: unit.apps.some(({ deployments }) => deployments.some(({ autoscale }) => autoscale?.schedules)),
      hasReadyReplica: ready > 0,
      readyMs: memory.readySinceMs === undefined ? undefined : nowMs - memory.readySinceMs,
    };
  }

  /** Returns false, and writes nothing, if the app has changed since it was observed. */
  async #enter({ key, value, revision }: Stored<App>, phase: NonNullable<Step['to']>): Promise<boolean> {
    const { catalog, steward, clock } = this.#deps;
    const { sleep: _old, ...app } = value;
    const ports = portsToWake(liveRoutes(catalogViewOf(catalog), app.stack, app.name));
    let isCurrent = false;
    await steward.change(key, () => {
      isCurrent = catalog.get(key)?.revision === revision;
      const sleep = phase !== 'awake' && { sleep: { phase, since: timestamp({ nowMs: clock.nowMs() }), ports } };
      return isCurrent ? [{ key, value: { ...app, ...sleep } }] : [];
    });
    return isCurrent;
  }

  #report(app: App, { phase, sleepAfterMs, hasReadyReplica }: Observed, { to, reason }: Step, memory: Memory): void {
    const record = (kind: string, message: Message) =>
      this.#deps.events.record({ kind, message, stack: app.stack, app: app.name });
    const names = { app: keyOf(app) };
    if (to === 'asleep') {
      memory.reported = undefined;
      record('app.sleeping', msg('sleep.event-slept', { ...names, duration: writeDuration(sleepAfterMs) }));
    } else if (phase === 'waking' && to === 'awake' && !hasReadyReplica) {
      record('app.wake-failed', msg('sleep.event-late', { ...names, duration: writeDuration(WAKE_MS) }));
    } else if (reason !== undefined && to === 'waking') {
      record('app.waking', msg('sleep.event-waking', { ...names, reason }));
    } else if (reason !== undefined && memory.reported !== reason.code) {
      memory.reported = reason.code;
      record('app.kept-awake', msg('sleep.event-kept-awake', { ...names, reason }));
    }
  }
}
