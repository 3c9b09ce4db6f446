import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  orderReleaseCommands,
  releaseCommandsBefore,
} from '../../../../agent/stacks/deploys/core/release-command-order.ts';

const names = [...'abcdefg'];
const subsets = fc.array(fc.subarray(names), { minLength: names.length, maxLength: names.length });

test('release commands and apps never wait in a circle, and each app waits for its own command', async () => {
  await fc.assert(
    fc.property(subsets, subsets, fc.shuffledSubarray(names), (edges, staying, due) => {
      const apps = names.map((name, index) => ({
        name,
        dependsOn: (edges[index] ?? [])
          .filter((other) => other < name)
          .map((app) => ({ app, condition: 'healthy' as const })),
      }));
      const turns = orderReleaseCommands(
        apps,
        due,
        (name, owner) => staying[names.indexOf(owner)]?.includes(name) === true,
      );
      const done = new Set<unknown>();
      for (const turn of [...turns, undefined]) {
        for (const { name, dependsOn } of apps)
          if (
            [...dependsOn.map(({ app }) => app), ...releaseCommandsBefore(turns, name)].every((each) => done.has(each))
          )
            done.add(name);
        expect((turn?.needs ?? names).filter((name) => !done.has(name))).toEqual([]);
        expect(done.has(turn?.app)).toBe(false);
        done.add(turn);
      }
    }),
  );
});
