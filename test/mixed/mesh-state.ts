import type { ApiItem } from '../../protocol/api-client.ts';
import type { Client } from './client.ts';
import type { Run } from './run.ts';

/** After every member sees all hosts as ready, this much time passes before the mesh counts as healthy. */
const RECOVERY_MS = 15_000;
/** How long the members may take to see each other after the last fault has ended. */
const HEAL_DEADLINE_MS = 150_000;
/** A write has reached every host, and has started what it starts, after this long. */
export const SPREAD_MS = 2_000;

/** An inventory is taken whenever the mesh settles, and this often while it stays settled. */
const INVENTORY_MS = 60_000;

/** The time from a fault until the mesh had recovered from it. */
interface Outage {
  readonly fromMs: number;
  untilMs: number;
  readonly isSplit: boolean;
  /** The host, if only its agent was down. */
  readonly agentOf: string | undefined;
}

export type Operation = ApiItem<'listOperations'>;

/**
 * Knows which guarantees apply now. A mesh is *healthy* if it has no fault and has recovered from the last one. It is *settled* if it is
 * healthy, and no write, operation, push or build is under way.
 */
export class MeshState {
  readonly #run: Run;
  readonly #outages: Outage[] = [];
  #faults = 0;
  #healthyFromMs = 0;
  #writes = 0;
  #writeEndedMs = 0;
  #isIdle = false;
  #inventoryAtMs = 0;
  /** The operations that were running at the last look. */
  running: readonly Operation[] = [];
  /** The pushes and builds that were under way at the last look. */
  building: readonly { readonly stack: string }[] = [];
  /** Changes with each write and fault. */
  epoch = 0;
  /** The most that the clock of a host was wrong. */
  clockErrorMs = 0;
  /** When the latest fault was undone. */
  faultEndedMs = 0;

  constructor(run: Run) {
    this.#run = run;
  }

  isHealthySince(atMs: number): boolean {
    return this.#healthyFromMs <= atMs;
  }

  /** When each fault began. */
  get faultTimesMs(): readonly number[] {
    return this.#outages.map(({ fromMs }) => fromMs);
  }

  wasHealthy(fromMs: number, untilMs: number): boolean {
    return this.#outages.every((outage) => outage.untilMs <= fromMs || outage.fromMs > untilMs);
  }

  /** Checks whether the only faults in that time were agents that were down, on other hosts than this one. */
  wasHealthyFor(host: string, fromMs: number, untilMs: number): boolean {
    return this.#outages.every(
      (outage) => outage.untilMs <= fromMs || outage.fromMs > untilMs || (outage.agentOf ?? host) !== host,
    );
  }

  /** Checks whether hosts that ran could not reach each other at some time since then. */
  wasSplitSince(atMs: number): boolean {
    return this.#outages.some(({ isSplit, untilMs }) => isSplit && untilMs >= atMs);
  }

  /** Checks whether an outage of at least `minMs` has lasted until some time since then. */
  hadOutageSince(atMs: number, minMs: number): boolean {
    return this.#outages.some(({ fromMs, untilMs }) => untilMs >= atMs && untilMs - fromMs >= minMs);
  }

  /** Returns when every member must know a write from `atMs`: a moment later, or else once the mesh has recovered from its faults. */
  knownToAllMs(atMs: number): number {
    let knownMs = atMs + SPREAD_MS;
    for (const { fromMs, untilMs } of this.#outages) if (fromMs <= knownMs) knownMs = Math.max(knownMs, untilMs);
    return knownMs;
  }

  get isHealthy(): boolean {
    return this.isHealthySince(this.#run.world.nowMs());
  }

  /** Whether every member of a healthy mesh knows all writes that have ended. Only one other may be under way. */
  get haveWritesSpread(): boolean {
    return this.#writes <= 1 && this.#writeEndedMs < this.#run.world.nowMs() - SPREAD_MS;
  }

  get isSettled(): boolean {
    return this.isHealthy && this.#isIdle;
  }

  /** Returns the function to call when the fault has been undone. */
  beginFault(isSplit = false, agentOf?: string): () => void {
    this.#faults += 1;
    this.epoch += 1;
    this.#isIdle = false;
    this.#healthyFromMs = Number.POSITIVE_INFINITY;
    this.#outages.push({ fromMs: this.#run.world.nowMs(), untilMs: Number.POSITIVE_INFINITY, isSplit, agentOf });
    return () => {
      this.#faults -= 1;
      this.faultEndedMs = this.#run.world.nowMs();
    };
  }

  /** Returns the function to call when the write has its response. A refused write leaves the mesh settled. */
  beginWrite(): (wasRefused: boolean) => void {
    const wasIdle = this.#isIdle;
    const epoch = ++this.epoch;
    this.#writes += 1;
    this.#isIdle = false;
    return (wasRefused) => {
      this.#writes -= 1;
      if (!wasRefused) this.#writeEndedMs = this.#run.world.nowMs();
      else if (epoch === this.epoch) this.#isIdle = wasIdle;
    };
  }

  /** Looks at the mesh through one member. Call it about once a second. */
  async look(admin: Client): Promise<void> {
    const { world, permits } = this.#run;
    const [startMs, epoch] = [world.nowMs(), this.epoch];
    if (this.#faults === 0 && this.#healthyFromMs === Number.POSITIVE_INFINITY) await this.#awaitRecovery();
    const page = await admin.get('listOperations', { query: { state: 'running' } });
    if (page === undefined) return;
    // A push may wait for a member for any time.
    this.running = page.items.filter((operation) => operation.kind !== 'push' || operation.paused === undefined);
    await this.#run.operations.follow(admin, page.items);
    if (!this.isHealthySince(startMs) || this.#writes > 0) return;
    const hasSpread = this.#writeEndedMs < startMs - SPREAD_MS;
    if (!hasSpread) return;
    const busy = new Set(this.running.map((operation) => ('stack' in operation ? operation.stack : '*')));
    this.building = await this.#listBuilding(admin);
    for (const { stack } of this.building) busy.add(stack);
    if (epoch !== this.epoch) return;
    const isIdle = busy.size === 0;
    if (isIdle && (!this.#isIdle || startMs > this.#inventoryAtMs + INVENTORY_MS)) {
      this.#inventoryAtMs = startMs;
      await this.#run.intent.look(admin);
      if (epoch === this.epoch) await this.#run.issuedTokens.look();
      if (epoch !== this.epoch) return;
    }
    this.#isIdle = isIdle;
    permits.close(startMs, world.nowMs(), busy);
  }

  async #awaitRecovery(): Promise<void> {
    const { world, journal, members } = this.#run;
    const epoch = this.#outages.length;
    for (const member of members) {
      const admin = this.#run.client('admin', member);
      const hosts = await admin.list('listHosts');
      const unwell = hosts.find(({ status, engine }) => status !== 'alive' || engine.state !== 'ready');
      const { isolated = false } = (await admin.get('getMesh')) ?? {};
      if (hosts.length > 0 && unwell === undefined && !isolated) continue;
      const kind = isolated ? 'isolated' : (unwell?.status ?? 'no response');
      if (this.#faults === 0 && world.nowMs() > this.faultEndedMs + HEAL_DEADLINE_MS)
        journal.fail('mesh heals', kind, `${member} sees ${JSON.stringify(unwell)}`);
      return;
    }
    if (epoch !== this.#outages.length) return;
    this.#healthyFromMs = world.nowMs() + RECOVERY_MS;
    for (const outage of this.#outages) outage.untilMs = Math.min(outage.untilMs, this.#healthyFromMs);
  }

  async #listBuilding(admin: Client): Promise<{ readonly stack: string }[]> {
    const { features } = this.#run.layout;
    const isActive = (state = '') => ['queued', 'running', 'building', 'pending', 'deploying'].includes(state);
    const stacks = features.includes('git') ? await admin.list('listStacks') : [];
    const builds = features.includes('builds') ? await admin.list('listBuilds') : [];
    return [
      ...stacks.flatMap(({ name, git }) => (isActive(git?.push?.state) ? { ...git?.push, stack: name } : [])),
      ...builds.filter(({ state, deploy }) => isActive(state) || isActive(deploy?.state)),
    ];
  }
}
