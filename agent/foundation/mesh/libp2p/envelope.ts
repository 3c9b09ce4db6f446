import protobuf from 'protobufjs/minimal.js';
import { type ErrorCode, isErrorCode, ShoalError } from '../../../../protocol/errors.ts';
import { shoal } from '../../../../protocol/generated/wire.js';
import { limits } from '../../../../protocol/limits.ts';
import { fromDetail, type Message, parseMessage, toDetail } from '../../../../protocol/messages/message.ts';
import { MESSAGE_JSON_MAX } from '../../../../protocol/messages/template.ts';

const wire = shoal.call;
const TEXT_MAX = 4_096;
const FIELD_ERRORS_MAX = 64;
/** Precedes `CallReply.error`: field 2, with a length. */
const ERROR_TAG = (2 << 3) | 2;

/** The maximum size of a call frame, excluding its body. */
export const ENVELOPE_BYTES = 1_024;
/** The maximum size of an error reply, which carries texts instead of a body. */
const ERROR_BYTES =
  (2 * FIELD_ERRORS_MAX + 1) * (TEXT_MAX * 3 + 8) + (FIELD_ERRORS_MAX + 1) * (MESSAGE_JSON_MAX * 3 + 8);
export const CALL_FRAME_BYTES = Math.max(limits.callBodyBytes + ENVELOPE_BYTES, ERROR_BYTES);

/** A decoded call request. */
export interface CallRequest {
  readonly method: string;
  readonly body: Uint8Array;
  readonly timeoutMs: number;
  readonly id: string;
  /** Whether the caller wants to reuse the stream for another request. */
  readonly keepAlive?: boolean;
  /** The team whose share the call uses. */
  readonly team?: string;
}

/** The result of a call. */
export type CallReply =
  { readonly ok: true; readonly body: Uint8Array } | { readonly ok: false; readonly error: ShoalError };

export const encodeRequest = (request: CallRequest): Uint8Array => wire.CallRequest.encode(request).finish();

/** Returns undefined if the bytes are not a valid request. */
export function decodeRequest(bytes: Uint8Array): CallRequest | undefined {
  const { method, body, timeoutMs, id, keepAlive, team } = attempt(() => wire.CallRequest.decode(bytes)) ?? {};
  if (!method || method.length > 128 || !body || !timeoutMs || id === undefined || id.length > 128) return undefined;
  return { method, body, timeoutMs, id, keepAlive: keepAlive === true, ...(team && { team: team.slice(0, 128) }) };
}

/** @param keepAlive whether another request may follow on the same stream */
export function encodeReply(reply: CallReply, keepAlive = false): Uint8Array {
  if (reply.ok) return wire.CallReply.encode({ ok: reply.body, keepAlive }).finish();
  const { code, codedMessage, fieldErrors } = reply.error;
  const cut = fieldErrors
    .slice(0, FIELD_ERRORS_MAX)
    .map((fieldError) => ({ pointer: clip(fieldError.pointer), ...encodeDetail(fieldError.detail) }));
  return wire.CallReply.encode({ error: { code, ...encodeDetail(codedMessage), faults: cut }, keepAlive }).finish();
}

/** Returns undefined if the bytes are not a valid reply. An unknown error code becomes `internal`. */
export function decodeReply(bytes: Uint8Array): (CallReply & { readonly keepAlive: boolean }) | undefined {
  const reply = attempt(() => (hasFewFields(bytes) ? wire.CallReply.decode(bytes) : undefined));
  const keepAlive = reply?.keepAlive === true;
  if (reply?.outcome === 'ok') return { ok: true, body: reply.ok ?? new Uint8Array(), keepAlive };
  if (reply?.outcome !== 'error') return undefined;
  const { code, faults, ...detail } = reply.error ?? {};
  const known: ErrorCode = code && isErrorCode(code) ? code : 'internal';
  const parsed = (faults ?? [])
    .slice(0, FIELD_ERRORS_MAX)
    .map((fieldError) => ({ pointer: clip(fieldError.pointer ?? ''), detail: decodeDetail(fieldError) }));
  return { ok: false, error: new ShoalError(known, decodeDetail(detail), { fieldErrors: parsed }), keepAlive };
}

/** Counts the fields of a reply and of its error. The decoder creates an object for each field error, which can be 2 bytes long. */
function hasFewFields(bytes: Uint8Array): boolean {
  const reader = protobuf.Reader.create(bytes);
  let errorEnd = 0;
  for (let count = 0; reader.pos < reader.len; count++) {
    if (count > 2 * FIELD_ERRORS_MAX) return false;
    const tag = reader.uint32();
    // Skipping only the length of the error leads to its fields.
    if (tag === ERROR_TAG && reader.pos > errorEnd) errorEnd = reader.uint32() + reader.pos;
    else reader.skipType(tag & 7);
  }
  return true;
}

function encodeDetail(message: Message): { detail: string; codedDetail?: string } {
  const { detail, codedDetail } = toDetail(message, TEXT_MAX);
  return codedDetail === undefined ? { detail } : { detail, codedDetail: JSON.stringify(codedDetail) };
}

const decodeDetail = ({ detail, codedDetail }: { detail?: string | null; codedDetail?: string | null }): Message =>
  fromDetail({ detail: clip(detail ?? ''), codedDetail: parseMessage(codedDetail) });

const clip = (text: string): string => text.slice(0, TEXT_MAX);

function attempt<T>(decode: () => T): T | undefined {
  try {
    return decode();
  } catch {
    return undefined;
  }
}
