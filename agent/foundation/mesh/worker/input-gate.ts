import type Type from 'typebox';
import { type ErrorCode, isErrorCode, ShoalError } from '../../../../protocol/errors.ts';
import { limits } from '../../../../protocol/limits.ts';
import { fromDetail, type Message, msg, toDetail } from '../../../../protocol/messages/message.ts';
import { Problem } from '../../../../protocol/schemas/foundation/common.ts';
import { isTooComplex, tryJson } from '../../lib/core/try-json.ts';
import { validatorOf } from '../../lib/validator-of.ts';
import type { BodyCodec } from '../codec/body.ts';
import { encodeJson } from '../codec/json.ts';
import { type KnownFields, Misfit, rebuild, type Shape } from './rebuild.ts';

/*
 * The gate for everything that a worker can send. What comes out is a new value, which has only the fields of its schema, each within
 * its bounds. Whether the worker may say it, and whether it is true, is decided later.
 */

/** `pointer` names the field that was refused. It is empty for the whole value. */
export type Admitted<T> = { readonly ok: true; readonly value: T } | { readonly ok: false; readonly pointer: string };

const ERROR_LENGTH_MAX = 4_096;
const FIELD_ERRORS_MAX = 16;
const POINTER_LENGTH_MAX = 256;

/** The codes that a worker can report. Others, such as `unauthenticated` and `evicted`, make their receiver give up its login or its data. */
const WORKER_CODES =
  `invalid-request forbidden not-found timeout conflict already-exists in-progress precondition-failed too-large
  rate-limited host-unreachable engine-unavailable not-ready not-replicated not-stored unplaceable image-not-found blob-unknown
  quota-exceeded catalog-full upstream-denied upstream-unavailable git-unavailable container-exited container-interrupted
  container-unhealthy create-failed disk-full cancelled interrupted superseded reservation-expired unsupported-format`.split(
    /\s+/,
  );

/** Rebuilds a value and validates it. @param known replaces what the worker says about itself */
export function admit<S extends Type.TSchema>(
  schema: S,
  sent: unknown,
  known: KnownFields = {},
): Admitted<Type.Static<S>> {
  const value = rebuild(schema as Shape, sent, known);
  if (value instanceof Misfit) return { ok: false, pointer: value.pointer };
  const validator = validatorOf(schema);
  if (validator.Check(value)) return { ok: true, value: value as Type.Static<S> };
  return { ok: false, pointer: validator.Errors(value)[0]?.instancePath.slice(0, POINTER_LENGTH_MAX) ?? '' };
}

/** Parses JSON. Returns undefined if it is invalid, or has too many or too deeply nested values. */
export function parseLimited(bytes: Uint8Array): unknown {
  const text = new TextDecoder().decode(bytes);
  return isTooComplex(text) ? undefined : tryJson(text);
}

/** Decodes the body of a request or response. A codec without a schema is refused, unless its bytes are never parsed. */
export function admitBody<T>(codec: BodyCodec<T>, bytes: Uint8Array, known: KnownFields): Admitted<T> {
  const { schema, decodedSchema, isOpaque } = codec;
  if (isOpaque) return { ok: true, value: codec.decode(bytes) };
  if (schema !== undefined) return admit(schema, parseLimited(bytes), known) as Admitted<T>;
  if (decodedSchema === undefined || bytes.length > limits.workerCallBytes) return { ok: false, pointer: '' };
  try {
    return admit(decodedSchema, codec.decode(bytes), known) as Admitted<T>;
  } catch (error) {
    if (error instanceof ShoalError) return { ok: false, pointer: '' };
    throw error;
  }
}

/** Creates the error for a message that the gate has refused. */
export const refusedMessage = (what: string, pointer: string): ShoalError =>
  new ShoalError('invalid-request', msg('workers.invalid-message', { what, field: pointer || '/' }));

/** Creates the codec of a JSON message inside a stream that may come from a worker. */
export function gatedCodec<S extends Type.TSchema>(schema: S, what: string): BodyCodec<Type.Static<S>> {
  const decode = (bytes: Uint8Array) => {
    const admitted = admit(schema, parseLimited(bytes));
    if (!admitted.ok) throw refusedMessage(what, admitted.pointer);
    return admitted.value;
  };
  return { schema, encode: encodeJson, decode };
}

const codeOf = (code: string): ErrorCode => (isErrorCode(code) && WORKER_CODES.includes(code) ? code : 'internal');
const shortened = (message: Message): Message => fromDetail(toDetail(message, ERROR_LENGTH_MAX));

/** Rebuilds an error with an allowed code and short texts. */
export function admitError({ code, codedMessage, fieldErrors, cause }: ShoalError): ShoalError {
  const kept = fieldErrors
    .slice(0, FIELD_ERRORS_MAX)
    .map(({ pointer, detail }) => ({ pointer: pointer.slice(0, POINTER_LENGTH_MAX), detail: shortened(detail) }));
  return new ShoalError(codeOf(code), shortened(codedMessage), { fieldErrors: kept, cause });
}

/** Returns the error that a problem document in a stream reports, or one that says that the document is invalid. */
export function admitProblem(sent: unknown): ShoalError {
  const admitted = admit(Problem, sent);
  if (!admitted.ok) return refusedMessage('problem', admitted.pointer);
  return admitError(new ShoalError(codeOf(admitted.value.code), fromDetail(admitted.value)));
}
