import { ShoalError } from '../../../protocol/errors.ts';
import type { Engine } from '../../foundation/docker/engine.ts';
import type { Controllers, Result } from '../../foundation/lib/controllers/controller.ts';
import type { Log } from '../../foundation/lib/log.ts';
import type { Store } from '../../foundation/mesh/store.ts';

const PREFIX = 'shells/';
/** The delay before retrying when Docker is unavailable. */
const RETRY_MS = 5_000;
/** Orphans are ended in parallel, because a process that ignores SIGHUP takes seconds to end. */
const END_CONCURRENCY = 8;

export interface ExecTrackerDeps {
  readonly engine: Pick<Engine, 'endExec'>;
  readonly store: Store;
  readonly controllers: Controllers;
  readonly log: Log;
}

/**
 * Stores the exec id of each shell on disk, from before its process starts until it has ended. If the agent is killed, Docker
 * keeps these processes running, so the agent ends them when it starts again.
 */
export class ExecTracker {
  readonly #deps: ExecTrackerDeps;
  readonly #orphans = new Set<string>();

  constructor(deps: ExecTrackerDeps) {
    this.#deps = deps;
    deps.controllers.define({
      name: 'orphaned-shells',
      keys: () => this.#orphans,
      concurrency: END_CONCURRENCY,
      reconcile: (execId, signal) => this.#end(execId, signal),
    });
  }

  /** Stores the id of a process that is about to start. A failed write is ignored, because users need a shell to free a full disk. */
  async track(execId: string): Promise<void> {
    await this.#deps.store.write([{ type: 'put', key: PREFIX + execId, value: new Uint8Array(0) }]).catch(() => {});
  }

  /** Deletes the id of a process that has ended. A failed write is ignored, because the next start cleans it up. */
  async untrack(execId: string): Promise<void> {
    await this.#deps.store.write([{ type: 'del', key: PREFIX + execId }]).catch(() => {});
  }

  /** Finds the processes that a previous run of the agent left behind. If the store fails, it logs a warning. */
  async load(): Promise<void> {
    const { store, log } = this.#deps;
    try {
      for await (const [key] of store.entries(PREFIX)) this.#orphans.add(key.slice(PREFIX.length));
    } catch (error) {
      log.warn({ error }, 'could not look up orphaned shell processes');
    }
    if (this.#orphans.size > 0) log.info({ count: this.#orphans.size }, 'ending orphaned shell processes');
  }

  async #end(execId: string, signal: AbortSignal): Promise<Result> {
    try {
      await this.#deps.engine.endExec(execId, signal);
    } catch (error) {
      if (error instanceof ShoalError) return { requeueAfterMs: RETRY_MS };
      throw error;
    }
    await this.untrack(execId);
    this.#orphans.delete(execId);
  }
}
