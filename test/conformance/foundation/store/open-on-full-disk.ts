import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { LevelStore } from '../../../../agent/foundation/mesh/level/level-store.ts';

/*
 * Writes an entry to a store on a small dedicated disk, fills the disk, and reopens the store repeatedly. After each
 * rejected write, prints the entry as it is read back.
 */
const [disk = ''] = process.argv.slice(2);
const directory = join(disk, 'store');

const fill = async (name: string): Promise<void> => {
  const file = join(disk, name);
  await writeFile(file, new Uint8Array(64 * 1024 ** 2)).catch(() => undefined);
};

const first = await LevelStore.open(directory);
await first.write([{ type: 'put', key: 'a', value: Uint8Array.of(7) }]);
await first.close();
await fill('others');
for (const turn of [1, 2, 3]) {
  const store = await LevelStore.open(directory);
  await fill(`others-${turn}`);
  const write = () => store.write([{ type: 'put', key: 'b', value: new Uint8Array(100_000) }]);
  const codes = [await write().catch(({ code }) => code), await write().catch(({ code }) => code)];
  console.log(...codes, (await store.get('a'))?.[0]);
  await store.close();
}
