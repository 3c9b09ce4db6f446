import { expect, it } from 'vitest';
import { codeOf, sourcesIn } from './import-graph.ts';

/** Matches a record that is built with the key of a copy. */
const COPY_RECORD = /\bkey: (copyKey|copyRecords\.key)\(/;

it('only changeCopies writes the record of a volume copy', () => {
  expect(
    sourcesIn('agent')
      .filter((file) => COPY_RECORD.test(codeOf(file)))
      .sort(),
  ).toEqual([
    // It passes records on to a worker, and stores none.
    'agent/fleet/workers/core/parts/volumes.ts',
    'agent/storage/volumes/core/copy-writes.ts',
  ]);
});
