import { createHash } from 'node:crypto';
import type { Digest } from '../../../../protocol/digest.ts';
import { isOutageOf, messageOfError, ShoalError } from '../../../../protocol/errors.ts';
import { ByteReader } from '../../../../protocol/foundation/byte-reader.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { Limiter } from '../../../foundation/lib/limiter.ts';
import { pause } from '../../../foundation/lib/pause.ts';
import { exchangeBytes, ignore } from '../../../foundation/mesh/byte-streams.ts';
import type { Calls } from '../../../foundation/mesh/calls.ts';
import { readStream } from '../blob-calls.ts';
import type { BlobPeers } from '../blob-peers.ts';
import type { Blobs } from '../blobs.ts';
import { pieceRange } from '../core/pieces.ts';
import type { HeldTickets } from '../held-tickets.ts';
import type { Download } from './download.ts';

const STREAMS_MAX = 4;
/** Counts only attempts that bring no piece. They last until another uplink has taken over. */
const ATTEMPTS_MAX = 10;
const RETRY_MS = 2_000;

export interface UplinkClientDeps {
  readonly blobs: Pick<Blobs, 'putPiece'>;
  readonly peers: Pick<BlobPeers, 'uplink'>;
  readonly calls: Pick<Calls, 'open'>;
  readonly clock: Clock;
  readonly heldTickets: HeldTickets;
  readonly onPiece: (digest: Digest, piece: number, sha256: string) => void;
  readonly onRefused: (download: Download, error: ShoalError) => void;
}

/** On a worker, takes the place of `TrackerClient`: it reads each blob from an uplink, from the first piece that is missing. */
export class UplinkClient {
  readonly #deps: UplinkClientDeps;
  readonly #streams = new Limiter(STREAMS_MAX);

  constructor(deps: UplinkClientDeps) {
    this.#deps = deps;
  }

  begin(download: Download): void {
    if (!download.isOpen || download.stopJoining !== undefined) return;
    const ended = new AbortController();
    download.stopJoining = () => ended.abort();
    download.opened.resolve();
    this.#download(download, ended.signal).catch((error: unknown) =>
      this.#deps.onRefused(
        download,
        error instanceof ShoalError ? error : new ShoalError('internal', messageOfError(error)),
      ),
    );
  }

  async #download(download: Download, signal: AbortSignal): Promise<void> {
    const { have, blob } = download;
    for (let attempt = 1; !have.isFull && !signal.aborted; attempt++) {
      const before = have.size;
      try {
        // Configs and manifests do not wait for layers.
        await this.#streams.run(() => this.#read(download, signal), have.count === 1 ? 'small' : '');
      } catch (error) {
        if (have.size > before) attempt = 0;
        if (!(error instanceof ShoalError && (isOutageOf('host', error) || error.outage === 'load'))) throw error;
        const reason = error.codedMessage;
        if (attempt === ATTEMPTS_MAX)
          throw new ShoalError('not-ready', msg('images.uplink-failed', { digest: blob.digest, reason }));
        await pause(this.#deps.clock, RETRY_MS, signal);
      }
    }
  }

  async #read({ blob: { digest, sizeBytes, repository }, have }: Download, signal: AbortSignal): Promise<void> {
    const { peers, calls, blobs, heldTickets, onPiece } = this.#deps;
    signal.throwIfAborted();
    let piece = 0;
    while (have.has(piece)) piece++;
    const image = repository === undefined ? {} : { repository, tickets: heldTickets.of(repository) };
    const stream = await calls.open(peers.uplink(), readStream, { digest, firstPiece: piece, ...image }, signal);
    using cleanup = new DisposableStack();
    cleanup.defer(() => stream.destroy());
    await using reader = new ByteReader(exchangeBytes(stream.on('error', ignore), undefined, signal));
    for (; piece < have.count; piece++) {
      const { start, end } = pieceRange(sizeBytes, piece);
      const bytes = await reader.read(end - start);
      if (bytes.length < end - start) throw new ShoalError('not-found', msg('images.blob-not-found', { digest }));
      const sha256 = createHash('sha256').update(bytes).digest('hex');
      await blobs.putPiece(digest, piece, bytes, sha256);
      onPiece(digest, piece, sha256);
    }
  }
}
