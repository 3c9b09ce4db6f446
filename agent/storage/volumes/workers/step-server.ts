import { type Duplex, PassThrough } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { ShoalError } from '../../../../protocol/errors.ts';
import { ByteReader } from '../../../../protocol/foundation/byte-reader.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { type Bytes, ignore, receiveBytes, sendBytes } from '../../../foundation/mesh/byte-streams.ts';
import { encodeJson } from '../../../foundation/mesh/codec/json.ts';
import { framed } from '../../../foundation/mesh/frame-stream.ts';
import type { VolumesContext } from '../context.ts';
import { HEARTBEAT_MS, readMessage, restOf, type Step, stepStream } from './step-client.ts';

const SILENCE_MS = 12 * HEARTBEAT_MS;
const PROGRESS_MS = 1_000;
/** The paths of the largest directory that a stack can copy to a volume fit in this. */
export const MESSAGE_BYTES_MAX = 64 * 1_024 ** 2;

interface Session<Result> {
  /** Aborts when the member gives up or is lost. */
  readonly signal: AbortSignal;
  readonly input: Bytes;
  onProgress(bytes: number): void;
  /** Sends the result, and waits until the member is done with what the handler holds. */
  hold(result: Result): Promise<Result>;
  /** Sends the result, followed by bytes. */
  output(result: Result, bytes: Bytes): Promise<Result>;
}

type Handler<Request, Result> = (request: Request, session: Session<Result>) => Promise<Result>;

/** Serves the steps with which members work on this worker's volumes. It refuses other workers. */
export class StepServer {
  readonly #context: VolumesContext;
  readonly #handlers = new Map<string, (reader: ByteReader, open: () => Session<unknown>) => Promise<unknown>>();

  constructor(context: VolumesContext) {
    this.#context = context;
    context.calls.serveStream(stepStream, ({ name, hasInput }, { signal }) => (stream) => {
      const ended = AbortSignal.any([signal, context.stopped]);
      void sendBytes(stream.on('error', ignore), this.#respond(name, hasInput, stream, ended));
    });
  }

  serve<Q, R>(step: Step<Q, R>, handle: NoInfer<Handler<Q, R>>): void {
    this.#handlers.set(step.name, async (reader, open) =>
      handle(await readMessage(reader, step.request, MESSAGE_BYTES_MAX), open() as Session<R>),
    );
  }

  async *#respond(name: string, hasInput: boolean, stream: Duplex, signal: AbortSignal): Bytes {
    const { clock, name: host } = this.#context;
    const handle = this.#handlers.get(name);
    if (handle === undefined) throw new ShoalError('conflict', msg('worker-data.old-release', { host }));
    const reader = new ByteReader(receiveBytes(stream));
    const messages = new PassThrough();
    let hasResult = false;
    let nextReportMs = 0;
    const respond = (result: unknown) => {
      if (!hasResult) messages.write(framed(encodeJson({ result })));
      hasResult = true;
    };
    const open = (): Session<unknown> => {
      const released = hasInput ? undefined : this.#whileBeating(reader, stream);
      released?.catch(ignore);
      return {
        signal,
        input: restOf(reader),
        onProgress(bytes) {
          if (hasResult || clock.monotonicMs() < nextReportMs) return;
          nextReportMs = clock.monotonicMs() + PROGRESS_MS;
          messages.write(framed(encodeJson({ bytes })));
        },
        async hold(result) {
          respond(result);
          await released;
          return result;
        },
        async output(result, bytes) {
          respond(result);
          await pipeline(bytes, messages, { end: false, signal });
          return result;
        },
      };
    };
    const done = handle(reader, open)
      .then(respond)
      .finally(() => messages.end());
    done.catch(ignore);
    yield* messages;
    await done;
  }

  /** Resolves when the member ends its heartbeats. Without a limit, a lost member could keep containers stopped. */
  async #whileBeating(reader: ByteReader, stream: Duplex): Promise<void> {
    for (;;) {
      const cancel = this.#context.clock.after(SILENCE_MS, () => stream.destroy());
      if ((await reader.read(1).finally(cancel)).length === 0) return;
    }
  }
}
