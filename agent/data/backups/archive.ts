import Type from 'typebox';
import { Compile } from 'typebox/compile';
import { ShoalError } from '../../../protocol/errors.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { Timestamp } from '../../../protocol/schemas/foundation/common.ts';
import { DATA_FORMAT } from '../../../protocol/version.ts';
import { MeshKey } from '../../foundation/keys/key-ring.ts';
import type { ByteReader } from '../../foundation/lib/byte-reader.ts';

/** A record's JSON value is escaped twice. */
const ENTRY_MAX_BYTES = 8 * limits.recordBytes;
const count = Type.Integer({ minimum: 0 });

/** An archive is a sequence of entries: a 32-bit big-endian length, then JSON. */
const Entry = Type.Union([
  Type.Object({
    type: Type.Literal('shoal-backup'),
    version: count,
    createdAt: Timestamp,
    /** The archive of a stack has no keys. */
    firstKey: Type.Optional(MeshKey.properties.hex),
  }),
  Type.Object({ type: Type.Literal('record'), record: Type.String() }),
  Type.Object({ type: Type.Literal('key'), key: MeshKey }),
  Type.Object({ type: Type.Literal('end'), records: count }),
]);
type Entry = Type.Static<typeof Entry>;

export const damaged = (): ShoalError => new ShoalError('invalid-request', msg('backups.damaged'));

/** Refuses an archive or a manifest that has another data format. @throws ShoalError unsupported-format */
export function checkFormat(version: number): void {
  if (version === DATA_FORMAT) return;
  const code = version < DATA_FORMAT ? 'backups.older-format' : 'backups.newer-format';
  throw new ShoalError('unsupported-format', msg(code));
}

export function encodeEntry(entry: Entry): Uint8Array {
  const json = Buffer.from(JSON.stringify(entry));
  const length = Buffer.alloc(4);
  length.writeUInt32BE(json.length);
  return Buffer.concat([length, json]);
}

/** Returns a function that reads the next entry, and throws `damaged` if there is no valid one. */
export function entryReader(reader: ByteReader): () => Promise<Entry> {
  const validator = Compile(Entry);
  return async () => {
    const length = await reader.read(4);
    if (length.length < 4 || length.readUInt32BE() > ENTRY_MAX_BYTES) throw damaged();
    const json = await reader.read(length.readUInt32BE());
    if (json.length < length.readUInt32BE()) throw damaged();
    try {
      const entry: unknown = JSON.parse(json.toString());
      if (validator.Check(entry)) return entry;
    } catch {
      // The parser's message may quote a key.
    }
    throw damaged();
  };
}
