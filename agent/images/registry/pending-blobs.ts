import type { Digest } from '../../../protocol/digest.ts';
import { namespaceOf } from '../../../protocol/images/image-reference.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { dropOldest } from '../../foundation/lib/core/drop-oldest.ts';
import type { SizedBlob } from '../blobs/replication/replication.ts';

/** How long an unreferenced blob is kept after its last use, so that an interrupted push can resume. */
export const PENDING_KEPT_MS = 10 * 60_000;
/** Short enough that one missed renewal does no harm. */
const RENEWED_AFTER_MS = 2 * 60_000;
/** The longest that a push may take. Without a limit, other pushes to a busy repository would renew abandoned blobs forever. */
const PUSH_MS = 6 * 3_600_000;
const REMEMBERED_MAX = 4_096;

interface PendingBlob {
  /** Undefined for blobs that were in the store when the agent started, because their repository is unknown. */
  readonly repository: string | undefined;
  readonly digest: Digest;
  /** The size that counts towards the namespace's quota. It is 0 if the mesh already had the blob. */
  readonly sizeBytes: number;
  /** When a client last uploaded the blob or checked that it exists. */
  readonly sinceMs: number;
  readonly renewedMs: number;
}

/** Tracks the blobs of unfinished pushes through this host: those that clients uploaded or skipped, and that no manifest references yet. */
export class PendingBlobs {
  readonly #clock: Clock;
  /** Keyed by repository and digest, least recently renewed first. */
  readonly #blobs = new Map<string, PendingBlob>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  uploaded(repository: string, blob: SizedBlob): void {
    this.#add(repository, blob);
  }

  /** Records that a client found the blob in the mesh and will skip uploading it. */
  found(repository: string | undefined, digest: Digest): void {
    this.#add(repository, { digest, sizeBytes: this.#blobs.get(keyOf(repository, digest))?.sizeBytes ?? 0 });
  }

  /** Whether a recent push uploaded or found the blob in this repository. */
  has(repository: string | undefined, digest: Digest): boolean {
    const blob = this.#blobs.get(keyOf(repository, digest));
    return blob !== undefined && blob.sinceMs > this.#clock.monotonicMs() - PUSH_MS;
  }

  /** Stops tracking blobs, because a manifest in the repository now references them. */
  referenced(repository: string, digests: readonly Digest[]): void {
    for (const digest of digests) this.#blobs.delete(keyOf(repository, digest));
  }

  /** Records that a push to the repository is still active. Returns the blobs that are due to be touched on their holders. */
  renew(repository: string): readonly Digest[] {
    const nowMs = this.#clock.monotonicMs();
    const due = this.#kept().filter(
      (blob) =>
        (blob.repository ?? repository) === repository &&
        blob.renewedMs <= nowMs - RENEWED_AFTER_MS &&
        blob.sinceMs > nowMs - PUSH_MS,
    );
    for (const blob of due) this.#set({ ...blob, renewedMs: nowMs });
    return due.map(({ digest }) => digest);
  }

  /** Returns the pending blobs that count towards a namespace's quota. */
  of(namespace: string): readonly SizedBlob[] {
    return this.#kept().filter(
      ({ repository, sizeBytes }) => sizeBytes > 0 && repository !== undefined && namespaceOf(repository) === namespace,
    );
  }

  #kept(): readonly PendingBlob[] {
    const sinceMs = this.#clock.monotonicMs() - PENDING_KEPT_MS;
    return [...this.#blobs.values()].filter(({ renewedMs }) => renewedMs > sinceMs);
  }

  #add(repository: string | undefined, { digest, sizeBytes }: SizedBlob): void {
    const nowMs = this.#clock.monotonicMs();
    this.#set({ repository, digest, sizeBytes, sinceMs: nowMs, renewedMs: nowMs });
  }

  #set(blob: PendingBlob): void {
    const key = keyOf(blob.repository, blob.digest);
    this.#blobs.delete(key);
    this.#blobs.set(key, blob);
    dropOldest(this.#blobs, REMEMBERED_MAX);
  }
}

const keyOf = (repository: string | undefined, digest: Digest): string => `${repository ?? ''}@${digest}`;
