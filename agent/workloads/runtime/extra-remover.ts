import { ShoalError } from '../../../protocol/errors.ts';
import type { ContainerId } from '../../../protocol/ids.ts';
import { extraName, extrasOf, PAUSE } from '../../../protocol/workloads/extra-containers.ts';
import type { Engine } from '../../foundation/docker/engine.ts';
import type { Log } from '../../foundation/lib/log.ts';
import { unlessLost } from './call-errors.ts';
import type { ContainerIdentity } from './core/container.ts';
import type { Seen } from './core/extras.ts';
import { STOP_GRACE_MS } from './core/transitions.ts';

export interface ExtraRemoverDeps {
  readonly engine: Pick<Engine, 'stop' | 'remove'>;
  readonly log: Log;
  /** Runs before a container is removed, so that its last log lines can be saved. */
  readonly beforeRemove: (identity: ContainerIdentity, engineId: string, extra: string) => Promise<void>;
}

/** Stops and removes extra containers. The pause container goes last: Docker keeps its volumes while others mount them. */
export class ExtraRemover {
  readonly #deps: ExtraRemoverDeps;
  readonly #stopped = new AbortController();
  readonly #sweeping = new Set<ContainerId>();

  constructor(deps: ExtraRemoverDeps) {
    this.#deps = deps;
  }

  stop(): void {
    this.#stopped.abort();
  }

  /** Stops extra containers in parallel, each with its own grace period. */
  async stopExtras({ name: mainName, spec }: ContainerIdentity, names: readonly string[]): Promise<void> {
    const graceOf = (name: string) => extrasOf(spec).find((extra) => extra.name === name)?.stopGraceMs ?? STOP_GRACE_MS;
    await Promise.all(names.map((name) => this.#stop(extraName(mainName, name), graceOf(name))));
  }

  /** Removes a replica whose main container has stopped. Sidecars outlive it, so that they can ship its last output. */
  async removeAround(identity: ContainerIdentity, removeMain: () => Promise<void>): Promise<void> {
    const { engine, beforeRemove } = this.#deps;
    const { signal } = this.#stopped;
    const names = extrasOf(identity.spec).map(({ name }) => name);
    await this.stopExtras(identity, names).catch(unlessLost);
    for (const name of names) {
      await beforeRemove(identity, extraName(identity.name, name), name);
      await engine.remove(extraName(identity.name, name), signal);
    }
    await removeMain();
    if (names.length > 0) await engine.remove(extraName(identity.name, PAUSE), signal);
  }

  /** Removes what is left of a replica without a main container, after a failed create, a crash or a `docker rm`. */
  async sweep(containerId: ContainerId, seen: Seen): Promise<void> {
    if (this.#sweeping.has(containerId)) return;
    this.#sweeping.add(containerId);
    const remove = async (engineId: string) => {
      await this.#stop(engineId, STOP_GRACE_MS).catch(unlessLost);
      await this.#deps.engine.remove(engineId, this.#stopped.signal);
    };
    try {
      await Promise.all([...seen].flatMap(([name, { engineId }]) => (name === PAUSE ? [] : remove(engineId))));
      const pause = seen.get(PAUSE);
      if (pause !== undefined) await remove(pause.engineId);
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      this.#deps.log.debug({ container: containerId, code: error.code }, 'will retry removing leftover containers');
    } finally {
      this.#sweeping.delete(containerId);
    }
  }

  #stop(engineId: string, graceMs: number): Promise<void> {
    return this.#deps.engine.stop(engineId, graceMs, this.#stopped.signal);
  }
}
