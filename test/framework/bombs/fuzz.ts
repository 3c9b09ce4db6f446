// Generates archives and JSON that are nearly valid, so that they get past the first check.

import * as fc from 'fast-check';
import { PortableStack } from '../../../agent/data/backups/transfer/core/portable-stack.ts';
import { type Schema, validValue } from '../../sim/foundation/access/mutations.ts';
import { downloadOf, framesOf, partOf } from './corpus.ts';
import { END, named, pax, rawEntry, sparse } from './raw-tar.ts';

const SECONDS = Number(process.env.FUZZ_SECONDS ?? 0);

/** With `FUZZ_SECONDS`, each property runs for that long instead. */
export const fuzzRuns = (numRuns: number) =>
  SECONDS > 0 ? { numRuns: Number.MAX_SAFE_INTEGER, interruptAfterTimeLimit: SECONDS * 1_000 } : { numRuns };
export const FUZZ_TIMEOUT = { timeout: (SECONDS + 120) * 1_000 };

const mostly = <T>(usual: fc.Arbitrary<T>, odd: fc.Arbitrary<T>, weight = 9) =>
  fc.oneof({ arbitrary: usual, weight }, odd);

const oddNumbers = [
  '',
  '-1',
  '-512',
  '1e3',
  '0x10',
  'NaN',
  '1.5',
  ' 7',
  '4294967296',
  '9007199254740993',
  '9'.repeat(400),
];
const numbers = mostly(fc.nat(1_200).map(String), fc.constantFrom(...oddNumbers), 3);
const parts = fc.constantFrom('d', 'd', 'f', 'g', '.', '..', '', '长', '__proto__', '\n', '\0', '\\', 'a'.repeat(120));
const paths = mostly(
  fc.array(parts, { minLength: 1, maxLength: 3 }).map((names) => names.join('/')),
  fc.tuple(fc.constantFrom('a', 'a/', '/', '😀', '\x01'), fc.nat(4_200)).map(([text, count]) => text.repeat(count)),
);
const bodies = fc.nat(1_100).map((length) => Buffer.alloc(length, '12\n'));
const numberKeys = fc.constantFrom(
  'size',
  'uid',
  'gid',
  'mtime',
  'GNU.sparse.realsize',
  'GNU.sparse.size',
  'GNU.sparse.major',
);
const pathKeys = fc.constantFrom('path', 'linkpath', 'GNU.sparse.name', '__proto__', 'constructor', '');
const records = fc.array(fc.oneof(fc.tuple(numberKeys, numbers), fc.tuple(pathKeys, paths)), { maxLength: 4 });
const byte = fc.oneof(fc.constantFrom(0, 0x20, 0x2d, 0x80, 0xff), fc.nat(255));
const fieldStart = fc.oneof(fc.constantFrom(0, 100, 108, 116, 124, 136, 156, 157, 257, 345), fc.nat(511));

const plainEntries = fc.oneof(
  fc.tuple(paths, bodies).map(([path, body]) => named(path, { body })),
  fc.record({ name: paths, type: fc.constantFrom('0', '1', '2', '5'), linkname: paths }).map(rawEntry),
  fc.array(fc.nat(300), { maxLength: 200 }).map((gaps) => {
    let end = 0;
    const map = gaps.flatMap((gap) => {
      end += gap + 1;
      return [end - 1, 1];
    });
    return sparse('d/s', end + 5, [gaps.length, ...map], 'x'.repeat(gaps.length));
  }),
);
const oddEntries = fc.oneof(
  fc.tuple(records, fc.constantFrom('x', 'g')).map(([pairs, type]) => pax(Object.fromEntries(pairs), type)),
  fc.tuple(paths, numbers, fc.array(numbers, { maxLength: 7 }), fc.string()).map((args) => sparse(...args)),
  fc
    .record(
      {
        name: paths,
        type: fc.constantFrom(...'01234567xgLKNSDV\0'),
        body: fc.oneof(
          bodies,
          paths,
          fc.tuple(numbers, paths).map(([length, path]) => `${length} path=${path}\n`),
        ),
        size: fc.oneof(
          numbers,
          fc.uint8Array({ maxLength: 11 }).map((bytes) => Buffer.from([0x80, ...bytes])),
        ),
        changes: fc.array(fc.tuple(fieldStart, byte), { maxLength: 3 }),
      },
      { requiredKeys: ['type'] },
    )
    .map(rawEntry),
  fc.constant(END),
);

/** Sometimes cuts bytes off, or overwrites some. */
function damaged(files: fc.Arbitrary<Buffer>): fc.Arbitrary<Buffer> {
  const at = fc.nat(2 ** 20).map((index) => index * 7_919);
  const cut = fc.tuple(files, at).map(([file, end]) => file.subarray(0, end % (file.length + 1)));
  const changed = fc.tuple(files, fc.array(fc.tuple(at, byte), { maxLength: 4 })).map(([file, changes]) => {
    const copy = Buffer.from(file);
    for (const [index, value] of changes) copy[index % copy.length] = value;
    return copy;
  });
  return mostly(files, fc.oneof(cut, changed), 4);
}

export const tarArchives = damaged(
  fc.array(mostly(plainEntries, oddEntries, 2), { maxLength: 8 }).map((entries) => Buffer.concat([...entries, END])),
);

/** Generates values of a schema, with any of its optional fields. One in 300 of their parts is any JSON. */
function valuesOf(schema: Schema, field = ''): fc.Arbitrary<unknown> {
  const { type, anyOf, items, properties, required = [], minItems = 0 } = schema;
  const valid = (): fc.Arbitrary<unknown> => {
    if (anyOf) return fc.oneof(...anyOf.map((each) => valuesOf(each, field)));
    if (schema.enum) return fc.constantFrom(...schema.enum);
    if (type === 'boolean' && schema.const === undefined) return fc.boolean();
    // The image of a database would be looked up in its registry.
    if (field === 'databases') return fc.constant([]);
    if (items) return fc.array(valuesOf(items), { minLength: minItems, maxLength: Math.max(minItems, 1) });
    if (!properties) return fc.constant(validValue(schema, field));
    const fields = Object.entries(properties)
      .filter(([key]) => key !== 'database' || required.includes(key))
      .map(([key, each]) => [key, valuesOf(each, key)]);
    return fc.record<Record<string, unknown>>(Object.fromEntries(fields), { requiredKeys: [...required] });
  };
  return mostly(valid(), fc.jsonValue({ maxDepth: 2 }), 300);
}

/** Downloads of a stack. */
export const downloads = damaged(
  fc
    .tuple(valuesOf(PortableStack as unknown as Schema), fc.option(tarArchives, { freq: 2 }))
    .map(([description, tar]) =>
      downloadOf(JSON.stringify(description), ...(tar ? [partOf({ type: 'volume', index: 0 }, framesOf(tar))] : [])),
    ),
);
