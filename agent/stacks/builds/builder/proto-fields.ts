import protobuf from 'protobufjs/minimal.js';

const LENGTH_DELIMITED = 2;

/** Reads a protobuf message by field number. The few BuildKit messages that Shoal uses need no generated code. */
export function readFields(bytes: Uint8Array) {
  const reader = protobuf.Reader.create(bytes);
  const fields = new Map<number, Buffer[]>();
  while (reader.pos < reader.len) {
    const tag = reader.uint32();
    const values = fields.get(tag >>> 3) ?? [];
    fields.set(tag >>> 3, values);
    if ((tag & 7) === LENGTH_DELIMITED) values.push(Buffer.from(reader.bytes()));
    else reader.skipType(tag & 7);
  }
  return {
    has: (field: number) => fields.has(field),
    all: (field: number) => fields.get(field) ?? [],
    text: (field: number) => fields.get(field)?.[0]?.toString() ?? '',
  };
}

/** Writes a message of strings, bytes and nested messages, by field number. */
export function writeFields(fields: Readonly<Record<number, string | Uint8Array>>): Uint8Array {
  const writer = protobuf.Writer.create();
  for (const [field, value] of Object.entries(fields))
    writer.uint32((Number(field) << 3) | LENGTH_DELIMITED).bytes(Buffer.from(value));
  return writer.finish();
}
