import Type from 'typebox';
import { type Digest, isDigest } from '../../../protocol/digest.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { parseResolvedImage, upstreamOf } from '../../../protocol/images/image-reference.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { DigestSchema, ManifestRecord, RepositoryName } from '../../../protocol/schemas/images/image.ts';
import type { Version } from '../../../protocol/schemas/workloads/version.ts';
import { imagesOf } from '../../../protocol/workloads/extra-containers.ts';
import type { SecretCipher } from '../../foundation/catalog/secret-cipher.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import type { Calls } from '../../foundation/mesh/calls.ts';
import { defineCall } from '../../foundation/mesh/define-call.ts';
import { Tickets } from '../blobs/blob-calls.ts';
import type { BlobPeers } from '../blobs/blob-peers.ts';
import type { HeldTickets } from '../blobs/held-tickets.ts';
import type { ReadRule } from '../blobs/worker-reads.ts';
import { blobsOf, reachedFrom } from './core/sizes.ts';
import type { ImageMetadata } from './image-metadata.ts';
import type { RegistryBackend } from './registry-backend.ts';

/** Asks an uplink for a manifest's record. Its content is then read as a blob. */
export const manifestCall = defineCall('images.worker-manifest', {
  request: Type.Object({ repository: RepositoryName, digest: DigestSchema, tickets: Tickets }),
  response: ManifestRecord,
  // The manifest of one platform may have to come from the upstream.
  timeoutMs: 150_000,
  isEndedByHostLoss: true,
});

export interface WorkerPullsDeps {
  readonly calls: Calls;
  readonly cipher: SecretCipher;
  readonly clock: Clock;
  readonly images: Pick<ImageMetadata, 'manifest' | 'isPrivate'>;
  readonly peers: Pick<BlobPeers, 'uplink'>;
  readonly heldTickets: HeldTickets;
  readonly registry: () => Pick<RegistryBackend, 'manifest'>;
  /** Returns the versions of the replicas that are assigned to a worker. */
  readonly versionsOnWorker: (worker: HostId) => readonly Version[];
}

const purposeOf = (worker: HostId) => `image-ticket/${worker}`;

/** Both ends of a worker's pull. A worker gets an image only by its digest, and only for a replica or with a ticket. */
export class WorkerPulls {
  readonly #deps: WorkerPullsDeps;

  constructor(deps: WorkerPullsDeps) {
    this.#deps = deps;
    const { calls, images } = deps;
    calls.serve(
      manifestCall,
      async ({ repository, digest }, { from, signal }) => {
        await deps.registry().manifest(repository, digest, signal);
        const record = images.manifest(repository, digest);
        if (record === undefined)
          throw new ShoalError('not-found', msg('images.manifest-not-found', { repository, digest }));
        return { ...record, pushedBy: 'mesh', pushedTo: from };
      },
      {
        allowWorker: ({ repository, digest, tickets }, from) =>
          this.#roots(from, repository, tickets).includes(digest) ||
          this.#manifests(from, repository, tickets).some(({ manifests }) => manifests.some(isOf(digest))),
      },
    );
  }

  /** Lets a worker read the blobs of the images that it may pull. */
  readonly readRule: ReadRule = (worker, { repository, digest, tickets = [] }) => {
    if (repository === undefined || this.#deps.images.isPrivate(digest)) return undefined;
    const blob = this.#manifests(worker, repository, tickets).flatMap(blobsOf).find(isOf(digest));
    const origin = upstreamOf(repository) === undefined ? undefined : repository;
    return blob && { digest, sizeBytes: blob.sizeBytes, repository, origin };
  };

  /** On a member, returns a ticket with which one worker can pull a resolved image through any member, for a limited time. */
  issueTicket(worker: HostId, image: string, durationMs: number): string {
    const { cipher, clock } = this.#deps;
    return cipher.encrypt(`${clock.nowMs() + durationMs} ${image}`, purposeOf(worker));
  }

  /** On a worker, gets a manifest's record from an uplink. Returns undefined for a tag. @throws ShoalError forbidden, not-ready */
  async fetchRecord(repository: string, digest: string, signal: AbortSignal): Promise<ManifestRecord | undefined> {
    if (!isDigest(digest)) return undefined;
    const { calls, peers, heldTickets } = this.#deps;
    const request = { repository, digest, tickets: heldTickets.of(repository) };
    return calls.call(peers.uplink(), manifestCall, request, { signal });
  }

  #manifests(worker: HostId, repository: string, tickets: readonly string[]): ManifestRecord[] {
    const find = (digest: Digest) => this.#deps.images.manifest(repository, digest);
    return this.#roots(worker, repository, tickets)
      .flatMap((digest) => find(digest) ?? [])
      .flatMap((root) => reachedFrom(root, find));
  }

  #roots(worker: HostId, repository: string, tickets: readonly string[]): Digest[] {
    const assigned = this.#deps
      .versionsOnWorker(worker)
      .flatMap(imagesOf)
      .flatMap(({ resolvedImage }) => resolvedImage ?? []);
    const names = [...assigned, ...tickets.flatMap((each) => this.#redeem(worker, each))];
    return [...new Set(names)].flatMap((name) => {
      const image = parseResolvedImage(name);
      return image?.repository === repository ? image.digest : [];
    });
  }

  #redeem(worker: HostId, ticket: string): string[] {
    const { cipher, clock } = this.#deps;
    try {
      const [expiresAtMs, ...image] = cipher.decrypt(ticket, purposeOf(worker)).split(' ');
      return clock.nowMs() < Number(expiresAtMs) ? image : [];
    } catch (error) {
      if (error instanceof ShoalError) return [];
      throw error;
    }
  }
}

const isOf = (digest: Digest) => (blob: { readonly digest: Digest }) => blob.digest === digest;
