import Type from 'typebox';
import { Compile } from 'typebox/compile';
import { ShoalError } from '../../protocol/errors.ts';
import { limits } from '../../protocol/limits.ts';
import { msg } from '../../protocol/messages/message.ts';
import { ANCESTORS_MAX } from '../mesh/core/records/check-record.ts';
import type { CatalogRecord } from '../mesh/core/records/record.ts';

/** The schema of a catalog record in the body of a call. Its content is validated when the catalog merges it. */
export const CatalogRecordSchema = Type.Unsafe<CatalogRecord>(
  Type.Object({
    key: Type.String({ maxLength: 512 }),
    hlc: Type.String({ maxLength: 128 }),
    author: Type.String({ maxLength: 128 }),
    deleted: Type.Boolean(),
    value: Type.String({ maxLength: limits.recordBytes }),
    ancestors: Type.Array(Type.String({ maxLength: 128 }), { maxItems: ANCESTORS_MAX }),
  }),
);

const Records = Compile(Type.Array(CatalogRecordSchema, { maxItems: 4_096 }));

export const encodeRecords = (records: readonly CatalogRecord[]): Uint8Array => encodeJson(records);

/** Decodes a list of catalog records. @throws ShoalError invalid-request */
export function decodeRecords(body: Uint8Array): readonly CatalogRecord[] {
  return decodeJson(body, (value) => Records.Check(value), 'catalog records');
}

/** Returns the extra time that a call gets to send a large body: 250 ms per 128 KiB, which is 4 Mbit/s. */
export const transferMs = (body: Uint8Array): number => Math.floor(body.length / (128 * 1_024)) * 250;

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
