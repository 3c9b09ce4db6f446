import { expect, it } from 'vitest';
import { ReportedUsage } from '../../../agent/images/replication/reported-usage.ts';
import { silentLog } from '../../../agent/lib/log.ts';

const MiB = 1024 ** 2;
const GiB = 1024 ** 3;

/** A store that is looked at after each change of its size; gives the sizes that were told. */
async function toldOf(sizes: readonly number[]): Promise<readonly (number | undefined)[]> {
  const told: (number | undefined)[] = [];
  let usedBytes = 0;
  const blobs = {
    piecePort: 1,
    usage: async () => ({ usedBytes, pinnedBytes: 0, quotaBytes: 10 * GiB, diskFreeBytes: 10 * GiB, blobs: 1 }),
  };
  const usage = new ReportedUsage({
    blobs,
    changed: () => told.push(usage.told?.usedBytes),
    clock: { random: () => 0 },
    log: silentLog,
  });
  for (usedBytes of sizes) await usage.look();
  return told;
}

it('tells how full the store is at once, and soon after that a change when it has come to rest', async () => {
  expect(await toldOf([0, 0, 64 * MiB])).toEqual([0]);
  expect(await toldOf([0, 0, 64 * MiB, 64 * MiB, 64 * MiB])).toEqual([0, 64 * MiB]);
});

it('tells a change at once after a time of rest', async () => {
  expect(await toldOf([...Array.from({ length: 12 }, () => 0), 64 * MiB])).toEqual([0, 64 * MiB]);
});

it('leaves out most of what lies between while a layer arrives', async () => {
  const arriving = Array.from({ length: 24 }, (_, look) => (look + 1) * 32 * MiB);
  expect(await toldOf([0, ...arriving, 24 * 32 * MiB])).toEqual([0, 12 * 32 * MiB, 24 * 32 * MiB]);
});
