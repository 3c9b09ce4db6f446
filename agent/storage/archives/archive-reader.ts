import Type from 'typebox';
import type { Digest } from '../../../protocol/digest.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { StoredArchive } from '../../../protocol/schemas/data/backups/stored-data.ts';
import { Bytes } from '../../../protocol/schemas/foundation/common.ts';
import { DigestSchema } from '../../../protocol/schemas/images/image.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import type { Log } from '../../foundation/lib/log.ts';
import { exchangeBytes, ignore, sendBytes } from '../../foundation/mesh/byte-streams.ts';
import type { Calls } from '../../foundation/mesh/calls.ts';
import { defineCall, defineStream } from '../../foundation/mesh/define-call.ts';
import type { Blobs } from '../../images/blobs/blobs.ts';
import type { BlobsServices } from '../../images/blobs/index.ts';
import type { ByteRange } from '../../images/blobs/private-blobs.ts';
import type { StoredBlob } from './core/archives-of.ts';
import { decrypt, keyPurposeOf } from './encryption.ts';

const readStream = defineStream('archives.read', {
  request: Type.Object({ digest: DigestSchema, sizeBytes: Bytes, start: Bytes, end: Bytes }),
  timeoutMs: 5_000,
});
const verifyCall = defineCall('archives.verify', {
  request: Type.Object({ digest: DigestSchema }),
  response: Type.Object({ isIntact: Type.Boolean() }),
  timeoutMs: 3_600_000,
});

export interface ArchiveReaderDeps extends Pick<CatalogServices, 'cipher'>, BlobsServices {
  readonly blobs: Blobs;
  readonly calls: Calls;
  readonly log: Log;
}

/** Streams archives from the hosts that have them, without storing them on this one. */
export class ArchiveReader {
  readonly #deps: ArchiveReaderDeps;

  constructor(deps: ArchiveReaderDeps) {
    this.#deps = deps;
    const { calls, blobs, privateBlobs } = deps;
    calls.serveStream(readStream, ({ start, end, ...blob }, { signal }) => (stream) => {
      void sendBytes(stream.on('error', ignore).resume(), privateBlobs.read(blob, signal, { start, end })).then(() =>
        stream.end(),
      );
    });
    calls.serve(verifyCall, ({ digest }, { signal }) =>
      blobs.verify(digest, signal).then((state) => ({ isIntact: state === 'intact' })),
    );
  }

  /**
   * Yields the content of an archive. If a host fails, the next one continues.
   *
   * @throws ShoalError conflict if no host has an intact copy
   */
  async *open(archive: StoredArchive, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    const { cipher, calls, log } = this.#deps;
    const { digest } = archive;
    const key = Buffer.from(cipher.decrypt(archive.encryptedKey, keyPurposeOf(digest)), 'base64');
    let frame = 0;
    let start = 0;
    for await (const hostId of this.#sourcesOf(archive)) {
      try {
        const stored = this.#read(hostId, archive, { start, end: archive.storedBytes }, signal);
        for await (const { chunk, storedBytes } of decrypt(stored, key, frame)) {
          frame += 1;
          start += storedBytes;
          yield chunk;
        }
        return;
      } catch (error) {
        signal.throwIfAborted();
        if (!(error instanceof ShoalError)) throw error;
        log.warn({ error, hostId, digest }, 'could not read an archive from a host');
        // The host deletes a damaged replica, and then downloads it again.
        if (error.code === 'conflict') calls.call(hostId, verifyCall, { digest }).catch(ignore);
      }
    }
    throw new ShoalError('conflict', msg('archives.unavailable'));
  }

  /**
   * Returns a function that reads parts of blobs. A host verifies a blob before its first part is read, and replaces a damaged replica.
   * If a host fails, the next one continues. The function throws ShoalError conflict if no host has an intact copy.
   */
  rangeReader() {
    const { calls, log } = this.#deps;
    const verified = new Map<string, Promise<{ isIntact: boolean }>>();
    const sourcesOf = (blob: StoredBlob) => this.#sourcesOf(blob);
    const read = this.#read.bind(this);
    function verify(hostId: HostId, digest: Digest, signal: AbortSignal) {
      const key = `${hostId} ${digest}`;
      const result = verified.get(key) ?? calls.call(hostId, verifyCall, { digest }, { signal });
      verified.set(key, result);
      return result;
    }
    return async function* (blob: StoredBlob, { start, end }: ByteRange, signal: AbortSignal) {
      for await (const hostId of sourcesOf(blob)) {
        try {
          if (!(await verify(hostId, blob.digest, signal)).isIntact) continue;
          for await (const chunk of read(hostId, blob, { start, end }, signal)) {
            start += chunk.length;
            yield chunk;
          }
          return;
        } catch (error) {
          signal.throwIfAborted();
          if (!(error instanceof ShoalError)) throw error;
          log.warn({ error, hostId, digest: blob.digest }, 'could not read a file of a backup from a host');
        }
      }
      throw new ShoalError('conflict', msg('archives.unavailable'));
    };
  }

  /** Yields the hosts to read from, nearest first. A new tracker may not know the assigned holders yet. */
  async *#sourcesOf({ digest }: StoredBlob): AsyncGenerator<HostId> {
    const { peers, localIndex, replication } = this.#deps.meshBlobs;
    if (localIndex.sizeOf(digest) !== undefined) yield peers.hostId;
    const located = (await replication.locate([digest])).get(digest)?.holders ?? [];
    yield* [...new Set([...located.map(({ hostId }) => hostId), ...peers.holdersOf(digest)])]
      .filter((hostId) => hostId !== peers.hostId && peers.isAlive(hostId))
      .sort((a, b) => peers.distanceOf(a) - peers.distanceOf(b));
  }

  async *#read(hostId: HostId, { digest, storedBytes: sizeBytes }: StoredBlob, range: ByteRange, signal: AbortSignal) {
    const { calls, privateBlobs } = this.#deps;
    if (hostId === calls.hostId) return yield* privateBlobs.read({ digest, sizeBytes }, signal, range);
    const stream = await calls.open(hostId, readStream, { digest, sizeBytes, ...range }, signal);
    yield* exchangeBytes(stream, undefined, signal);
  }
}
