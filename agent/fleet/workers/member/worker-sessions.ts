import { ShoalError } from '../../../../protocol/errors.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { AuditServices } from '../../../foundation/audit/index.ts';
import type { CatalogServices } from '../../../foundation/catalog/index.ts';
import type { HostsServices } from '../../../foundation/hosts/index.ts';
import { supportedFeatureRecords } from '../../../foundation/hosts/records.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import type { Controller } from '../../../foundation/lib/controllers/controller.ts';
import { TokenBucket } from '../../../foundation/lib/token-bucket.ts';
import type { RequestOf } from '../../../foundation/mesh/define-call.ts';
import type { MeshServices } from '../../../foundation/mesh/index.ts';
import type { MeshService } from '../../../foundation/mesh/mesh-service.ts';
import type { Transport } from '../../../foundation/mesh/transport.ts';
import type { RelayRoutes } from '../../../foundation/mesh/worker/relay.ts';
import { notConnected } from '../../../foundation/mesh/worker/relay.ts';
import { HEARTBEAT_MS, heartbeatCall, helloCall, recordCall, SILENCE_MS, WRITES_MAX } from '../uplink-calls.ts';
import type { ViewSenderDeps } from './view-sender.ts';
import { ViewSender, withPrefixes } from './view-sender.ts';

export type WorkerSessionsDeps = ViewSenderDeps &
  MeshServices &
  CatalogServices &
  HostsServices &
  AuditServices & { readonly hostId: HostId; readonly transport: Transport; readonly clock: Clock };

const KiB = 1024;
/** What one worker may send to one member. Writes count by record, and by each 16 KiB. */
const rates = {
  sessions: { burst: 10, perS: 0.2 },
  heartbeats: { burst: 50, perS: 10 },
  writes: { burst: 2 * WRITES_MAX, perS: 2 },
  auditEntries: { burst: 100, perS: 1 / 60 },
  /** Further events that use no team's share count as surplus. A team's own hosts have this rate together. */
  events: { burst: 300, perS: 1 / 600 },
  relayedBytesPerS: 8 * KiB * KiB,
  recordBytesPerS: 256 * KiB,
  /** Every record costs each member a signature check, however small it is. */
  recordCostBytes: 16 * KiB,
} as const;
/** A worker needs two uplinks. During a failover, two former ones may still list it. */
const UPLINKS_MAX = 4;
/** Views wait longer on a member with many workers, so that it computes at most 100 a second. A call to a worker does not wait. */
const VIEW_DEBOUNCE_MS = { least: 100, perWorker: 10 };

/** Lets every worker make a call. The handler checks its session. */
export const forWorkers = { allowWorker: () => true };
const tooFast = () => new ShoalError('rate-limited', msg('uplink.too-fast'));

/** Makes this member an uplink: it keeps the sessions of workers, sends them their views, and publishes their host records. */
export class WorkerSessions {
  readonly routes: RelayRoutes;
  readonly #deps: WorkerSessionsDeps;
  readonly #mesh: MeshService;
  readonly #sessions = new Map<HostId, { readonly views: ViewSender; missedBeats: number }>();
  /** These outlast a session, or a worker could reset them. */
  readonly #budgets = new Map<string, ReturnType<typeof newBudget>>();
  readonly #views: Controller;
  readonly #expiry: Controller;

  constructor(deps: WorkerSessionsDeps, mesh: MeshService) {
    this.#deps = deps;
    this.#mesh = mesh;
    const { calls, catalog, cipher, relay, view, hostChanges, controllers } = deps;
    catalog.onChange((keys) => this.#sessions.size > 0 && this.#invalidate(withPrefixes(keys)));
    hostChanges.record.on(({ hostId }) => this.#invalidate([hostId]));
    for (const source of [hostChanges.status, hostChanges.liveness, hostChanges.members, cipher.keyAdded])
      source.on(() => this.#invalidate());
    this.#views = controllers.define({
      name: 'worker-views',
      keys: () => this.#sessions.keys(),
      // A worker that does not respond must not delay the views of others.
      concurrency: Number.POSITIVE_INFINITY,
      reconcile: (worker) => this.#sessions.get(worker as HostId)?.views.flush(),
    });
    this.#expiry = controllers.define({
      name: 'worker-sessions',
      keys: () => this.#sessions.keys(),
      reconcile: (worker) => (this.#keep(worker as HostId) ? { requeueAfterMs: HEARTBEAT_MS } : {}),
    });
    hostChanges.members.on((evicted) => {
      for (const worker of evicted) this.#budgets.delete(worker);
      for (const worker of evicted) this.#end(worker);
    });
    calls.serve(helloCall, (hello, { from }) => this.#hello(from, hello), forWorkers);
    calls.serve(heartbeatCall, ({ session }, { from }) => this.#heartbeat(from, session), forWorkers);
    calls.serve(recordCall, (record, { from, signal }) => this.#publish(from, record, signal), forWorkers);
    for (const refusals of [calls.workerRefused, relay.refused])
      refusals.on((worker: HostId, method: string) => this.audit(worker, 'workerCall', method));
    calls.workerInputRefused.on((worker, field) => this.audit(worker, 'workerInput', field));
    // Every member sees a false record, and only its uplinks report it.
    hostChanges.workers.distrusted.on((worker, claim) => {
      if (claim === 'bid' || this.#sessions.has(worker)) this.audit(worker, 'workerClaim', claim);
    });
    this.routes = {
      isWorker: (hostId) => view.isWorker(hostId),
      hopsTo: (to) => {
        const views = this.#sessions.get(to)?.views;
        if (views !== undefined) return views.flush().then(() => [to]);
        return view.isWorker(to) ? view.uplinksOf(to) : [to];
      },
      admit: async (worker, sizeBytes, signal) => {
        this.#require(worker);
        await this.#budgetOf(worker).relayedBytes.take(sizeBytes, signal);
      },
    };
  }

  /** Runs a worker's change within its rate, and then sends it the view with the result. @throws ShoalError rate-limited */
  async change<Result>(worker: HostId, cost: number, run: () => Promise<Result>): Promise<Result> {
    const views = this.#require(worker);
    if (!this.#deps.isReady()) throw new ShoalError('not-ready', msg('catalog.not-synced'));
    if (!this.#budgetOf(worker).writes.take(cost)) throw tooFast();
    const result = await run();
    await views.flush().catch(() => undefined);
    return result;
  }

  /** Counts an event of a shared worker, or of a team's own hosts. Returns false if there have been too many. */
  takeEvent(workerOrTeam: string): boolean {
    return this.#budgetOf(workerOrTeam).events.take();
  }

  /** Records a refusal in the audit log, and returns its error. */
  audit(worker: HostId, action: string, what: string): ShoalError {
    const { audit, view, transport } = this.#deps;
    if (view.isHost(worker) && this.#budgetOf(worker).auditEntries.take()) {
      const actor = actorOf(view.nameOf(worker));
      const source = transport.nat.sourceOf(worker);
      audit.record({
        actor,
        source,
        action,
        target: what,
        result: 'denied',
        code: 'forbidden',
        details: [`id=${worker}`],
      });
    }
    return new ShoalError('forbidden', msg('uplink.refused', { what }));
  }

  #invalidate(changed?: readonly string[]): void {
    const delayMs = Math.max(VIEW_DEBOUNCE_MS.least, VIEW_DEBOUNCE_MS.perWorker * this.#sessions.size);
    for (const [worker, { views }] of this.#sessions) if (views.invalidate(changed)) this.#views.wake(worker, delayMs);
  }

  #hello(worker: HostId, { session, key, features }: RequestOf<typeof helloCall>) {
    const { view, isReady, catalog, log } = this.#deps;
    if (!view.isWorker(worker)) throw new ShoalError('invalid-request', msg('mesh.unknown-method'));
    if (!isReady()) throw new ShoalError('not-ready', msg('catalog.not-synced'));
    if (this.#isSurplus(worker) || !this.#budgetOf(worker).sessions.take()) throw tooFast();
    const isNew = !this.#sessions.has(worker);
    const views = new ViewSender(this.#deps, worker, session, Buffer.from(key, 'hex'));
    this.#sessions.set(worker, { views, missedBeats: 0 });
    views.failed.on(() => this.#sessions.get(worker)?.views === views && this.#end(worker));
    if (isNew) this.#mesh.setWorkerSessions([...this.#sessions.keys()]);
    this.#views.wake(worker, 0);
    this.#expiry.wake(worker, HEARTBEAT_MS);
    const featuresKey = supportedFeatureRecords.key(worker);
    if (catalog.get(featuresKey)?.value.features.join() !== features.join())
      this.change(worker, 1, () => catalog.commit(catalog.draft([{ key: featuresKey, value: { features } }]))).catch(
        (error) => log.warn({ error, worker }, 'cannot store the features of a worker'),
      );
    return { incarnation: this.#mesh.state.hosts.get(worker)?.signed.incarnation ?? 0 };
  }

  #heartbeat(worker: HostId, id: string) {
    const { view, isReady } = this.#deps;
    if (!this.#budgetOf(worker).heartbeats.take()) throw tooFast();
    const session = this.#sessions.get(worker);
    const hasSession = session?.views.session === id;
    if (hasSession) session.missedBeats = 0;
    const { majority, isolated } = view.conditions();
    return { hasSession, isSettled: isReady() && majority && !isolated };
  }

  async #publish(
    worker: HostId,
    { incarnation, sequence, ...sent }: RequestOf<typeof recordCall>,
    signal: AbortSignal,
  ) {
    this.#require(worker);
    const payload = new TextEncoder().encode(sent.payload);
    const signature = Buffer.from(sent.signature, 'base64');
    await this.#budgetOf(worker).recordBytes.take(Math.max(payload.length, rates.recordCostBytes), signal);
    if (!(await this.#mesh.publishWorker({ hostId: worker, incarnation, sequence, payload, signature })))
      throw this.audit(worker, 'workerRecord', 'invalid host record');
  }

  /** Counts intervals instead of time, so that a pause of this agent ends no session. Returns whether the session goes on. */
  #keep(worker: HostId): boolean {
    const session = this.#sessions.get(worker);
    if (session === undefined) return false;
    session.missedBeats += 1;
    if (session.missedBeats * HEARTBEAT_MS <= SILENCE_MS && !this.#isSurplus(worker)) return true;
    this.#end(worker);
    return false;
  }

  /** The rates apply on each member, so the number of a worker's uplinks is limited too. */
  #isSurplus(worker: HostId): boolean {
    return this.#deps.view.uplinksOf(worker).filter((id) => id !== this.#deps.hostId).length >= UPLINKS_MAX;
  }

  #end(worker: HostId): void {
    if (!this.#sessions.delete(worker)) return;
    this.#deps.transport.drop(worker);
    this.#mesh.setWorkerSessions([...this.#sessions.keys()]);
  }

  #require(worker: HostId): ViewSender {
    const views = this.#sessions.get(worker)?.views;
    if (views === undefined) throw notConnected();
    return views;
  }

  #budgetOf(worker: string) {
    const budget = this.#budgets.get(worker) ?? newBudget(this.#deps.clock);
    this.#budgets.set(worker, budget);
    return budget;
  }
}

/** Returns the name under which a worker appears in the audit log. */
const actorOf = (hostName: string): string => `worker:${hostName}`;

/** A token bucket that refuses instead of waiting. It starts full. */
class Allowance {
  readonly #clock: Clock;
  readonly #rate: { readonly burst: number; readonly perS: number };
  #left: number;
  #filledAtMs: number;

  constructor(clock: Clock, rate: { readonly burst: number; readonly perS: number }) {
    this.#clock = clock;
    this.#rate = rate;
    this.#left = rate.burst;
    this.#filledAtMs = clock.monotonicMs();
  }

  /** Returns false, and takes nothing, if too little is left. */
  take(amount = 1): boolean {
    const nowMs = this.#clock.monotonicMs();
    this.#left = Math.min(this.#rate.burst, this.#left + ((nowMs - this.#filledAtMs) * this.#rate.perS) / 1_000);
    this.#filledAtMs = nowMs;
    if (this.#left < amount) return false;
    this.#left -= amount;
    return true;
  }
}

const newBudget = (clock: Clock) => ({
  sessions: new Allowance(clock, rates.sessions),
  heartbeats: new Allowance(clock, rates.heartbeats),
  writes: new Allowance(clock, rates.writes),
  auditEntries: new Allowance(clock, rates.auditEntries),
  events: new Allowance(clock, rates.events),
  relayedBytes: new TokenBucket(clock, rates.relayedBytesPerS),
  recordBytes: new TokenBucket(clock, rates.recordBytesPerS),
});
