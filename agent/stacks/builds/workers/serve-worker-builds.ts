import { type Duplex, PassThrough } from 'node:stream';
import { ShoalError } from '../../../../protocol/errors.ts';
import { ByteReader } from '../../../../protocol/foundation/byte-reader.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { ignore, receiveBytes, sendBytes } from '../../../foundation/mesh/byte-streams.ts';
import type { RequestOf } from '../../../foundation/mesh/define-call.ts';
import { runBuilder } from '../builder/build-image.ts';
import type { BuildsDeps } from '../deps.ts';
import { encodeMessage, layerStream, type Report, readJob, runStream, type WorkerJob } from './worker-calls.ts';

const CHUNK_BYTES = 64 * 1_024;
/** While this much of the log waits for the network, further lines are dropped. */
const UNSENT_LOG_BYTES = 4 * 2 ** 20;

/** On a worker, runs the Docker builds that members send. `WorkerBuild` is the other end. */
export function serveWorkerBuilds(deps: BuildsDeps): void {
  const { calls, privateBlobs } = deps;
  calls.serveStream(runStream, (claim, { signal }) => (stream) => {
    void sendBytes(stream.on('error', ignore), run(deps, claim, stream, signal));
  });
  calls.serveStream(layerStream, (blob, { signal }) => (stream) => {
    void sendBytes(stream.on('error', ignore), privateBlobs.read(blob, signal));
  });
}

async function* run(deps: BuildsDeps, claim: RequestOf<typeof runStream>, stream: Duplex, signal: AbortSignal) {
  const free = deps.claimReservation(claim.reservationId, claim.claimId);
  if (free === undefined) throw new ShoalError('interrupted', msg('builds.stopped'));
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

async function build(deps: BuildsDeps, input: ByteReader, onLog: (text: string) => void, signal: AbortSignal) {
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
