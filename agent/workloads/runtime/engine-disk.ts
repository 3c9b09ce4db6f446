import { ShoalError } from '../../../protocol/errors.ts';
import type { Engine } from '../../foundation/docker/engine.ts';
import type { Machine } from './machine.ts';

/** Measures the disk space that Docker has left for pulling images. */
export class EngineDisk {
  readonly #engine: Pick<Engine, 'dataRoot'>;
  readonly #machine: Pick<Machine, 'freeDiskBytes'>;
  readonly #stopped = new AbortController();
  #directories: readonly string[] = [];

  constructor(engine: Pick<Engine, 'dataRoot'>, machine: Pick<Machine, 'freeDiskBytes'>) {
    this.#engine = engine;
    this.#machine = machine;
  }

  /** Asks Docker where it keeps its data. Call it whenever the engine has started. If Docker fails, the last result is kept. */
  async locate(): Promise<void> {
    try {
      const root = await this.#engine.dataRoot(this.#stopped.signal);
      // Docker downloads layers into `tmp`, which may be a file system of its own.
      this.#directories = [root, `${root}/tmp`];
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
    }
  }

  /** Docker's data directory, once it is known. */
  get dataRoot(): string | undefined {
    return this.#directories[0];
  }

  stop(): void {
    this.#stopped.abort();
  }

  /** Returns undefined if the agent cannot see Docker's directories. */
  async freeBytes(): Promise<number | undefined> {
    const sizes = await Promise.all(this.#directories.map((path) => this.#machine.freeDiskBytes(path)));
    const known = sizes.filter((size) => size !== undefined);
    return known.length === 0 ? undefined : Math.min(...known);
  }
}
