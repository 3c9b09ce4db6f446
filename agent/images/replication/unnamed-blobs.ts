import type { Digest } from '../../../protocol/digest.ts';
import { namespaceOf } from '../../../protocol/image-reference.ts';
import type { Clock } from '../../lib/clock.ts';
import type { SizedBlob } from './replication.ts';

/** Blobs that no manifest names stay this long after their last use: their push may have been interrupted. */
export const UNNAMED_KEPT_MS = 10 * 60_000;
/** Often enough that one that is missed costs nothing. */
const RENEWED_AFTER_MS = 2 * 60_000;
/** No push takes longer. In a busy repository one would keep what another left. */
const PUSH_MS = 6 * 3_600_000;
const REMEMBERED_MAX = 4_096;

interface Unnamed {
  /** Undefined for what was here when the agent started: of which push it is, is forgotten. */
  readonly repository: string | undefined;
  readonly digest: Digest;
  /** What it adds to its namespace: 0 when it was there before. */
  readonly sizeBytes: number;
  /** When a client sent it or asked for it last. */
  readonly sinceMs: number;
  readonly renewedMs: number;
}

/** What clients that push through this host have sent, or need not send, and no manifest names yet. */
export class UnnamedBlobs {
  readonly #clock: Clock;
  /** By repository and digest; the one renewed first comes first. */
  readonly #blobs = new Map<string, Unnamed>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  uploaded(repository: string, blob: SizedBlob): void {
    this.#add(repository, blob);
  }

  /** A client heard that the mesh has it. */
  found(repository: string | undefined, digest: Digest): void {
    this.#add(repository, { digest, sizeBytes: this.#blobs.get(keyOf(repository, digest))?.sizeBytes ?? 0 });
  }

  /** A manifest of the repository names them. */
  named(repository: string, digests: readonly Digest[]): void {
    for (const digest of digests) this.#blobs.delete(keyOf(repository, digest));
  }

  /** A push to the repository goes on, however long it takes. Answers the blobs whose holders have to hear of that now. */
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

  /** They take room, so they count for the quota of their namespace. */
  of(namespace: string): readonly SizedBlob[] {
    return this.#kept().filter(
      ({ repository, sizeBytes }) => sizeBytes > 0 && repository !== undefined && namespaceOf(repository) === namespace,
    );
  }

  #kept(): readonly Unnamed[] {
    const sinceMs = this.#clock.monotonicMs() - UNNAMED_KEPT_MS;
    return [...this.#blobs.values()].filter(({ renewedMs }) => renewedMs > sinceMs);
  }

  #add(repository: string | undefined, { digest, sizeBytes }: SizedBlob): void {
    const nowMs = this.#clock.monotonicMs();
    this.#set({ repository, digest, sizeBytes, sinceMs: nowMs, renewedMs: nowMs });
  }

  #set(blob: Unnamed): void {
    const key = keyOf(blob.repository, blob.digest);
    this.#blobs.delete(key);
    this.#blobs.set(key, blob);
    const [oldest] = this.#blobs.size > REMEMBERED_MAX ? this.#blobs.keys() : [];
    if (oldest !== undefined) this.#blobs.delete(oldest);
  }
}

const keyOf = (repository: string | undefined, digest: Digest): string => `${repository ?? ''}@${digest}`;
