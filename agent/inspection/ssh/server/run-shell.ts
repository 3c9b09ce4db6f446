import { addAbortSignal, type Duplex } from 'node:stream';
import type { ServerChannel, Session } from 'ssh2';
import { Check } from 'typebox/value';
import { ShoalError } from '../../../../protocol/errors.ts';
import { decodeShellFrame, encodeShellFrame, type ShellFrame } from '../../../../protocol/inspection/shell-frames.ts';
import { limits } from '../../../../protocol/limits.ts';
import { formatMessage, msg } from '../../../../protocol/messages/message.ts';
import { ShellRequest } from '../../../../protocol/schemas/inspection/shell.ts';
import { detailsOf } from '../../../foundation/audit/core/attempt.ts';
import { FrameSplitter, framed } from '../../../foundation/mesh/frame-stream.ts';
import { admitProblem, parseLimited } from '../../../foundation/mesh/worker/input-gate.ts';
import type { Caller } from '../container-gate.ts';
import type { Target } from '../core/target.ts';
import type { ChannelWriter } from './channel-writer.ts';
import type { SshBackend } from './ssh-backend.ts';

/** OpenSSH's exit code for its own errors. */
const FAILED = 255;
const ACK_BYTES = limits.shellWindowBytes / 8;
/** The memory that a queued frame takes besides its bytes. */
const FRAME_COST_BYTES = 256;
const SIZE_MAX = 1_000;

/** What the handler of an SSH session can use. */
export interface SessionContext {
  readonly session: Session;
  readonly backend: SshBackend;
  readonly writer: ChannelWriter;
  /** Aborts when the session or its connection closes. */
  readonly signal: AbortSignal;
  /** Works like `ContainerGate.enter`. The connection is closed if the user later loses access to the target. */
  enter<T>(
    action: string,
    details: readonly string[],
    open: (target: Target, caller: Caller) => Promise<T>,
  ): Promise<T>;
}

export interface TerminalSize {
  readonly cols: number;
  readonly rows: number;
}

/** Limits the size that a client reports. It is zero if the client has no terminal of its own. */
export const terminalSize = ({ cols, rows }: TerminalSize): TerminalSize => ({
  cols: Math.min(cols || 80, SIZE_MAX),
  rows: Math.min(rows || 24, SIZE_MAX),
});

/** Runs a command or an interactive shell on a channel. Errors go to the client's stderr. */
export async function runShell(
  context: SessionContext,
  channel: ServerChannel,
  initialSize: TerminalSize | undefined,
  command?: string,
): Promise<void> {
  const { session, writer, signal } = context;
  const tty = initialSize !== undefined;
  const notify = (text: string) => writer.write(channel, Buffer.from(`shoal: ${text}${tty ? '\r\n' : '\n'}`), 'stderr');
  let size = initialSize;
  let stream: Duplex | undefined;
  const sendSize = () => tty && stream && size && send(stream, { type: 'resize', ...size });
  session.on('window-change', (_accept, _reject, info) => {
    size = terminalSize(info);
    sendSize();
  });
  let exitCode = FAILED;
  let hangUp = () => {};
  try {
    const shell = await openShell(context, size, command);
    hangUp = shell.close;
    stream = await shell.attach();
    sendSize();
    exitCode = await relay(
      addAbortSignal(
        signal,
        stream.on('error', () => {}),
      ),
      channel,
      writer,
      tty,
    );
  } catch (error) {
    hangUp();
    await notify(error instanceof ShoalError ? error.message : formatMessage(msg('ssh.shell-lost')));
  }
  if (!writer.isOpen(channel)) return;
  channel.exit(exitCode);
  channel.eof();
  channel.close();
}

function openShell(
  { enter, backend: { shells }, signal }: SessionContext,
  size: TerminalSize | undefined,
  command: string | undefined,
) {
  const tty = size !== undefined;
  const details = detailsOf({ tty, ...(command !== undefined && { command: [command] }) });
  return enter('openShell', ['via=ssh', ...details], async ({ container: { id }, sidecar }, { actor }) => {
    const request = {
      tty,
      ...size,
      ...(sidecar !== undefined && { container: sidecar }),
      // SSH sends a command as one string, for the remote shell to interpret.
      ...(command !== undefined && { command: ['/bin/sh', '-c', command] }),
    };
    if (!Check(ShellRequest, request)) throw new ShoalError('invalid-request', msg('ssh.request-invalid'));
    const { sessionId, ticket } = await shells.open(id, request, { actor, signal });
    return {
      // The SSH connection already counts for its user.
      attach: () => shells.attach(id, sessionId, { ticket, offset: 0 }, () => {}),
      // If this fails, the container's host closes the shell as revoked or abandoned.
      close: () => void shells.close(id, sessionId, actor).catch(() => {}),
    };
  });
}

function send(stream: Duplex, frame: ShellFrame): void {
  if (stream.writable) stream.write(framed(encodeShellFrame(frame)));
}

/** Translates between a shell's frames and a channel, and returns the exit code. */
async function relay(stream: Duplex, channel: ServerChannel, writer: ChannelWriter, tty: boolean): Promise<number> {
  const onInputAck = relayInput(channel, stream, tty);
  let offset = 0;
  let acked = 0;
  let queuedBytes = 0;
  // Frames are read ahead of the output, so that input continues while the client is not reading.
  let written = Promise.resolve();
  const show = async (bytes: Uint8Array, target: 'stdout' | 'stderr', end: number) => {
    await writer.write(channel, bytes, target);
    queuedBytes -= bytes.length + FRAME_COST_BYTES;
    if (end - acked < ACK_BYTES) return;
    acked = end;
    send(stream, { type: 'ack', offset: end });
  };
  try {
    for await (const frame of framesOf(stream)) {
      switch (frame?.type) {
        case 'exit':
          return frame.code;
        case 'problem':
          throw new ShoalError('conflict', admitProblem(parseLimited(Buffer.from(frame.text))).codedMessage);
        case 'attached':
          offset = frame.offset;
          break;
        case 'inputAck':
          onInputAck(frame.offset);
          break;
        case 'output':
        case 'errorOutput': {
          offset += frame.bytes.length;
          const end = offset;
          written = written.then(() => show(frame.bytes, frame.type === 'output' ? 'stdout' : 'stderr', end));
          written.catch(() => stream.destroy());
          queuedBytes += frame.bytes.length + FRAME_COST_BYTES;
          // A worker may ignore the shell's window.
          if (queuedBytes > 8 * limits.shellWindowBytes) await written;
        }
      }
    }
    throw new ShoalError('host-unreachable', msg('ssh.shell-lost'));
  } finally {
    await written;
  }
}

async function* framesOf(stream: Duplex): AsyncGenerator<ShellFrame | undefined> {
  const splitter = new FrameSplitter();
  for await (const chunk of stream) yield* splitter.push(chunk).map(decodeShellFrame);
}

/** Sends the channel's input to the shell. Returns the handler for the shell's acknowledgements. */
function relayInput(channel: ServerChannel, stream: Duplex, tty: boolean): (offset: number) => void {
  let sent = 0;
  let consumed = 0;
  const throttle = () => (sent - consumed < limits.shellInputBytes ? channel.resume() : channel.pause());
  channel.on('data', (bytes: Buffer) => {
    sent += bytes.length;
    send(stream, { type: 'input', bytes });
    throttle();
  });
  // A terminal has no end of input, and Docker would stop its output.
  if (!tty) channel.once('end', () => send(stream, { type: 'inputEnd' }));
  return (offset) => {
    consumed = offset;
    throttle();
  };
}
