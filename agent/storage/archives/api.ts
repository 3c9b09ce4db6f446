import type { Actor } from '../../foundation/catalog/core/permission.ts';
import type { Archive } from '../../foundation/lib/archive-file.ts';

/** What routes use of the archives module. */
export interface SeedsApi {
  readonly seeds: {
    /** Stores a tar archive as a seed, and returns its id. The volume need not exist. */
    add(stack: string, volume: string, tar: Archive, actor: Actor, signal: AbortSignal): Promise<string>;
  };
}
