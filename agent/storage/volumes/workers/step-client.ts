import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { ByteReader } from '../../../../protocol/foundation/byte-reader.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { Bytes } from '../../../../protocol/schemas/foundation/common.ts';
import { pause } from '../../../foundation/lib/pause.ts';
import { type Bytes as Chunks, exchangeBytes, ignore } from '../../../foundation/mesh/byte-streams.ts';
import type { BodyCodec } from '../../../foundation/mesh/codec/body.ts';
import { encodeJson, jsonCodec } from '../../../foundation/mesh/codec/json.ts';
import { defineStream } from '../../../foundation/mesh/define-call.ts';
import { framed } from '../../../foundation/mesh/frame-stream.ts';
import { gatedCodec } from '../../../foundation/mesh/worker/input-gate.ts';
import type { VolumesContext } from '../context.ts';
import { SLOW_HOST_MS } from '../retry-timeouts.ts';

/*
 * A step is one stream from a member to a worker. The member sends the request, and then its input or heartbeats. The worker sends
 * its progress, the result, and then any output. What a step holds on the worker, it holds until the member ends the stream.
 */

export const HEARTBEAT_MS = 5_000;
export const RESPONSE_BYTES_MAX = 64 * 1_024;
const CHUNK_BYTES = 64 * 1_024;

export const stepStream = defineStream('volumes.step', {
  request: Type.Object({ name: Type.String({ maxLength: 32 }), hasInput: Type.Boolean() }),
  timeoutMs: 30_000,
  toWorkers: true,
});

interface StepLimits {
  /** True if the time until the result depends on the amount of data. Users can cancel its operation. */
  readonly isLong?: boolean;
}

export interface Step<Request, Result> extends StepLimits {
  readonly name: string;
  readonly request: BodyCodec<Request>;
  readonly response: BodyCodec<{ readonly bytes: number } | { readonly result: Result }>;
}

/** Defines something that a worker does with its volumes when a member asks. */
export const defineStep = <Request extends Type.TSchema, Result extends Type.TSchema>(
  name: string,
  request: Request,
  result: Result,
  limits: StepLimits = {},
) =>
  ({
    name,
    request: jsonCodec(request, name),
    response: gatedCodec(Type.Union([Type.Object({ bytes: Bytes }), Type.Object({ result })]), name),
    ...limits,
  }) as Step<Type.Static<Request>, Type.Static<Result>>;

/** Reads a value that `framed` has prefixed with its length. */
export async function readMessage<T>(reader: ByteReader, codec: BodyCodec<T>, bytesMax: number): Promise<T> {
  const prefix = await reader.read(4);
  if (prefix.length < 4 || prefix.readUInt32BE() > bytesMax) throw new ShoalError('conflict', msg('mesh.broken-off'));
  return codec.decode(await reader.read(prefix.readUInt32BE()));
}

export async function* restOf(reader: ByteReader): Chunks {
  for (let chunk = await reader.read(CHUNK_BYTES); chunk.length > 0; chunk = await reader.read(CHUNK_BYTES))
    yield chunk;
}

interface StepOptions {
  readonly input?: Chunks;
  readonly onProgress?: ((bytes: number) => void) | undefined;
}

/** A step that has its result. Disposing of it makes the worker release what it holds. */
interface OpenStep<Result> extends Disposable {
  readonly result: Result;
  /** What the worker sends after the result. It throws if the step ends in any other way than by `finish`. */
  output(): Chunks;
  /** Lets the worker release what it holds, and waits for that. @throws ShoalError if it has not held it until now */
  finish(): Promise<void>;
}

/** Runs steps on one worker. Its responses are validated, but may be lies. */
export class StepClient {
  readonly #context: VolumesContext;
  readonly #worker: HostId;

  constructor(context: VolumesContext, worker: HostId) {
    this.#context = context;
    this.#worker = worker;
  }

  async run<Q, R>(step: Step<Q, R>, request: NoInfer<Q>, signal: AbortSignal, options?: StepOptions): Promise<R> {
    using opened = await this.open(step, request, signal, options);
    return opened.result;
  }

  async open<Q, R>(
    step: Step<Q, R>,
    request: NoInfer<Q>,
    outer: AbortSignal,
    { input, onProgress = ignore }: StepOptions = {},
  ): Promise<OpenStep<R>> {
    const { calls, clock, view } = this.#context;
    using stack = new DisposableStack();
    const closed = stack.adopt(new AbortController(), (abort) => abort.abort());
    const released = new AbortController();
    const signal = AbortSignal.any([outer, closed.signal]);
    const limited = async <T>(work: Promise<T>): Promise<T> => {
      const params = { host: view.nameOf(this.#worker), seconds: SLOW_HOST_MS / 1_000 };
      const late = msg('mesh.host-timed-out', { ...params, activity: msg('calls.volumes.step') });
      const cancel = clock.after(SLOW_HOST_MS, () => closed.abort(new ShoalError('timeout', late)));
      return work.catch((error: unknown) => Promise.reject(signal.reason ?? error)).finally(cancel);
    };
    async function* sent(): Chunks {
      yield framed(encodeJson(request));
      if (input !== undefined) return yield* input;
      const held = AbortSignal.any([signal, released.signal]);
      while (await pause(clock, HEARTBEAT_MS, held)) yield Buffer.of(0);
    }
    const stream = await calls.open(this.#worker, stepStream, { name: step.name, hasInput: Boolean(input) }, signal);
    const reader = new ByteReader(exchangeBytes(stream, sent(), signal));
    const awaitResult = async () => {
      for (;;) {
        const response = await readMessage(reader, step.response, RESPONSE_BYTES_MAX);
        if ('result' in response) return response.result;
        onProgress(response.bytes);
      }
    };
    const result = await (step.isLong ? awaitResult() : limited(awaitResult()));
    const resources = stack.move();
    return {
      result,
      output: () => restOf(reader),
      async finish() {
        released.abort();
        await limited(reader.read(1));
      },
      [Symbol.dispose]: () => resources.dispose(),
    };
  }
}
