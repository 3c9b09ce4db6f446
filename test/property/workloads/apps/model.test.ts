import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { composeOperation } from '../../../../agent/workloads/apps/core/operation-view.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { AppOperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import type { Version } from '../../../../protocol/schemas/workloads/version.ts';
import { newWorld, type World } from '../../../framework/model-world.ts';

const names = { stack: 'web', app: 'shop', cluster: 'default' } as const;
const count = fc.integer({ min: 0, max: 4 });
const image = fc.constantFrom('nginx:1', 'nginx:2', 'nginx:3');

/** A request, or an action of the controller on the running operation. */
type Act = Command | 'succeed' | 'fail' | 'cancel' | 'forget';
const act: fc.Arbitrary<Act> = fc.oneof(
  fc.record({
    kind: fc.constant('app.deploy' as const),
    ...constants(names),
    replicas: count,
    spec: fc.record({ image }),
  }),
  fc.record({ kind: fc.constant('app.deploy' as const), ...constants(names), replicas: count }),
  fc.record({ kind: fc.constant('app.scale' as const), ...constants(names), replicas: count }),
  fc.record({ kind: fc.constant('app.undeploy' as const), ...constants(names) }),
  fc.record({ kind: fc.constant('app.delete' as const), stack: fc.constant('web'), app: fc.constant('shop') }),
  fc.record({
    kind: fc.constant('version.create' as const),
    stack: fc.constant('web'),
    app: fc.constant('shop'),
    spec: fc.record({ image }),
  }),
  fc.constantFrom('succeed' as const, 'fail' as const, 'cancel' as const, 'forget' as const),
);

function constants<T extends Record<string, string>>(values: T): { [K in keyof T]: fc.Arbitrary<T[K]> } {
  const entries = Object.entries(values).map(([key, value]) => [key, fc.constant(value)]);
  return Object.fromEntries(entries);
}

const operations = (world: World) => world.list<AppOperationRecord>('operations/').map(({ value }) => value);
const runningOnes = (world: World) => operations(world).filter(({ state }) => state === 'running');

function perform(world: World, what: Act): void {
  if (typeof what === 'object') {
    world.try(what);
    return;
  }
  const running = runningOnes(world)[0];
  if (running === undefined) return;
  if (what === 'cancel')
    world.try({ kind: 'operation.cancel', stack: 'web', stewardKey: 'apps/web/shop', operationId: running.id });
  else if (running.kind === 'delete-app') finishDeletion(world, running);
  else if (what === 'succeed') world.change(`operations/${running.id}`, { state: 'succeeded' });
  else if (what === 'fail') world.change(`operations/${running.id}`, { state: 'failed' });
  else world.apply([{ key: `operations/${running.id}`, value: undefined }]);
}

function finishDeletion(world: World, { id }: AppOperationRecord): void {
  const versions = world.list('versions/web/shop/').map(({ key }) => ({ key, value: undefined }));
  world.apply([{ key: 'apps/web/shop', value: undefined }, ...versions]);
  world.change(`operations/${id}`, { state: 'succeeded' });
}

/** For any sequence of requests, a deployment has at most one running operation. */
it('the catalog stays consistent under any sequence of requests', async () => {
  await fc.assert(
    fc.property(fc.array(act, { maxLength: 25 }), (acts) => {
      const world = newWorld();
      for (const what of acts) {
        perform(world, what);
        const app = world.get<App>('apps/web/shop');
        const running = runningOnes(world);
        expect(running.length).toBeLessThanOrEqual(1);
        for (const operation of running) {
          const isNamed = app?.deployments.some(({ operationId }) => operationId === operation.id);
          expect(isNamed === true || app?.deletedBy === operation.id).toBe(true);
        }
        for (const { version } of app?.deployments ?? []) {
          expect(world.get<Version>(`versions/web/shop/${String(version).padStart(6, '0')}`)).toMatchObject({
            number: version,
          });
        }
      }
    }),
    { numRuns: 150 },
  );
});

it('deciding a command does not modify the catalog', async () => {
  await fc.assert(
    fc.property(fc.array(act, { maxLength: 10 }), act, (acts, last) => {
      const world = newWorld();
      for (const what of acts) perform(world, what);
      const before = structuredClone([...world.records]);
      if (typeof last === 'object') world.ask(last);
      expect([...world.records]).toEqual(before);
    }),
    { numRuns: 50 },
  );
});

it('done is at most total, and a running deploy has a step for every desired replica', async () => {
  const container = fc.record({
    replica: fc.integer({ min: 0, max: 5 }),
    version: fc.integer({ min: 1, max: 2 }),
    phase: fc.constantFrom('claimed', 'pulling', 'running', 'failed', 'removing'),
    ready: fc.boolean(),
    hostStatus: fc.constantFrom('alive', 'suspect', 'dead', 'left'),
  });
  await fc.assert(
    fc.property(fc.array(container, { maxLength: 8 }), count, (containers, replicas) => {
      const world = newWorld();
      const verdict = world.do({ kind: 'app.deploy', ...names, replicas, spec: { image: 'nginx:1' } });
      const operation = verdict.operation as AppOperationRecord;
      const located = containers.map((c, index) => ({
        ...({
          id: `ct_${index}`,
          appUid: operation.appUid,
          cluster: 'default',
          wanted: 'running',
          hostName: 'h1',
        } as object),
        ...c,
      })) as unknown as Parameters<typeof composeOperation>[1];
      const { steps, done, total } = composeOperation(operation, located);
      expect(done).toBeLessThanOrEqual(total);
      expect(steps).toHaveLength(total);
      expect(steps.filter(({ phase }) => phase !== 'removing' && phase !== 'removed')).toHaveLength(replicas);
    }),
    { numRuns: 100 },
  );
});
