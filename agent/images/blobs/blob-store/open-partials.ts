import type { PartialFile } from './partial-file.ts';

/** How many partial blobs may keep their files open. Each uses two file descriptors. */
const OPEN_MAX = 64;

/** Closes the files of the least recently used partial blobs. */
export class OpenPartials {
  readonly #recent = new Set<PartialFile>();

  used(partial: PartialFile): void {
    this.#recent.delete(partial);
    this.#recent.add(partial);
    for (const oldest of this.#recent) {
      if (this.#recent.size <= OPEN_MAX) return;
      this.#recent.delete(oldest);
      void oldest.closeIfIdle().catch(() => undefined);
    }
  }

  forget(partial: PartialFile): void {
    this.#recent.delete(partial);
  }
}
