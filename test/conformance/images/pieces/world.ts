import { createHash, randomBytes } from 'node:crypto';
import type { Clock } from '../../../../agent/foundation/lib/clock.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import { systemClock } from '../../../../agent/foundation/lib/system-clock.ts';
import { TokenBucket } from '../../../../agent/foundation/lib/token-bucket.ts';
import { type HostIdentity, newIdentity } from '../../../../agent/foundation/mesh/libp2p/identity.ts';
import type { FetchPiece } from '../../../../agent/images/blobs/blobs.ts';
import { pieceRange } from '../../../../agent/images/blobs/core/pieces.ts';
import { BufferPool } from '../../../../agent/images/blobs/pieces/buffer-pool.ts';
import { type HostCertificate, makeCertificate } from '../../../../agent/images/blobs/pieces/certificate.ts';
import { PieceClient } from '../../../../agent/images/blobs/pieces/piece-client.ts';
import { PieceServer } from '../../../../agent/images/blobs/pieces/piece-server.ts';
import { listen } from '../../../../agent/images/registry/thread/listen.ts';
import { type Digest, isDigest } from '../../../../protocol/digest.ts';
import { FakePieceStore } from '../../../framework/piece-store-fake.ts';

const sha256 = (bytes: Uint8Array): string => createHash('sha256').update(bytes).digest('hex');

function digestOf(bytes: Uint8Array): Digest {
  const text = `sha256:${sha256(bytes)}`;
  if (!isDigest(text)) throw new Error('no digest');
  return text;
}

/** A blob of random bytes. */
export interface Blob {
  readonly bytes: Buffer;
  readonly digest: Digest;
  piece(n: number): Buffer;
}

export function randomBlob(sizeBytes: number): Blob {
  const bytes = randomBytes(sizeBytes);
  const piece = (n: number) => {
    const { start, end } = pieceRange(sizeBytes, n);
    return bytes.subarray(start, end);
  };
  return { bytes, digest: digestOf(bytes), piece };
}

/** One host's piece server, client and store. */
export interface Host {
  readonly identity: HostIdentity;
  readonly certificate: HostCertificate;
  readonly store: FakePieceStore;
  readonly server: PieceServer;
  readonly port: number;
  readonly client: PieceClient;
  readonly caps: { readonly upload: TokenBucket; readonly download: TokenBucket };
}

/** Creates hosts with piece servers on loopback. Call `close` when done. */
export class World {
  readonly #hosts: Host[] = [];
  readonly #listeners = new DisposableStack();

  async host(clock: Clock = systemClock): Promise<Host> {
    const identity = await newIdentity();
    const certificate = makeCertificate(identity.privateKey, clock.nowMs());
    const store = new FakePieceStore();
    const caps = { upload: new TokenBucket(clock, undefined), download: new TokenBucket(clock, undefined) };
    const buffers = new BufferPool(clock);
    const server = new PieceServer({
      store,
      certificate,
      upload: caps.upload,
      buffers,
      clock,
      log: silentLog,
    });
    const client = new PieceClient({ store, certificate, download: caps.download, buffers, clock });
    const { at } = this.#listeners.use(
      await listen('pieces', { address: '127.0.0.1', port: 0 }, server.accept, silentLog),
    );
    const host: Host = { identity, certificate, store, server, port: at.port, client, caps };
    this.#hosts.push(host);
    return host;
  }

  /** Creates two hosts that know each other as members. */
  async pair(clock: Clock = systemClock): Promise<{ readonly sender: Host; readonly receiver: Host }> {
    const [sender, receiver] = [await this.host(clock), await this.host(clock)];
    introduce(sender, receiver);
    return { sender, receiver };
  }

  async close(): Promise<void> {
    for (const { client } of this.#hosts) client.close();
    this.#listeners.dispose();
    for (const { server } of this.#hosts) server.close();
  }
}

export function introduce(...hosts: readonly Host[]): void {
  const ids = hosts.map((host) => host.identity.hostId);
  for (const host of hosts) {
    host.server.setMembers(ids);
    host.client.setMembers(ids);
  }
}

/** Builds a request for one piece of a blob from `sender`. */
export function ask(sender: Host, blob: Blob, piece: number, port = sender.port): FetchPiece {
  return {
    digest: blob.digest,
    sizeBytes: blob.bytes.length,
    piece,
    sha256: sha256(blob.piece(piece)),
    from: { hostId: sender.identity.hostId, addresses: ['127.0.0.1'], port },
  };
}
