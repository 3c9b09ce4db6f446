import { type Duplex, PassThrough } from 'node:stream';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { BlobsServices } from '../../blobs/index.ts';
import { ByteReader } from '../../lib/byte-reader.ts';
import { ignore, receiveBytes, sendBytes } from '../../mesh/byte-streams.ts';
import type { RequestOf } from '../../mesh/define-call.ts';
import type { MeshServices } from '../../mesh/index.ts';
import type { RuntimeServices } from '../../runtime/index.ts';
import { type BuildImageDeps, runBuilder } from '../builder/build-image.ts';
import { encodeMessage, layerStream, type Report, readJob, runStream, type WorkerJob } from './worker-calls.ts';

const CHUNK_BYTES = 64 * 1_024;
/** While this much of the log waits for the network, further lines are dropped. */
const UNSENT_LOG_BYTES = 4 * 2 ** 20;

type Deps = BuildImageDeps & BlobsServices & Pick<MeshServices, 'calls'> & Pick<RuntimeServices, 'claimReservation'>;

const stopped = () => new ShoalError('cancelled', msg('builds.stopped'));

/** On a worker, runs the Docker builds that members send. `WorkerBuild` is the other end. */
export function createWorkerBuildsModule(deps: Deps) {
  const { calls, privateBlobs } = deps;
  const stopping = new AbortController();
  calls.serveStream(runStream, (claim, { signal }) => (stream) => {
    const reports = run(deps, claim, stream.on('error', ignore), AbortSignal.any([signal, stopping.signal]));
    void sendBytes(stream, reports);
  });
  calls.serveStream(layerStream, (blob, { signal }) => (stream) => {
    void sendBytes(stream.on('error', ignore), privateBlobs.read(blob, signal));
  });
  return { stop: () => stopping.abort(stopped()) };
}

async function* run(deps: Deps, claim: RequestOf<typeof runStream>, stream: Duplex, signal: AbortSignal) {
  const free = deps.claimReservation(claim.reservationId, claim.claimId);
  if (free === undefined) throw stopped();
  const log = new PassThrough();
  const onLog = (text: string) => {
    if (log.writable && log.writableLength < UNSENT_LOG_BYTES) log.write(encodeMessage({ log: text }));
  };
  const result = build(deps, new ByteReader(receiveBytes(stream)), onLog, signal);
  void result.catch(ignore).then(() => {
    free();
    log.end();
  });
  yield* log as AsyncIterable<Uint8Array>;
  yield encodeMessage(await result);
}

async function build(deps: Deps, input: ByteReader, onLog: (text: string) => void, signal: AbortSignal) {
  const { bases, frontend, secrets, allowList, ...job } = await readJob(input);
  using tickets = new DisposableStack();
  const among = (allowed: WorkerJob['bases']) => async (image: string) => {
    const base = allowed.find((each) => each.image === image);
    if (base === undefined) throw new ShoalError('image-not-found', msg('builds.worker-base-missing', { image }));
    if (base.found) tickets.use(deps.meshBlobs.heldTickets.hold(base.found.repository, base.found.ticket));
    return base.found;
  };
  let hasBaseTrigger = false;
  // This host's registry only holds the image until the member has read it.
  const { bytes, mediaType } = await deps.images.pushes.hold({ id: 'build', role: 'admin' }, job.repository, (target) =>
    runBuilder(deps, target, {
      ...job,
      onLog,
      signal,
      context: restOf(input),
      secrets: new Map(Object.entries(secrets).map(([name, value]) => [name, Buffer.from(value, 'base64')])),
      allowList: () => allowList,
      cacheDigest: undefined,
      resolveBase: among(bases),
      resolveFrontend: among(frontend ? [frontend] : []),
      onBaseTrigger: () => {
        hasBaseTrigger = true;
      },
    }),
  );
  return { manifest: Buffer.from(bytes).toString('base64'), mediaType, hasBaseTrigger } satisfies Report;
}

async function* restOf(reader: ByteReader): AsyncGenerator<Uint8Array> {
  for (let chunk = await reader.read(CHUNK_BYTES); chunk.length > 0; chunk = await reader.read(CHUNK_BYTES))
    yield chunk;
}
