import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import { type Bytes, ignore } from '../../../foundation/mesh/byte-streams.ts';

/**
 * Gives the same bytes to one reader for each key, at the pace of the slowest. A reader that fails does not affect the others.
 * An error of the source reaches all of them. Returns the function that gives the result of a key.
 */
export function tee<T>(
  source: Bytes,
  keys: readonly string[],
  read: (key: string, bytes: Bytes) => Promise<T>,
): (key: string) => Promise<T> {
  const branches = new Map(keys.map((key) => [key, new PassThrough().on('error', ignore)]));
  const results = new Map<string, Promise<T>>();
  for (const [key, branch] of branches) {
    const result = Promise.try(read, key, branch).finally(() => branch.destroy());
    result.catch(ignore);
    results.set(key, result);
  }
  void pump(source, [...branches.values()]);
  return (key) => results.get(key) ?? assert.fail(`no reader for ${key}`);
}

async function pump(source: Bytes, branches: readonly PassThrough[]): Promise<void> {
  try {
    for await (const chunk of source) {
      const open = branches.filter(({ destroyed }) => !destroyed);
      if (open.length === 0) return;
      await Promise.all(open.map((branch) => branch.write(chunk) || hasRoom(branch)));
    }
    for (const branch of branches) branch.end();
  } catch (error) {
    for (const branch of branches) branch.destroy(error as Error);
  }
}

function hasRoom(branch: PassThrough): Promise<void> {
  return new Promise((resolve) => {
    const done = () => {
      branch.off('drain', done).off('close', done);
      resolve();
    };
    branch.on('drain', done).on('close', done);
  });
}
