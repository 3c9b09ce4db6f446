import Type from 'typebox';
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
import { defineCall, defineStream, NoFields } from '../../foundation/mesh/define-call.ts';
import type { Blobs } from '../../images/blobs/blobs.ts';
import type { BlobsServices } from '../../images/blobs/index.ts';
import { decrypt, keyPurposeOf } from './encryption.ts';

const readStream = defineStream('archives.read', {
  request: Type.Object({ digest: DigestSchema, sizeBytes: Bytes, start: Bytes }),
  timeoutMs: 5_000,
});
const verifyCall = defineCall('archives.verify', {
  request: Type.Object({ digest: DigestSchema }),
  response: NoFields,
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
    calls.serveStream(readStream, ({ start, ...blob }, { signal }) => (stream) => {
      void sendBytes(stream.on('error', ignore).resume(), privateBlobs.read(blob, signal, start)).then(() =>
        stream.end(),
      );
    });
    calls.serve(verifyCall, ({ digest }, { signal }) => blobs.verify(digest, signal).then(() => ({})));
  }

  /**
   * Yields the content of an archive. If a host fails, the next one continues.
   *
   * @param from the number of the first frame, and its position in the blob
   * @throws ShoalError conflict if no host has an intact copy
   */
  async *open(archive: StoredArchive, signal: AbortSignal, from = { frame: 0, start: 0 }): AsyncGenerator<Uint8Array> {
    const { cipher, calls, log } = this.#deps;
    const { digest } = archive;
    const key = Buffer.from(cipher.decrypt(archive.encryptedKey, keyPurposeOf(digest)), 'base64');
    let { frame, start } = from;
    for await (const hostId of this.#sourcesOf(archive)) {
      try {
        for await (const { chunk, storedBytes } of decrypt(this.#read(hostId, archive, start, signal), key, frame)) {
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

  /** Yields the hosts to read from, nearest first. A new tracker may not know the assigned holders yet. */
  async *#sourcesOf({ digest }: StoredArchive): AsyncGenerator<HostId> {
    const { peers, localIndex, replication } = this.#deps.meshBlobs;
    if (localIndex.sizeOf(digest) !== undefined) yield peers.hostId;
    const located = (await replication.locate([digest])).get(digest)?.holders ?? [];
    yield* [...new Set([...located.map(({ hostId }) => hostId), ...peers.holdersOf(digest)])]
      .filter((hostId) => hostId !== peers.hostId && peers.isAlive(hostId))
      .sort((a, b) => peers.distanceOf(a) - peers.distanceOf(b));
  }

  async *#read(hostId: HostId, { digest, storedBytes: sizeBytes }: StoredArchive, start: number, signal: AbortSignal) {
    const { calls, privateBlobs } = this.#deps;
    if (hostId === calls.hostId) yield* privateBlobs.read({ digest, sizeBytes }, signal, start);
    else
      yield* exchangeBytes(
        await calls.open(hostId, readStream, { digest, sizeBytes, start }, signal),
        undefined,
        signal,
      );
  }
}
