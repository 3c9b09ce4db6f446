import type { Tenant } from '../../../../protocol/schemas/foundation/tenant.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { type LimitSlot, SharedLimit } from '../../../foundation/lib/shared-limit.ts';
import type { BlobStore } from '../../blobs/blob-store/blob-store.ts';
import { RegistryError } from './registry-error.ts';

/** Half of the blob store's uploads. Backups, builds and commits need the rest. */
const SESSIONS_MAX = 128;
/** A session that has had no request for this long gives way to a new one of the same team. */
const ABANDONED_MS = 60_000;

interface Entry {
  readonly repository: string;
  readonly team: string | undefined;
  readonly slot: LimitSlot;
  usedAtMs: number;
}

/** A blob upload in progress. The blob store holds the data, and the session records the repository. */
export interface UploadSession {
  readonly id: string;
  readonly repository: string;
}

/** Tracks the upload sessions of all listeners. The blob store limits their number and expires them. */
export class UploadSessions {
  readonly #store: BlobStore;
  readonly #clock: Clock;
  readonly #limit = new SharedLimit('registry-uploads', SESSIONS_MAX, { hasOuterLimit: true });
  readonly #entries = new Map<string, Entry>();
  readonly #busy = new Set<string>();

  constructor(store: BlobStore, clock: Clock) {
    this.#clock = clock;
    this.#store = store;
  }

  /** @throws ShoalError rate-limited, not-stored */
  async begin(repository: string, tenant: Tenant | undefined): Promise<UploadSession> {
    const team = tenant?.teams[0];
    for (const [id, entry] of this.#entries) {
      const isAbandoned = !this.#busy.has(id) && this.#clock.monotonicMs() - entry.usedAtMs >= ABANDONED_MS;
      const givesWay = isAbandoned && entry.team === team && !this.#limit.hasRoomFor(tenant);
      if (givesWay || this.#store.upload(id) === undefined) await this.end({ id });
    }
    const slot = this.#limit.take(tenant);
    const { id } = await this.#store.beginUpload().catch((error: unknown) => {
      slot.release();
      throw error;
    });
    this.#entries.set(id, { repository, team, slot, usedAtMs: this.#clock.monotonicMs() });
    return { id, repository };
  }

  /** Returns a session. A session of another repository is treated as unknown. @throws RegistryError 404 */
  find(id: string, repository: string): UploadSession {
    if (this.#entries.get(id)?.repository === repository && this.#store.upload(id) !== undefined)
      return { id, repository };
    throw new RegistryError(404, 'BLOB_UPLOAD_UNKNOWN', 'Upload not found in this repository.');
  }

  offsetBytes({ id }: UploadSession): number {
    return this.#store.upload(id)?.offsetBytes ?? 0;
  }

  /** Runs a task with exclusive access to an upload. @throws RegistryError 409 if another request is writing to it */
  async exclusively<T>({ id }: UploadSession, task: () => Promise<T>): Promise<T> {
    if (this.#busy.has(id)) {
      throw new RegistryError(409, 'BLOB_UPLOAD_INVALID', 'Another request is writing to this upload.');
    }
    this.#busy.add(id);
    try {
      return await task();
    } finally {
      this.#busy.delete(id);
      const entry = this.#entries.get(id);
      if (entry !== undefined) entry.usedAtMs = this.#clock.monotonicMs();
    }
  }

  async end({ id }: Pick<UploadSession, 'id'>): Promise<void> {
    this.#entries.get(id)?.slot.release();
    this.#entries.delete(id);
    await this.#store.cancelUpload(id);
  }
}
