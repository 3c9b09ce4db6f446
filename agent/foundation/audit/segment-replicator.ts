import type { HostId } from '../../../protocol/ids.ts';
import type { MeshView } from '../hosts/mesh-view.ts';
import type { Clock } from '../lib/clock.ts';
import type { Controller, Controllers } from '../lib/controllers/controller.ts';
import type { Log } from '../lib/log.ts';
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
  readonly view: Pick<MeshView, 'aliveIds' | 'isDraining'>;
  readonly controllers: Controllers;
  readonly clock: Clock;
  readonly log: Log;
  readonly retentionDays: () => number;
}

/** Deletes expired files, and sends the others to the members that should have them. Copies are sent too, so they outlive their origin. */
export class SegmentReplicator {
  /** Its keys are the hosts that wrote the files. */
  readonly controller: Controller;
  readonly #deps: SegmentReplicatorDeps;
  /** How many bytes of each file need not be sent to a member again. */
  readonly #sentBytes = new Map<HostId, Map<string, number>>();

  constructor(deps: SegmentReplicatorDeps) {
    this.#deps = deps;
    this.controller = deps.controllers.define({
      name: 'audit-copies',
      keys: () => deps.segments.segments.map(({ origin }) => origin),
      debounceMs: 250,
      retry: { firstMs: 5_000, maxMs: 30_000 },
      reconcile: (origin, signal) => this.#reconcile(origin, signal),
    });
    deps.calls.serve(copyCall, async ({ name, offset, lines }) => {
      if (name.startsWith(`${deps.hostId}.`)) return 0;
      const sizeBytes = await deps.segments.extendCopy(name, offset, Buffer.from(lines));
      if (offset === 0 && lines !== '') this.controller.wakeAll();
      return sizeBytes;
    });
  }

  /** Asks one member, or all, again what they have, because they may have lost files. */
  recheck(hostId?: HostId): void {
    if (hostId === undefined) this.#sentBytes.clear();
    else this.#sentBytes.delete(hostId);
    this.controller.wakeAll();
  }

  async #reconcile(origin: string, signal: AbortSignal): Promise<void> {
    const { segments, view, hostId } = this.#deps;
    await this.#prune(origin);
    const newestFirst = segments.segments
      .filter((file) => file.origin === origin)
      .sort((a, b) => b.startMs - a.startMs);
    const others = view.aliveIds().filter((id) => id !== origin);
    // Drained hosts may be removed together, sooner than they could pass their copies on.
    const targets = rank(`audit/${origin}`, others, others.length)
      .toSorted((a, b) => Number(view.isDraining(a)) - Number(view.isDraining(b)))
      .slice(0, COPIES);
    const transfers = targets.map(async (target) => {
      for (const file of newestFirst) if (target !== hostId) await this.#send(file, target, signal);
    });
    for (const result of await Promise.allSettled(transfers)) if (result.status === 'rejected') throw result.reason;
  }

  async #send({ name, sizeBytes }: Segment, target: HostId, signal: AbortSignal): Promise<void> {
    const { calls } = this.#deps;
    const sent = this.#sentBytes.get(target) ?? new Map<string, number>();
    this.#sentBytes.set(target, sent);
    let offset = sent.get(name) ?? (await calls.call(target, copyCall, { name, offset: 0, lines: '' }, { signal }));
    // The second attempt starts at the size that the target reported. If that fails too, one of the two files is damaged.
    for (let attempt = 0; attempt < 2 && offset < sizeBytes; attempt++) {
      const content = await this.#deps.segments.read(name, offset, sizeBytes - offset);
      offset = await calls.call(target, copyCall, { name, offset, lines: content.toString() }, { signal });
    }
    sent.set(name, sizeBytes);
  }

  async #prune(origin: string): Promise<void> {
    const { segments, clock, log, retentionDays } = this.#deps;
    const days = retentionDays();
    const nowMs = clock.nowMs();
    const files = segments.segments.filter((file) => file.origin === origin);
    const surplus = overLimit(files);
    if (surplus.length > 0)
      log.warn({ files: surplus.length }, 'the audit log is full, so its oldest files are deleted early');
    for (const { name } of [...surplus, ...files.filter((segment) => isExpired(segment, days, nowMs))]) {
      await segments.remove(name);
      for (const sent of this.#sentBytes.values()) sent.delete(name);
    }
  }
}
