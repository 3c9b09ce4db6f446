/**
 * The frame types of a shell's WebSocket. The type is the first byte of each binary message, and the rest is the payload.
 * Numbers are big-endian. Output offsets count the bytes of stdout and stderr since the session started.
 */
const shellFrames = {
  /** Session to client: terminal output or stdout. An empty frame is sent every 20 s as a heartbeat. */
  output: 0,
  /** Client to session: bytes for stdin. */
  input: 1,
  /** u16 columns, u16 rows. A client sends its own size. The session sends the terminal's size, which is the smallest of all viewers. */
  resize: 2,
  /** Client to session: the u64 offset up to which output was displayed. The session sends at most 512 KiB beyond it. */
  ack: 3,
  /** Session to client: the i32 exit code. The session has ended. */
  exit: 4,
  /** Session to client, before any output: the u64 offset of the next byte. If it is higher than expected, output was lost. */
  attached: 5,
  /** Client to session: end of stdin. */
  inputEnd: 6,
  /** Session to client: stderr. Sent only if the session has no terminal. */
  errorOutput: 7,
  /** Session to client: the u64 count of input bytes that the process has read. A client may send at most 256 KiB beyond it. */
  inputAck: 8,
  /** Session to client: a problem document as JSON. The session then closes the connection. */
  problem: 9,
} as const;

/** A decoded message of a shell's WebSocket. */
export type ShellFrame =
  | { readonly type: 'output' | 'errorOutput' | 'input'; readonly bytes: Uint8Array }
  | { readonly type: 'resize'; readonly cols: number; readonly rows: number }
  | { readonly type: 'ack' | 'attached' | 'inputAck'; readonly offset: number }
  | { readonly type: 'exit'; readonly code: number }
  | { readonly type: 'problem'; readonly text: string }
  | { readonly type: 'inputEnd' };

/** Encodes a frame as a WebSocket message. */
export function encodeShellFrame(frame: ShellFrame): Uint8Array<ArrayBuffer> {
  const type = shellFrames[frame.type];
  switch (frame.type) {
    case 'output':
    case 'errorOutput':
    case 'input':
      return withType(type, frame.bytes);
    case 'problem':
      return withType(type, new TextEncoder().encode(frame.text));
    case 'inputEnd':
      return Uint8Array.of(type);
    case 'resize':
      return numbers(type, 4, (view) => {
        view.setUint16(1, frame.cols);
        view.setUint16(3, frame.rows);
      });
    case 'exit':
      return numbers(type, 4, (view) => view.setInt32(1, frame.code));
    case 'ack':
    case 'attached':
    case 'inputAck':
      return numbers(type, 8, (view) => view.setBigUint64(1, BigInt(frame.offset)));
  }
}

/** Decodes a WebSocket message, or returns undefined if it is not a valid frame. Payload bytes are a view into `bytes`, not a copy. */
export function decodeShellFrame(bytes: Uint8Array): ShellFrame | undefined {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const rest = bytes.subarray(1);
  switch (bytes[0]) {
    case shellFrames.output:
      return { type: 'output', bytes: rest };
    case shellFrames.errorOutput:
      return { type: 'errorOutput', bytes: rest };
    case shellFrames.input:
      return { type: 'input', bytes: rest };
    case shellFrames.problem:
      return { type: 'problem', text: new TextDecoder().decode(rest) };
    case shellFrames.inputEnd:
      return rest.length === 0 ? { type: 'inputEnd' } : undefined;
    case shellFrames.resize:
      return rest.length === 4 ? sizeOf(view.getUint16(1), view.getUint16(3)) : undefined;
    case shellFrames.exit:
      return rest.length === 4 ? { type: 'exit', code: view.getInt32(1) } : undefined;
    case shellFrames.ack:
      return offsetOf('ack', view, rest);
    case shellFrames.attached:
      return offsetOf('attached', view, rest);
    case shellFrames.inputAck:
      return offsetOf('inputAck', view, rest);
    default:
      return undefined;
  }
}

const SIZE_MAX = 1_000;
const sizeOf = (cols: number, rows: number): ShellFrame | undefined =>
  cols > 0 && rows > 0 && cols <= SIZE_MAX && rows <= SIZE_MAX ? { type: 'resize', cols, rows } : undefined;

function offsetOf(type: 'ack' | 'attached' | 'inputAck', view: DataView, rest: Uint8Array): ShellFrame | undefined {
  if (rest.length !== 8) return undefined;
  const offset = Number(view.getBigUint64(1));
  return Number.isSafeInteger(offset) ? { type, offset } : undefined;
}

function withType(type: number, bytes: Uint8Array): Uint8Array<ArrayBuffer> {
  const frame = new Uint8Array(1 + bytes.length);
  frame[0] = type;
  frame.set(bytes, 1);
  return frame;
}

function numbers(type: number, bytes: number, write: (view: DataView) => void): Uint8Array<ArrayBuffer> {
  const frame = new Uint8Array(1 + bytes);
  frame[0] = type;
  write(new DataView(frame.buffer));
  return frame;
}
