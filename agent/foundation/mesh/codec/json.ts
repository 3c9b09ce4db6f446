import type Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { validatorOf } from '../../lib/validator-of.ts';
import type { BodyCodec } from './body.ts';

export const encodeJson = (value: unknown): Uint8Array => new TextEncoder().encode(JSON.stringify(value));

/**
 * Parses and checks JSON from another member or from disk.
 *
 * @param what identifies the payload in errors, and is not translated
 * @throws ShoalError invalid-request
 */
export function decodeJson<T>(body: Uint8Array, check: (value: unknown) => boolean, what: string): T {
  let value: unknown;
  try {
    value = JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(body));
  } catch (cause) {
    throw new ShoalError('invalid-request', msg('catalog.payload-not-json', { payload: what }), { cause });
  }
  if (!check(value)) throw new ShoalError('invalid-request', msg('catalog.payload-invalid', { payload: what }));
  return value as T;
}

/** Creates the codec of a JSON body. The schema is compiled when the first body arrives. */
export function jsonCodec(schema: Type.TSchema, what: string): BodyCodec<unknown> {
  const check = (value: unknown) => validatorOf(schema).Check(value);
  return { schema, encode: encodeJson, decode: (bytes) => decodeJson(bytes, check, what) };
}
