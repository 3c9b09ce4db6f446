import type { HostId } from '../../protocol/ids.ts';
import type { MeshView } from '../hosts/mesh-view.ts';
import type { Clock } from '../lib/clock.ts';
import type { Log } from '../lib/log.ts';
import { ReconcileLoop } from '../lib/reconcile-loop.ts';
import type { Calls } from '../mesh/calls.ts';
import { rank } from '../mesh/core/rendezvous.ts';
import { copyCall } from './audit-calls.ts';
import { isExpired, overLimit, type Segment } from './core/segments.ts';
import type { SegmentStore } from './segment-store.ts';

/** The number of hosts, apart from the origin, that get a copy. */
const COPIES = 2;

export interface SegmentReplicatorDeps {
  readonly calls: Calls;
  readonly hostId: HostId;
  readonly segments: SegmentStore;
  readonly view: Pick<MeshView, 'aliveIds'>;
  readonly clock: Clock;
  readonly log: Log;
  readonly retentionDays: () => number;
}

/** Deletes expired files, and sends the others to the members that should have them. Copies are sent too, so they outlive their origin. */
export class SegmentReplicator {
  readonly #deps: SegmentReplicatorDeps;
  readonly #loop: ReconcileLoop;
  /** How many bytes of each file need not be sent to a member again. */
  readonly #sentBytes = new Map<HostId, Map<string, number>>();

  constructor(deps: SegmentReplicatorDeps) {
    this.#deps = deps;
    const timing = { soonMs: 250, everyMs: 3_600_000, retryMs: 5_000 };
    this.#loop = new ReconcileLoop({ ...deps, ...timing, what: 'copying the audit log', round: () => this.#round() });
    deps.calls.serve(copyCall, async ({ name, offset, lines }) => {
      if (name.startsWith(`${deps.hostId}.`)) return 0;
      const sizeBytes = await deps.segments.extendCopy(name, offset, Buffer.from(lines));
      if (offset === 0 && lines !== '') this.wake();
      return sizeBytes;
    });
  }

  wake(): void {
    if (!this.#deps.segments.isEmpty) this.#loop.wake();
  }

  /** Asks one member, or all, again what they have, because they may have lost files. */
  recheck(hostId?: HostId): void {
    if (hostId === undefined) this.#sentBytes.clear();
    else this.#sentBytes.delete(hostId);
    this.wake();
  }

  stop(): void {
    this.#loop.stop();
  }

  async #round(): Promise<void> {
    const { segments, view, hostId } = this.#deps;
    await this.#prune();
    const newestFirst = segments.segments.sort((a, b) => b.startMs - a.startMs);
    const transfers = [...Map.groupBy(newestFirst, ({ origin }) => origin)].flatMap(([origin, files]) => {
      const candidates = view.aliveIds().filter((id) => id !== origin);
      return rank(`audit/${origin}`, candidates, COPIES)
        .filter((target) => target !== hostId)
        .map(async (target) => {
          for (const file of files) await this.#send(file, target);
        });
    });
    for (const result of await Promise.allSettled(transfers)) if (result.status === 'rejected') throw result.reason;
  }

  async #send({ name, sizeBytes }: Segment, target: HostId): Promise<void> {
    const sent = this.#sentBytes.get(target) ?? new Map<string, number>();
    this.#sentBytes.set(target, sent);
    let offset = sent.get(name) ?? (await this.#deps.calls.call(target, copyCall, { name, offset: 0, lines: '' }));
    // The second attempt starts at the size that the target reported. If that fails too, one of the two files is damaged.
    for (let attempt = 0; attempt < 2 && offset < sizeBytes; attempt++) {
      const content = await this.#deps.segments.read(name, offset, sizeBytes - offset);
      offset = await this.#deps.calls.call(target, copyCall, { name, offset, lines: content.toString() });
    }
    sent.set(name, sizeBytes);
  }

  async #prune(): Promise<void> {
    const { segments, clock, log, retentionDays } = this.#deps;
    const [days, nowMs] = [retentionDays(), clock.nowMs()];
    const surplus = overLimit(segments.segments);
    if (surplus.length > 0)
      log.warn({ files: surplus.length }, 'the audit log is full, so its oldest files are deleted early');
    for (const { name } of [...surplus, ...segments.segments.filter((segment) => isExpired(segment, days, nowMs))]) {
      await segments.remove(name);
      for (const sent of this.#sentBytes.values()) sent.delete(name);
    }
  }
}
