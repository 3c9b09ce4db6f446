import { expect, it } from 'vitest';
import { countedBytes } from '../../../../agent/workloads/placement/core/memory-use.ts';

const MiB = 1024 ** 2;

it.for([
  ['counts the reservation while the use is below it', 24, [1, 20, 24], [24, 24, 24]],
  ['rounds a higher use up', 64, [65, 81, 1_025], [80, 96, 1_152]],
  ['ignores jitter around the reservation', 64, [65, 63, 65, 50], [80, 80, 80, 80]],
  ['ignores jitter around a step', 6, [17, 15, 17], [32, 32, 32]],
  ['ignores the cycles of a garbage collector', 64, [500, 400, 510, 390], [512, 512, 512, 512]],
  ['follows a large drop', 64, [500, 200, 10], [512, 208, 64]],
] as const)('%s', ([, reservedMiB, usedMiB, countedMiB]) => {
  let counted: number | undefined;
  const results = usedMiB.map((used) => {
    counted = countedBytes(reservedMiB * MiB, used * MiB, counted);
    return counted / MiB;
  });
  expect(results).toEqual(countedMiB);
});
