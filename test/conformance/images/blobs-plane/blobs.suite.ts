import { randomFillSync } from 'node:crypto';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { BlobStoreEvent } from '../../../../agent/images/blobs/blob-store/blob-store.ts';
import type { Blobs, FetchOrigin, FetchPiece, PieceSource } from '../../../../agent/images/blobs/blobs.ts';
import { pieceCountOf, pieceRange } from '../../../../agent/images/blobs/core/pieces.ts';
import type { Upstream } from '../../../../agent/images/registry/upstream/upstream.ts';
import type { Digest } from '../../../../protocol/digest.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { waitFor } from '../../../framework/wait.ts';
import { digestOf, sha256Of } from '../blobs/content.ts';

const KiB = 1_024;
const PIECE = 256 * KiB;
const MANIFEST_TYPE = 'application/vnd.oci.image.manifest.v1+json';
const never = new AbortController().signal;

export interface FixtureHost {
  readonly hostId: HostId;
  readonly blobs: Blobs;
  readonly upstream: Upstream;
  readonly source: PieceSource;
  /** Stops the host, so that it no longer serves pieces. */
  stop(): Promise<void>;
}

/** Two hosts and an upstream registry. */
export interface Fixture {
  readonly hosts: readonly [FixtureHost, FixtureHost];
  readonly upstreamUrl: string;
  /** Adds a blob to the upstream registry. */
  addBlob(bytes: Buffer): void;
  addManifest(repository: string, tag: string, bytes: Buffer, mediaType: string): void;
  /** The blob requests that the upstream registry received. */
  blobRequests(): number;
  dispose(): Promise<void>;
}

/** The `Blobs` contract, run on each implementation. */
export function blobsSuite(name: string, start: () => Promise<Fixture>): void {
  describe(`Blobs: ${name}`, () => {
    let fixture: Fixture;
    let sender: FixtureHost;
    let receiver: FixtureHost;

    beforeEach(async () => {
      fixture = await start();
      [sender, receiver] = fixture.hosts;
      const members = [sender.hostId, receiver.hostId];
      await Promise.all(fixture.hosts.map(({ blobs }) => blobs.setMembers(members)));
    });

    afterEach(() => fixture.dispose());

    const blobOf = (sizeBytes: number) => {
      const bytes = randomFillSync(Buffer.alloc(sizeBytes));
      return { bytes, digest: digestOf(bytes), sizeBytes, pieces: pieceCountOf(sizeBytes) };
    };
    type Blob = ReturnType<typeof blobOf>;

    const sha256OfPiece = ({ bytes, sizeBytes }: Blob, piece: number): string => {
      const { start: from, end } = pieceRange(sizeBytes, piece);
      return sha256Of(bytes.subarray(from, end));
    };

    const ask = (blob: Blob, piece: number): FetchPiece => {
      const { digest, sizeBytes } = blob;
      return { digest, sizeBytes, piece, sha256: sha256OfPiece(blob, piece), from: sender.source };
    };

    const fromOrigin = ({ digest, sizeBytes }: Blob, pieces: readonly number[]): FetchOrigin => {
      const access = { url: fixture.upstreamUrl, login: undefined };
      return { digest, sizeBytes, access, repository: 'library/nginx', pieces };
    };

    it('stores, reads and lists small blobs', async () => {
      const bytes = Buffer.from('{"a":"manifest"}');
      const digest = await sender.blobs.write(bytes);
      expect(digest).toBe(digestOf(bytes));
      expect(Buffer.from(await sender.blobs.readAll(digest, 100))).toEqual(bytes);
      expect(await sender.blobs.list()).toMatchObject([{ digest, sizeBytes: bytes.length, isComplete: true }]);
      await sender.blobs.pin([digest], true);
      expect(await sender.blobs.usage()).toMatchObject({ blobs: 1, pinnedBytes: bytes.length });
      expect(await sender.blobs.verify(digest, never)).toBe('intact');
      await sender.blobs.remove([digest]);
      expect(await sender.blobs.list()).toEqual([]);
    });

    it('refuses to read a blob that is missing, incomplete or over the size limit', async () => {
      const blob = blobOf(PIECE * 2);
      await expect(sender.blobs.readAll(blob.digest, 10)).rejects.toMatchObject({ code: 'not-found' });
      await sender.blobs.open(blob.digest, blob.sizeBytes);
      await expect(sender.blobs.readAll(blob.digest, blob.sizeBytes)).rejects.toMatchObject({ code: 'not-found' });
      await expect(sender.blobs.open(blob.digest, 7)).rejects.toMatchObject({ code: 'conflict' });
      const digest = await sender.blobs.write(Buffer.alloc(100));
      await expect(sender.blobs.readAll(digest, 99)).rejects.toMatchObject({ code: 'too-large' });
    });

    it('transfers a blob between hosts piece by piece', async () => {
      const blob = blobOf(5 * PIECE + 100);
      await sender.blobs.write(blob.bytes);
      await receiver.blobs.open(blob.digest, blob.sizeBytes);
      const order = Array.from({ length: blob.pieces }, (_, piece) => piece).reverse();
      const got = await Promise.all(order.map((piece) => receiver.blobs.fetchPiece(ask(blob, piece), never)));
      expect(got.every(({ ok }) => ok)).toBe(true);
      expect(await receiver.blobs.complete(blob.digest)).toEqual({ ok: true });
      expect(blob.bytes.equals(await receiver.blobs.readAll(blob.digest, blob.sizeBytes))).toBe(true);
      expect(await receiver.blobs.stats()).toMatchObject({ downloadedBytes: blob.sizeBytes, wastedBytes: 0 });
      expect(await sender.blobs.stats()).toMatchObject({ uploadedBytes: blob.sizeBytes, downloadedBytes: 0 });
    });

    it('serves pieces while the blob is still arriving', async () => {
      const blob = blobOf(3 * PIECE);
      fixture.addBlob(blob.bytes);
      await Promise.all(fixture.hosts.map(({ blobs }) => blobs.open(blob.digest, blob.sizeBytes)));
      await sender.blobs.fetchOrigin(fromOrigin(blob, [1]), () => {}, never);
      expect(await receiver.blobs.fetchPiece(ask(blob, 1), never)).toEqual({ ok: true, bytes: PIECE });
      expect(await receiver.blobs.fetchPiece(ask(blob, 0), never)).toEqual({ ok: false, reason: 'absent' });
      const { have, sha256 } = await receiver.blobs.open(blob.digest, blob.sizeBytes);
      expect([...have]).toEqual([0b010]);
      expect(sha256).toEqual(['', sha256OfPiece(blob, 1), '']);
    });

    it('rejects a piece with a wrong hash and counts it as wasted', async () => {
      const blob = blobOf(2 * PIECE);
      await sender.blobs.write(blob.bytes);
      await receiver.blobs.open(blob.digest, blob.sizeBytes);
      const wrong = { ...ask(blob, 0), sha256: sha256OfPiece(blob, 1) };
      expect(await receiver.blobs.fetchPiece(wrong, never)).toEqual({ ok: false, reason: 'corrupt' });
      expect(await receiver.blobs.stats()).toMatchObject({ wastedBytes: PIECE });
      expect(await receiver.blobs.fetchPiece(ask(blob, 0), never)).toEqual({ ok: true, bytes: PIECE });
    });

    it('neither sends pieces to a non-member nor fetches from one', async () => {
      const blob = blobOf(PIECE);
      await sender.blobs.write(blob.bytes);
      await receiver.blobs.open(blob.digest, blob.sizeBytes);
      const unreachable = { ok: false, reason: 'unreachable' };
      await sender.blobs.setMembers([sender.hostId]);
      expect(await receiver.blobs.fetchPiece(ask(blob, 0), never)).toEqual(unreachable);
      await sender.blobs.setMembers([sender.hostId, receiver.hostId]);
      await receiver.blobs.setMembers([receiver.hostId]);
      expect(await receiver.blobs.fetchPiece(ask(blob, 0), never)).toEqual(unreachable);
    });

    it('reports an unreachable host and a cancelled fetch', async () => {
      const blob = blobOf(PIECE);
      await sender.blobs.write(blob.bytes);
      await receiver.blobs.open(blob.digest, blob.sizeBytes);
      const cancelled = { ok: false, reason: 'cancelled' };
      expect(await receiver.blobs.fetchPiece(ask(blob, 0), AbortSignal.abort())).toEqual(cancelled);
      await sender.stop();
      expect(await receiver.blobs.fetchPiece(ask(blob, 0), never)).toEqual({ ok: false, reason: 'unreachable' });
    });

    it('fetches consecutive pieces from an upstream in one request and reports each hash', async () => {
      const blob = blobOf(4 * PIECE);
      fixture.addBlob(blob.bytes);
      await receiver.blobs.open(blob.digest, blob.sizeBytes);
      const reported: [number, string][] = [];
      await receiver.blobs.fetchOrigin(fromOrigin(blob, [0, 1, 2, 3]), (...piece) => reported.push(piece), never);
      expect(reported).toEqual([0, 1, 2, 3].map((piece) => [piece, sha256OfPiece(blob, piece)]));
      expect(fixture.blobRequests()).toBe(1);
      expect(await receiver.blobs.complete(blob.digest)).toEqual({ ok: true });
      expect(await receiver.blobs.stats()).toMatchObject({ originBytes: blob.sizeBytes, downloadedBytes: 0 });
    });

    it('fails with the error code that matches the upstream failure', async () => {
      const blob = blobOf(PIECE);
      await receiver.blobs.open(blob.digest, blob.sizeBytes);
      const fetching = receiver.blobs.fetchOrigin(fromOrigin(blob, [0]), () => {}, never);
      await expect(fetching).rejects.toMatchObject({ code: 'not-found' });
      const cancelled = receiver.blobs.fetchOrigin(fromOrigin(blob, [0]), () => {}, AbortSignal.abort());
      await expect(cancelled).rejects.toMatchObject({ code: 'interrupted' });
    });

    it('resolves tags and fetches manifests from upstreams', async () => {
      const { upstream } = receiver;
      const access = { url: fixture.upstreamUrl, login: undefined };
      const bytes = Buffer.from('{"schemaVersion":2}');
      fixture.addManifest('library/nginx', '1.27', bytes, MANIFEST_TYPE);
      const digest = digestOf(bytes);
      expect(await upstream.resolve(access, 'library/nginx', '1.27', never)).toBe(digest);
      const manifest = await upstream.manifest(access, 'library/nginx', digest, never);
      expect(manifest).toMatchObject({ digest, mediaType: MANIFEST_TYPE });
      expect(bytes.equals(manifest.bytes)).toBe(true);
      const absent = upstream.resolve(access, 'library/nginx', 'no-such-tag', never);
      await expect(absent).rejects.toMatchObject({ code: 'not-found' });
    });

    it('emits store events in order, before the call returns', async () => {
      const reported: string[] = [];
      receiver.blobs.onEvent((event) => reported.push(event.type));
      const digest = await receiver.blobs.write(Buffer.from('small'));
      expect(reported).toEqual(['stored']);
      const removing = receiver.blobs.remove([digest]);
      await Promise.all([removing, receiver.blobs.write(Buffer.from('small'))]);
      expect(reported).toEqual(['stored', 'removed', 'stored']);
      expect(await receiver.blobs.list()).toMatchObject([{ digest, isComplete: true }]);
    });

    it('emits an event when a blob becomes complete', async () => {
      const stored: Digest[] = [];
      const onEvent = (event: BlobStoreEvent) => {
        if (event.type === 'stored') stored.push(event.digest);
      };
      const stop = receiver.blobs.onEvent(onEvent);
      const blob = blobOf(PIECE + 1);
      await sender.blobs.write(blob.bytes);
      const small = await receiver.blobs.write(Buffer.from('small'));
      await receiver.blobs.open(blob.digest, blob.sizeBytes);
      for (const piece of [0, 1]) await receiver.blobs.fetchPiece(ask(blob, piece), never);
      await receiver.blobs.complete(blob.digest);
      await waitFor('both events', () => stored.length === 2);
      expect(stored).toEqual([small, blob.digest]);
      stop();
      await receiver.blobs.write(Buffer.from('unheard'));
      await receiver.blobs.list();
      expect(stored).toHaveLength(2);
    });
  });
}
