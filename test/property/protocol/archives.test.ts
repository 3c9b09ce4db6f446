import { hash } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { readDownload } from '../../../agent/data/backups/transfer/parts.ts';
import { DEPTH_MAX, isTooComplex } from '../../../agent/foundation/lib/core/try-json.ts';
import { packTar, type TarItem } from '../../../protocol/archives/pack-tar.ts';
import type { Bytes } from '../../../protocol/archives/tar-entry.ts';
import { unpackTar } from '../../../protocol/archives/unpack-tar.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import { ByteReader } from '../../../protocol/foundation/byte-reader.ts';
import { limits } from '../../../protocol/limits.ts';
import { repeat } from '../../framework/bombs/corpus.ts';
import { downloads, FUZZ_TIMEOUT, fuzzRuns, tarArchives } from '../../framework/bombs/fuzz.ts';

/** Returns the message of a refusal. Any other error is a bug. */
const refusalOf = (error: unknown) => (error instanceof ShoalError ? error.message : Promise.reject(error));

const split = (bytes: Buffer, size: number) =>
  repeat(Math.ceil(bytes.length / size), (index) => bytes.subarray(index * size, (index + 1) * size));

const read = (archive: Bytes) =>
  Array.fromAsync(unpackTar(archive), async ({ header, body }) => {
    const content = await buffer(body);
    const { name, linkname, type, size, mode, uid, gid, mtime } = header;
    expect(Math.max(name.length, linkname.length)).toBeLessThanOrEqual(limits.tarPathLength);
    expect(
      [size, mode, uid, gid, Math.abs(mtime.getTime())].every((each) => Number.isSafeInteger(each) && each >= 0),
    ).toBe(true);
    expect(content.length).toBe(type === 'file' || type === 'contiguous-file' ? size : 0);
    return { header, sha256: hash('sha256', content) };
  });

it('any archive is read or refused, and in the same way however it is split', FUZZ_TIMEOUT, () =>
  fc.assert(
    fc.property(tarArchives, fc.integer({ min: 50, max: 2_000 }), async (archive, size) => {
      expect(await read(split(archive, size)).catch(refusalOf)).toEqual(await read([archive]).catch(refusalOf));
    }),
    fuzzRuns(200),
  ),
);

it('the files of an archive are the same after it has been packed again', FUZZ_TIMEOUT, () => {
  async function* filesIn(archive: Buffer): AsyncGenerator<TarItem> {
    for await (const { header, body } of unpackTar([archive]))
      if (header.type === 'file') yield { header: { ...header, type: 'file', name: `./${header.name}` }, body };
  }
  const summaryOf = (entries: Awaited<ReturnType<typeof read>>, prefix = '') =>
    entries.flatMap(({ header, sha256 }) => (header.type === 'file' ? [[prefix + header.name, sha256]] : []));
  return fc.assert(
    fc.property(tarArchives, async (archive) => {
      const entries = await read([archive]).catch(refusalOf);
      // The prefix could take a path over its limits.
      if (typeof entries === 'string' || entries.some(({ header }) => header.name.length > 500)) return;
      expect(summaryOf(await read(packTar(filesIn(archive))))).toEqual(summaryOf(entries, './'));
    }),
    fuzzRuns(200),
  );
});

it('any download of a backup is read or refused', FUZZ_TIMEOUT, () => {
  const readAll = async (file: Buffer) => {
    const { parts } = await readDownload(new ByteReader([file]), 'stack');
    for await (const { content } of parts) await read(content);
  };
  return fc.assert(
    fc.property(downloads, async (file) => void (await readAll(file).catch(refusalOf))),
    fuzzRuns(50),
  );
});

it('JSON is too complex only if its parsed value is', FUZZ_TIMEOUT, () => {
  const childrenOf = (value: unknown) =>
    typeof value === 'object' && value !== null ? Object.values(value) : undefined;
  // An empty list counts as if it had one item.
  const countOf = (value: unknown): number => {
    const children = childrenOf(value);
    return children ? children.reduce((sum, child) => sum + countOf(child), Math.max(1, children.length)) : 0;
  };
  const depthOf = (value: unknown): number =>
    Math.max(
      0,
      ...(childrenOf(value)
        ?.concat(0)
        .map((child) => 1 + depthOf(child)) ?? []),
    );
  const texts = fc.string({ unit: fc.constantFrom(...'"\\[]{},a') });
  const values = fc.array(fc.oneof(fc.jsonValue(), texts, fc.dictionary(texts, texts)));
  return fc.assert(
    fc.property(values, fc.nat(70), fc.nat(200), (inner, depth, valuesMax) => {
      const json = '['.repeat(depth) + JSON.stringify(inner) + ']'.repeat(depth);
      const value: unknown = JSON.parse(json);
      expect(isTooComplex(json, valuesMax)).toBe(countOf(value) > valuesMax || depthOf(value) > DEPTH_MAX);
    }),
    fuzzRuns(200),
  );
});
