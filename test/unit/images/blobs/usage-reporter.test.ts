import { expect, it } from 'vitest';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { ControllerRuntime } from '../../../../agent/foundation/lib/controllers/controller-runtime.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import { UsageReporter } from '../../../../agent/images/blobs/replication/usage-reporter.ts';

const MiB = 1024 ** 2;
const GiB = 1024 ** 3;

/** Samples a store once at each of these sizes, and returns the sizes that were published. */
async function publishedSizes(sizes: readonly number[]): Promise<readonly (number | undefined)[]> {
  const published: (number | undefined)[] = [];
  let usedBytes = 0;
  const blobs = {
    piecePort: 1,
    usage: async () => ({
      usedBytes,
      pinnedBytes: 0,
      backupBytes: 0,
      diskBytes: 40 * GiB,
      quotaBytes: 10 * GiB,
      diskFreeBytes: 10 * GiB,
      blobs: 1,
    }),
  };
  const usage = new UsageReporter({
    blobs,
    changed: () => published.push(usage.published?.usedBytes),
    clock: { random: () => 0 },
    controllers: new ControllerRuntime({ clock: new FakeClock(), log: silentLog }),
  });
  for (usedBytes of sizes) await usage.sample();
  return published;
}

it('publishes the first sample immediately, and a change soon after it once the usage is stable', async () => {
  expect(await publishedSizes([0, 0, 64 * MiB])).toEqual([0]);
  expect(await publishedSizes([0, 0, 64 * MiB, 64 * MiB, 64 * MiB])).toEqual([0, 64 * MiB]);
});

it('publishes a change immediately after an idle period', async () => {
  expect(await publishedSizes([...Array.from({ length: 12 }, () => 0), 64 * MiB])).toEqual([0, 64 * MiB]);
});

it('skips most intermediate values while a layer downloads', async () => {
  const arriving = Array.from({ length: 24 }, (_, sample) => (sample + 1) * 32 * MiB);
  expect(await publishedSizes([0, ...arriving, 24 * 32 * MiB])).toEqual([0, 12 * 32 * MiB, 24 * 32 * MiB]);
});
