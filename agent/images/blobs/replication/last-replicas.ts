/**
 * A blob outlasts the removal of a host if another member has pinned it, and that member is alive and not draining. A cached copy can be
 * evicted at any time. A draining member does not count, because two of them could each be removed for the other's copy.
 */

import type { Digest } from '../../../../protocol/digest.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { Calls } from '../../../foundation/mesh/calls.ts';
import { heldCall, LOCATED_MAX } from '../blob-calls.ts';
import type { BlobPeers } from '../blob-peers.ts';
import type { BlobBucket } from '../blob-references.ts';
import type { LocalBlobIndex } from './local-blob-index.ts';
import { chunks, type Replication } from './replication.ts';

export interface LastReplicasDeps {
  readonly peers: BlobPeers;
  readonly calls: Calls;
  readonly localIndex: Pick<LocalBlobIndex, 'sizeOf' | 'isPinned'>;
  readonly replication: Pick<Replication, 'locate'>;
  readonly blobBucket: () => BlobBucket;
}

interface Found {
  readonly digests: ReadonlySet<Digest>;
  /** Says how to keep them. */
  readonly advice: Message;
}

/** Finds the blobs that the mesh would lose with a host. */
export class LastReplicas {
  readonly #deps: LastReplicasDeps;

  constructor(deps: LastReplicasDeps) {
    this.#deps = deps;
    const { calls, localIndex } = deps;
    calls.serve(heldCall, async ({ digests }) => ({
      held: digests
        .filter((digest) => localIndex.sizeOf(digest) !== undefined)
        .map((digest) => ({ digest, isPinned: localIndex.isPinned(digest) })),
    }));
  }

  /** Returns those of these blobs that only this host has. If it does not respond, it may have any blob that the others lack. */
  async on(hostId: HostId, needed: Iterable<Digest>, signal: AbortSignal): Promise<Found> {
    const { peers } = this.#deps;
    const host = peers.nameOf(hostId);
    const staying = peers.alive().filter((other) => other !== hostId && !peers.isDraining(other));
    // A worker has only a cache.
    const left = peers.members().includes(hostId)
      ? await this.#unlocated(hostId, [...new Set(needed)], staying, signal)
      : new Set<Digest>();
    // Trackers learn about a new replica with a delay, and forget all when they restart.
    for (const other of staying)
      for (const { digest, isPinned } of (await this.#heldBy(other, left, signal)) ?? [])
        if (isPinned) left.delete(digest);
    const held = await this.#heldBy(hostId, left, signal);
    if (held === undefined) return { digests: left, advice: msg('images.last-replicas-unreachable', { host }) };
    const advice = msg(peers.isDraining(hostId) ? 'images.last-replicas-moving' : 'images.last-replicas', { host });
    return { digests: new Set(held.map(({ digest }) => digest)), advice };
  }

  /** Returns the blobs that, according to their trackers, are neither pinned on a staying host nor left to the bucket. */
  async #unlocated(hostId: HostId, digests: readonly Digest[], staying: readonly HostId[], signal: AbortSignal) {
    const { replication, blobBucket } = this.#deps;
    const left = new Set<Digest>();
    for (const batch of chunks(digests, LOCATED_MAX)) {
      signal.throwIfAborted();
      const located = await replication.locate(batch);
      for (const digest of batch) {
        const pinned = (located.get(digest)?.holders ?? []).flatMap((each) => (each.isPinned ? each.hostId : []));
        // A host unpins such a blob only after the bucket has confirmed it.
        const isInBucket = blobBucket().mayEvict(digest) && !pinned.includes(hostId);
        if (!isInBucket && !pinned.some((holder) => staying.includes(holder))) left.add(digest);
      }
    }
    return left;
  }

  /** Returns undefined if the host does not respond. */
  async #heldBy(hostId: HostId, digests: ReadonlySet<Digest>, signal: AbortSignal) {
    const held = [];
    for (const batch of chunks([...digests], LOCATED_MAX)) {
      const response = await this.#deps.calls.tryCall(hostId, heldCall, { digests: batch }, { signal });
      if (response === undefined) return undefined;
      held.push(...response.held);
    }
    return held;
  }
}
