import { ShoalError } from '../../protocol/errors.ts';
import type { Engine } from '../docker/engine.ts';
import type { Clock } from '../lib/clock.ts';
import { Limiter } from '../lib/limiter.ts';
import type { Log } from '../lib/log.ts';
import { pause } from '../lib/pause.ts';
import type { Store } from '../mesh/store.ts';

const PREFIX = 'shells/';
/** The delay before retrying when Docker is unavailable. */
const RETRY_MS = 5_000;
/** Orphans are ended in parallel, because a process that ignores SIGHUP takes seconds to end. */
const END_CONCURRENCY = 8;

export interface ExecTrackerDeps {
  readonly engine: Pick<Engine, 'endExec'>;
  readonly store: Store;
  readonly clock: Clock;
  readonly log: Log;
}

/**
 * Stores the exec id of each shell on disk, from before its process starts until it has ended. If the agent is killed, Docker
 * keeps these processes running, so the agent ends them when it starts again.
 */
export class ExecTracker {
  readonly #deps: ExecTrackerDeps;
  readonly #stopped = new AbortController();

  constructor(deps: ExecTrackerDeps) {
    this.#deps = deps;
  }

  /** Ends the processes that a previous run of the agent left behind. Retries until Docker responds. */
  async start(): Promise<void> {
    const { log } = this.#deps;
    let ids = await this.#storedIds();
    if (ids.length === 0) return;
    log.info({ count: ids.length }, 'ending orphaned shell processes');
    const { signal } = this.#stopped;
    const ending = new Limiter(END_CONCURRENCY);
    for (; ids.length > 0 && !signal.aborted; await pause(this.#deps.clock, RETRY_MS, signal)) {
      const haveEnded = await Promise.all(ids.map((id) => ending.run(() => this.#end(id))));
      ids = ids.filter((_id, index) => haveEnded[index] !== true);
      if (ids.length === 0) return;
    }
  }

  stop(): void {
    this.#stopped.abort();
  }

  /** Stores the id of a process that is about to start. @throws ShoalError not-stored */
  async track(execId: string): Promise<void> {
    await this.#deps.store.write([{ type: 'put', key: PREFIX + execId, value: new Uint8Array(0) }]);
  }

  /** Deletes the id of a process that has ended. A failed write is ignored, because the next start cleans it up. */
  async untrack(execId: string): Promise<void> {
    await this.#deps.store.write([{ type: 'del', key: PREFIX + execId }]).catch(() => {});
  }

  /** Returns the stored ids. If the store fails or is already closed, logs a warning and returns those read so far. */
  async #storedIds(): Promise<string[]> {
    const { store, log } = this.#deps;
    const ids: string[] = [];
    try {
      for await (const [key] of store.entries(PREFIX)) ids.push(key.slice(PREFIX.length));
    } catch (error) {
      log.warn({ error }, 'could not look up orphaned shell processes');
    }
    return ids;
  }

  async #end(execId: string): Promise<boolean> {
    try {
      await this.#deps.engine.endExec(execId, this.#stopped.signal);
    } catch (error) {
      if (error instanceof ShoalError) return false;
      throw error;
    }
    await this.untrack(execId);
    return true;
  }
}
