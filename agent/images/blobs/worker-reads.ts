import type { Digest } from '../../../protocol/digest.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { teamCountOf } from '../../foundation/access/core/tenants.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import { workerRoleOf } from '../../foundation/hosts/core/worker-rules.ts';
import type { Emitter } from '../../foundation/lib/emitter.ts';
import { SharedLimit } from '../../foundation/lib/shared-limit.ts';
import { ignore, sendBytes } from '../../foundation/mesh/byte-streams.ts';
import type { Calls } from '../../foundation/mesh/calls.ts';
import type { RequestOf } from '../../foundation/mesh/define-call.ts';
import { readStream } from './blob-calls.ts';
import type { Blobs } from './blobs.ts';
import { pieceCountOf } from './core/pieces.ts';
import type { LocalBlobIndex } from './replication/local-blob-index.ts';
import type { DownloadRequest } from './swarm/download.ts';
import type { Swarm } from './swarm/swarm.ts';

const READS_MAX = 128;
/** More than a worker opens, because it may open a stream before this host has seen another one close. */
const READS_PER_WORKER_MAX = 8;

type ReadRequest = RequestOf<typeof readStream>;

/** Returns a blob if the worker may read it. Its size must come from the catalog. */
export type ReadRule = (worker: HostId, request: ReadRequest) => DownloadRequest | undefined;

interface WorkerReadsDeps {
  readonly blobs: Pick<Blobs, 'readPiece' | 'touch'>;
  readonly calls: Calls;
  readonly records: CatalogView;
  readonly localIndex: Pick<LocalBlobIndex, 'sizeOf'>;
  readonly swarm: Pick<Swarm, 'download'>;
  readonly pieceArrived: Emitter<[]>;
  readonly rules: () => readonly ReadRule[];
}

/** On a member, streams to workers the blobs that a rule allows, while they may still be arriving here. */
export class WorkerReads {
  readonly #deps: WorkerReadsDeps;
  readonly #limit = new SharedLimit('worker-downloads', READS_MAX, { perUser: READS_PER_WORKER_MAX });

  constructor(deps: WorkerReadsDeps) {
    this.#deps = deps;
    deps.calls.serveStream(
      readStream,
      (request, { from, signal }) =>
        (stream) =>
          void sendBytes(stream.on('error', ignore), this.#read(from, request, signal)).then(() => stream.end()),
      { allowWorker: (request, from) => this.#find(from, request) !== undefined },
    );
  }

  #find(worker: HostId, request: ReadRequest): DownloadRequest | undefined {
    return this.#deps
      .rules()
      .reduce<DownloadRequest | undefined>((found, rule) => found ?? rule(worker, request), undefined);
  }

  async *#read(worker: HostId, request: ReadRequest, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    const { records, localIndex, swarm, blobs } = this.#deps;
    const blob = this.#find(worker, request);
    if (blob === undefined) throw notFound(request.digest);
    const { digest, sizeBytes } = blob;
    const teams = [workerRoleOf(records, worker)?.team ?? []].flat();
    const teamCount = teamCountOf(records);
    // With fewer than two teams, only the limit for each worker applies.
    using _slot = this.#limit.take({ user: worker, teams, isAdmin: teamCount <= 1, teamCount });
    const download = localIndex.sizeOf(digest) === sizeBytes ? undefined : swarm.download(blob, signal);
    await (download?.opened ?? blobs.touch([digest]));
    const done = download?.done ?? Promise.resolve();
    for (let piece = request.firstPiece; piece < pieceCountOf(sizeBytes); piece++)
      yield await this.#piece(digest, piece, done);
  }

  async #piece(digest: Digest, piece: number, done: Promise<void>): Promise<Uint8Array> {
    const { blobs, pieceArrived } = this.#deps;
    for (let isDone = false; ;) {
      const arrived = Promise.withResolvers<false>();
      using cleanup = new DisposableStack();
      cleanup.defer(pieceArrived.on(() => arrived.resolve(false)));
      const bytes = await blobs.readPiece(digest, piece);
      if (bytes !== undefined) return bytes;
      if (isDone) throw notFound(digest);
      isDone = await Promise.race([arrived.promise, done.then(() => true)]);
    }
  }
}

const notFound = (digest: Digest) => new ShoalError('not-found', msg('images.blob-not-found', { digest }));
