import { LevelStore } from '../../../../agent/foundation/mesh/level/level-store.ts';

/**
 * Writes batches of two equal entries in an endless loop, numbered from `first`, and prints each number once its batch
 * is acknowledged. `level-store.test.ts` starts this script and kills it during a write.
 */
const [directory = '', first = '0'] = process.argv.slice(2);
const store = await LevelStore.open(directory);
for (let i = Number(first); ; i++) {
  const value = new Uint8Array(4_096).fill(i % 251);
  const number = String(i).padStart(8, '0');
  await store.write([
    { type: 'put', key: `left/${number}`, value },
    { type: 'put', key: `right/${number}`, value },
  ]);
  process.stdout.write(`${number}\n`);
}
