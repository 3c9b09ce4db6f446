import { ShoalError } from '../../../../protocol/errors.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { isUplinkMethod, type WorkerAdmission } from '../transport.ts';

const OPEN_MAX = { call: limits.workerCalls, stream: limits.workerStreams };

/** Decides what a transport serves for workers. */
export class WorkerGate {
  readonly #admission: WorkerAdmission | undefined;
  readonly #open = new Map<string, number>();

  constructor(admission: WorkerAdmission | undefined) {
    this.#admission = admission;
  }

  /** Checks whether a peer is a worker, even an evicted one. */
  covers(peer: HostId): boolean {
    return this.#admission?.stateOf(peer) !== undefined;
  }

  /** Returns the handler of an uplink method, or one that refuses. */
  find<Handler>(peer: HostId, method: string, handlers: ReadonlyMap<string, Handler>) {
    const isEvicted = this.#admission?.stateOf(peer) !== 'admitted';
    if (!isEvicted && isUplinkMethod(method)) return handlers.get(method);
    return async (): Promise<never> => {
      if (isEvicted) throw new ShoalError('evicted', msg('hosts.not-ready-evicted'));
      this.refuse(peer, method);
      throw new ShoalError('forbidden', msg('uplink.refused', { what: method }));
    };
  }

  refuse(peer: HostId, method: string): void {
    this.#admission?.onRefused(peer, method);
  }

  /** Counts a call or stream until the returned function is called. Returns undefined if the worker is at its limit. */
  take(peer: HostId, kind: 'call' | 'stream'): (() => void) | undefined {
    const key = `${kind} ${peer}`;
    const count = () => this.#open.get(key) ?? 0;
    if (count() >= OPEN_MAX[kind]) return undefined;
    this.#open.set(key, count() + 1);
    return () => void (count() > 1 ? this.#open.set(key, count() - 1) : this.#open.delete(key));
  }
}
