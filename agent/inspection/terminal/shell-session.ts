import type { Duplex } from 'node:stream';
import { ShoalError } from '../../../protocol/errors.ts';
import { problemOfError } from '../../../protocol/foundation/problem.ts';
import { decodeShellFrame, encodeShellFrame, type ShellFrame } from '../../../protocol/inspection/shell-frames.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Exec } from '../../foundation/docker/engine.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { dropOldest } from '../../foundation/lib/core/drop-oldest.ts';
import { FrameSplitter, framed } from '../../foundation/mesh/frame-stream.ts';
import { ReplayBuffer } from './core/replay-buffer.ts';

/** The most output in one frame. */
const OUTPUT_BYTES = 32 * 1024;
/** The exit code that is reported when a session ends with an error. */
const UNKNOWN_EXIT = 255;

/** After the last viewer leaves, the process stays blocked on its output this long, so a client that reconnects misses nothing. */
const RECONNECT_GRACE_MS = 30_000;
/** After that, output is read at this rate, so that a flood without viewers does not keep the host busy. */
const DETACHED_BYTES_PER_S = 1024 * 1024;

/** The number of clients whose input progress is remembered for reconnects. */
const INPUTS_MAX = 32;

/** The bytes of a client's input that the session has received, and that the process has consumed. */
interface Input {
  received: number;
  consumed: number;
}

interface Size {
  readonly cols: number;
  readonly rows: number;
}

/** A connected client. `sent` and `acked` are output offsets. */
interface Viewer {
  readonly stream: Duplex;
  readonly client: string | undefined;
  readonly input: Input;
  /** The size of the client's terminal, or undefined until the client reports it. */
  size: Size | undefined;
  sent: number;
  acked: number;
}

/** How a session ended. */
type End = { readonly code: number } | { readonly error: ShoalError };

export interface ShellSessionDeps {
  readonly exec: Exec;
  readonly clock: Pick<Clock, 'monotonicMs' | 'after'>;
  /** Returns the external reason that the process ended, if there is one. */
  readonly findEndReason?: (code: number | undefined) => Promise<ShoalError | undefined>;
}

/**
 * Connects one process in a container to its viewers.
 *
 * Output is read from Docker at most one window ahead of the fastest viewer's acknowledgement, so memory use is limited. Without
 * viewers, the process continues after a grace period and its oldest output is dropped. A viewer that falls behind the replay
 * buffer skips to the start of the buffer.
 */
export class ShellSession {
  readonly #exec: Exec;
  readonly #deps: ShellSessionDeps;
  readonly #inputs = new Map<string, Input>();
  readonly #replay = new ReplayBuffer(limits.shellReplayBytes);
  readonly #viewers = new Set<Viewer>();
  readonly #clock: ShellSessionDeps['clock'];
  /** The terminal size, which is the smallest size of all viewers. */
  #size: Size | undefined;
  #highestAck = 0;
  #wake = () => {};
  #end: End | undefined;
  #isClosing = false;
  /** The monotonic time at which a viewer last left, or at which the session started. */
  leftAtMs: number;

  constructor(deps: ShellSessionDeps) {
    this.#deps = deps;
    this.#exec = deps.exec;
    this.#clock = deps.clock;
    this.leftAtMs = deps.clock.monotonicMs();
  }

  get viewers(): number {
    return this.#viewers.size;
  }

  get exitCode(): number | undefined {
    if (this.#end === undefined) return undefined;
    return 'code' in this.#end ? this.#end.code : UNKNOWN_EXIT;
  }

  /** Reads the output until the process ends, and returns its exit code. */
  async run(): Promise<number> {
    this.#end = await this.#read();
    for (const viewer of this.#viewers) this.#send(viewer);
    return this.exitCode ?? UNKNOWN_EXIT;
  }

  async #read(): Promise<End> {
    const { findEndReason } = this.#deps;
    try {
      for await (const output of this.#exec.output) {
        this.#replay.add(output);
        for (const viewer of this.#viewers) this.#send(viewer);
        await this.#throttle(output.bytes.length);
      }
      const code = await this.#exec.exitCode();
      const error = this.#isClosing ? undefined : await findEndReason?.(code);
      return error === undefined ? { code } : { error };
    } catch (cause) {
      // Closing the session can interrupt the output stream. That is not an error if the exit code is available.
      const closeCode = this.#isClosing ? await this.#exec.exitCode().catch(() => undefined) : undefined;
      if (closeCode !== undefined) return { code: closeCode };
      const known = cause instanceof ShoalError ? cause : undefined;
      const error = (await findEndReason?.(undefined)) ?? known;
      return { error: error ?? new ShoalError('internal', msg('terminal.read-failed'), { cause }) };
    }
  }

  /** Applies backpressure after `bytes` of output. Resolves when more may be read. */
  async #throttle(bytes: number): Promise<void> {
    const isAhead = () => !this.#isClosing && this.#replay.end - this.#highestAck >= limits.shellWindowBytes;
    while (isAhead()) {
      const detachedMs = this.#viewers.size > 0 ? 0 : this.#clock.monotonicMs() - this.leftAtMs;
      if (detachedMs >= RECONNECT_GRACE_MS) return this.#waitForViewers((bytes / DETACHED_BYTES_PER_S) * 1_000);
      await this.#waitForViewers(this.#viewers.size > 0 ? undefined : RECONNECT_GRACE_MS - detachedMs);
    }
  }

  /**
   * Connects a viewer: sends it the output from `offset`, and passes its input to the process.
   *
   * @param client an id that the client sends again when it reconnects, to learn how much of its input has arrived
   */
  attach(stream: Duplex, offset: number, client?: string): void {
    for (const known of this.#viewers) {
      // Close the client's previous connection, which may still look open, so that input cannot arrive twice.
      if (client === undefined || known.client !== client) continue;
      this.#viewers.delete(known);
      known.stream.destroy();
    }
    if (this.#viewers.size >= limits.shellViewers) {
      end(stream, new ShoalError('rate-limited', msg('terminal.too-many-viewers', { max: limits.shellViewers })));
      return;
    }
    const start = Math.min(Math.max(offset, this.#replay.start), this.#replay.end);
    const viewer: Viewer = { stream, client, input: this.#inputOf(client), size: undefined, sent: start, acked: start };
    const splitter = new FrameSplitter();
    this.#viewers.add(viewer);
    this.#wake();
    stream.on('error', () => {});
    stream.once('close', () => {
      this.#viewers.delete(viewer);
      this.leftAtMs = this.#clock.monotonicMs();
      this.#wake();
      this.#fit();
    });
    stream.once('end', () => stream.destroy());
    stream.on('data', (chunk: Buffer) => {
      try {
        for (const frame of splitter.push(chunk)) this.#onFrame(viewer, decodeShellFrame(frame));
      } catch (error) {
        end(
          stream,
          error instanceof ShoalError ? error : new ShoalError('invalid-request', msg('terminal.frame-invalid')),
        );
      }
    });
    // Send the size first, because the output was drawn for it.
    if (this.#size !== undefined) write(viewer, { type: 'resize', ...this.#size });
    write(viewer, { type: 'attached', offset: start });
    if (client !== undefined) write(viewer, { type: 'inputAck', offset: viewer.input.received });
    this.#send(viewer);
  }

  #inputOf(client: string | undefined): Input {
    const known = client === undefined ? undefined : this.#inputs.get(client);
    const input = known ?? { received: 0, consumed: 0 };
    if (client === undefined || known !== undefined) return input;
    dropOldest(this.#inputs, INPUTS_MAX - 1);
    this.#inputs.set(client, input);
    return input;
  }

  /** Ends the process. */
  async close(): Promise<void> {
    this.#isClosing = true;
    this.#wake();
    await this.#exec.kill();
  }

  /** Disconnects all viewers. */
  disconnectViewers(): void {
    for (const { stream } of this.#viewers) stream.end();
  }

  #onFrame(viewer: Viewer, frame: ShellFrame | undefined): void {
    if (frame === undefined) throw new ShoalError('invalid-request', msg('terminal.frame-invalid'));
    if (frame.type === 'ack') {
      viewer.acked = Math.min(Math.max(viewer.acked, frame.offset), viewer.sent);
      this.#highestAck = Math.max(this.#highestAck, viewer.acked);
      this.#wake();
      this.#send(viewer);
    } else if (frame.type === 'input') this.#onInput(viewer, frame.bytes);
    else if (frame.type === 'inputEnd') this.#exec.endInput();
    else if (frame.type === 'resize') {
      viewer.size = frame;
      this.#fit();
    }
  }

  /** Resizes the terminal to the smallest size of all viewers, because they share one screen. */
  #fit(): void {
    const sizes = [...this.#viewers].flatMap(({ size }) => size ?? []);
    if (sizes.length === 0) return;
    const cols = Math.min(...sizes.map((size) => size.cols));
    const rows = Math.min(...sizes.map((size) => size.rows));
    if (cols === this.#size?.cols && rows === this.#size.rows) return;
    this.#size = { cols, rows };
    void this.#exec.resize(cols, rows);
    for (const viewer of this.#viewers) write(viewer, { type: 'resize', cols, rows });
  }

  #onInput(viewer: Viewer, bytes: Uint8Array): void {
    const { input } = viewer;
    if (input.received + bytes.length - input.consumed > 2 * limits.shellInputBytes) {
      throw new ShoalError('too-large', msg('terminal.input-overflow'));
    }
    input.received += bytes.length;
    this.#exec.write(bytes).then(
      () => {
        input.consumed += bytes.length;
        write(viewer, { type: 'inputAck', offset: input.consumed });
      },
      // The process has ended, and viewers get its exit code instead.
      () => {},
    );
  }

  /** Sends as much output as the viewer's window allows. After the last output, sends the exit code or error. */
  #send(viewer: Viewer): void {
    if (viewer.sent < this.#replay.start) {
      viewer.sent = this.#replay.start;
      viewer.acked = viewer.sent;
      write(viewer, { type: 'attached', offset: viewer.sent });
    }
    for (;;) {
      const maxBytes = Math.min(OUTPUT_BYTES, limits.shellWindowBytes - (viewer.sent - viewer.acked));
      const output = maxBytes <= 0 ? undefined : this.#replay.at(viewer.sent, maxBytes);
      if (output === undefined) break;
      viewer.sent += output.bytes.length;
      write(viewer, { type: output.stream === 'stderr' ? 'errorOutput' : 'output', bytes: output.bytes });
    }
    if (this.#end === undefined || viewer.sent < this.#replay.end) return;
    write(viewer, 'code' in this.#end ? { type: 'exit', code: this.#end.code } : problemOf(this.#end.error));
    viewer.stream.end();
    this.#viewers.delete(viewer);
  }

  /** Resolves when a viewer acknowledges output, attaches or leaves, or after `maxMs`. */
  async #waitForViewers(maxMs?: number): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#wake = resolve;
    const cancel = maxMs === undefined ? () => {} : this.#clock.after(maxMs, resolve);
    await promise;
    cancel();
  }
}

/** Writes a frame without waiting for `drain`. The acknowledgement window already limits what is buffered per viewer. */
function write({ stream }: Viewer, frame: ShellFrame): void {
  if (stream.writable) stream.write(framed(encodeShellFrame(frame)));
}

function end(stream: Duplex, error: ShoalError): void {
  stream.removeAllListeners('data');
  stream.on('error', () => {}).end(framed(encodeShellFrame(problemOf(error))));
}

const problemOf = (error: ShoalError): ShellFrame => ({ type: 'problem', text: JSON.stringify(problemOfError(error)) });
