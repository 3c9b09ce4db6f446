// usage: node count-steps.ts APPS...
// Prints a JSON list with the result of `stepsBeside` for each number of apps. V8 counts exactly only what has not run before the counter
// starts, so this needs a process of its own.

import { routeRequest } from '../../../agent/cli/parse/route.ts';
import { MemoryMesh } from '../../framework/memory-mesh.ts';
import { StepCounter } from '../../framework/step-counter.ts';
import { deployed, deployOf, scaleOf } from '../framework/agent-scenario.ts';
import { storeApps } from '../framework/store-apps.ts';

/** Ends before the steward of the problem list checks the whole mesh again, which it does at most every 3 seconds. */
const WINDOW_MS = 2_900;
/** Each function counts with its least steps in these windows, which start so that every slower timer misses one of them. */
const WINDOWS = 3;
const WINDOW_EVERY_MS = 11_667;

/** Returns the steps of all agents while an app on h3 gains and loses a replica. h1 and h2 run `apps` other apps, each with a route. */
async function stepsBeside(apps: number, counter: StepCounter): Promise<Record<string, number>> {
  const mesh = await MemoryMesh.start({ hosts: 3, memoryBytes: 2 ** 36 }, (created) => {
    created.checksInvariants = false;
    return storeApps(created, apps, 2, 2);
  });
  try {
    await mesh.run(1, { kind: 'stack.put', stack: 'team' });
    for (const number of [1, 2]) await mesh.run(1, { kind: 'host.set', hostId: mesh.host(number).id, cordoned: true });
    await deployed(mesh, 3, deployOf('web', 2));
    for (const { item } of mesh.host(1).platform.apps())
      await mesh.run(1, {
        kind: 'route.put',
        stack: item.stack,
        app: item.name,
        ...routeRequest(`${item.name}.test:80`),
      });
    const windows: ReadonlyMap<string, number>[] = [];
    while (windows.length < WINDOWS) {
      await mesh.advance(WINDOW_EVERY_MS - WINDOW_MS);
      const endMs = mesh.clock.monotonicMs() + WINDOW_MS;
      const steps = await counter.during(async () => {
        for (const replicas of [3, 2]) await deployed(mesh, 3, scaleOf('web', replicas));
        await mesh.clock.advance(endMs - mesh.clock.monotonicMs());
      });
      windows.push(steps);
    }
    const leastOf = (name: string) => Math.min(...windows.map((steps) => steps.get(name) ?? 0));
    return Object.fromEntries([...(windows[0]?.keys() ?? [])].map((name) => [name, leastOf(name)]));
  } finally {
    mesh.stop();
  }
}

using counter = await StepCounter.start();
const results = [];
for (const apps of process.argv.slice(2)) results.push(await stepsBeside(Number(apps), counter));
console.log(JSON.stringify(results));
