import Type from 'typebox';
import { Compile } from 'typebox/compile';
import { ShoalError } from '../../../protocol/errors.ts';
import type { ByteReader } from '../../../protocol/foundation/byte-reader.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { Timestamp } from '../../../protocol/schemas/foundation/common.ts';
import { DATA_FORMAT } from '../../../protocol/version.ts';
import { MeshKey } from '../../foundation/keys/key-ring.ts';
import { tryUntrustedJson } from '../../foundation/lib/core/try-json.ts';

/** A record's JSON value is escaped twice. */
const ENTRY_MAX_BYTES = 8 * limits.recordBytes;

/** An archive is a sequence of entries: a 32-bit big-endian length, then JSON. */
const Entry = Type.Union([
  Type.Object({
    type: Type.Literal('shoal-backup'),
    version: Type.Integer({ minimum: 0 }),
    createdAt: Timestamp,
    /** The archive of a stack has no keys. */
    firstKey: Type.Optional(MeshKey.properties.hex),
  }),
  Type.Object({ type: Type.Literal('record'), record: Type.String() }),
  Type.Object({ type: Type.Literal('key'), key: MeshKey }),
  Type.Object({ type: Type.Literal('end') }),
]);
type Entry = Type.Static<typeof Entry>;

export const damaged = (): ShoalError => new ShoalError('invalid-request', msg('backups.damaged'));

/** Refuses an archive or a manifest that has another data format. @throws ShoalError unsupported-format */
export function checkFormat(version: number): void {
  if (version !== DATA_FORMAT) throw new ShoalError('unsupported-format', msg('backups.unknown-format'));
}

/** Puts a 32-bit big-endian length before some bytes. */
export function frameOf(bytes: Uint8Array): Buffer {
  const length = Buffer.alloc(4);
  length.writeUInt32BE(bytes.length);
  return Buffer.concat([length, bytes]);
}

/** Reverses `frameOf`, and throws `damaged` if the frame is incomplete or too large. */
export async function readFrame(reader: ByteReader, maxBytes: number): Promise<Buffer> {
  const length = await reader.read(4);
  if (length.length < 4 || length.readUInt32BE() > maxBytes) throw damaged();
  const frame = await reader.read(length.readUInt32BE());
  if (frame.length < length.readUInt32BE()) throw damaged();
  return frame;
}

export const encodeEntry = (entry: Entry): Uint8Array => frameOf(Buffer.from(JSON.stringify(entry)));

/** Returns a function that reads the next entry, and throws `damaged` if there is no valid one. */
export function entryReader(reader: ByteReader): () => Promise<Entry> {
  const validator = Compile(Entry);
  return async () => {
    const entry = tryUntrustedJson((await readFrame(reader, ENTRY_MAX_BYTES)).toString());
    if (validator.Check(entry)) return entry;
    throw damaged();
  };
}
