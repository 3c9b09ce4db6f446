// Node.js preloads this file into the processes of a simulation. It appends what their agents write to the catalog on their disks to
// a file in SHOAL_COLLECT_INTO. It loads the code of SHOAL_COLLECT_FROM, which may be an earlier commit.

import { appendFileSync } from 'node:fs';
import { join } from 'node:path';

const { SHOAL_COLLECT_FROM: checkout = '', SHOAL_COLLECT_INTO: folder = '' } = process.env;
const { FakeStore }: typeof import('../../agent/foundation/mesh/store-fake.ts') = await import(
  join(checkout, 'agent/foundation/mesh/store-fake.ts')
);
const { decodeRecord }: typeof import('../../agent/foundation/mesh/core/records/codec.ts') = await import(
  join(checkout, 'agent/foundation/mesh/core/records/codec.ts')
);

/** Matches IDs, times and counts. Records that differ only in those are collected once. */
const INCIDENTAL = /[\w+/=-]{20,}|\d+/g;
const seen = new Set<string>();

function collect(bytes: Uint8Array): void {
  const decoded = decodeRecord(bytes);
  if (!decoded.ok || decoded.record.deleted) return;
  const { key, value } = decoded.record;
  const likeness = `${key.replace(/[^/]*\d[^/]*/g, '')} ${value.replace(INCIDENTAL, '')}`;
  if (seen.has(likeness)) return;
  seen.add(likeness);
  appendFileSync(join(folder, `${process.pid}.jsonl`), `{"key":${JSON.stringify(key)},"value":${value}}\n`);
}

const { write } = FakeStore.prototype;
FakeStore.prototype.write = function (ops) {
  for (const op of ops) if (op.type === 'put' && op.key.startsWith('catalog/')) collect(op.value);
  return write.call(this, ops);
};
