import type { ContainerState } from '../../../protocol/schemas/foundation/host.ts';
import type { VolumesContext } from './context.ts';
import type { CopyRef } from './core/copies.ts';
import { isContainerOf, usesOfAll } from './core/mounts.ts';

/** After a heal, a host gets the records of a volume well within this time. */
const RECENT_MS = 30_000;

/**
 * Remembers the containers of this host that have just stopped. After a heal, the steward of an app often removes its stale
 * container before the host learns that the copy under it was replaced.
 */
export class RecentWriters {
  readonly #context: VolumesContext;
  #running: readonly ContainerState[] = [];
  /** `atMs` is on the monotonic clock. */
  #stopped: { readonly container: ContainerState; readonly atMs: number }[] = [];

  constructor(context: VolumesContext) {
    this.#context = context;
    context.hostChanges.record.on(({ hostId, containers }) => {
      if (hostId !== context.hostId) return;
      const atMs = context.clock.monotonicMs();
      const running = containers.filter(({ phase }) => phase === 'running');
      const ids = new Set(running.map(({ id }) => id));
      const ended = this.#running.filter(({ id }) => !ids.has(id)).map((container) => ({ container, atMs }));
      this.#stopped = [...this.#stopped.filter((each) => atMs - each.atMs < RECENT_MS), ...ended];
      this.#running = running;
    });
  }

  /** Checks whether a replica that writes to a copy's volume ran on this host a moment ago. */
  hadWriterOf({ stack, volume }: CopyRef): boolean {
    const { records, clock } = this.#context;
    const writers = usesOfAll(records, stack, [volume]).filter(({ mount }) => mount.readOnly !== true);
    return this.#stopped.some(
      ({ container, atMs }) =>
        clock.monotonicMs() - atMs < RECENT_MS && writers.some((use) => isContainerOf(use, container)),
    );
  }
}
