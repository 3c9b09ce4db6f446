import { expect, it } from 'vitest';
import type { Write } from '../../../../agent/foundation/catalog/core/verdict.ts';
import type { PlacedContainer } from '../../../../agent/foundation/hosts/core/placed-container.ts';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { StuckReporter, type StuckReporterDeps } from '../../../../agent/workloads/apps/controller/stuck-reporter.ts';
import { msg } from '../../../../protocol/messages/message.ts';

it('reports a container that is stuck for two reasons once, because each write starts another step', async () => {
  const stored = new Map<string, Write>();
  const log: string[] = [];
  const reporter = new StuckReporter('shop', 'db', {
    clock: new FakeClock(),
    catalog: {
      draft: ((writes: Write[]) => writes) as never,
      commit: (async (writes: Write[]) => {
        for (const write of writes) stored.set(write.key, write);
        log.push('write');
      }) as never,
    },
    stuckByApp: { get: () => [...stored.values()] } as never,
    events: { record: ({ kind }) => void log.push(kind) },
  } satisfies StuckReporterDeps);
  const container = { id: 'ct_a', name: 'shop-db-0', hostId: 'h1', stack: 'shop', app: 'db' } as PlacedContainer;
  const found = [
    { container, rule: 'volume', reason: msg('apps.stuck-volumes-moving') },
    { container, rule: 'no-room', reason: msg('apps.stuck-no-other-host') },
  ];
  for (let step = 0; step < 3; step++) await reporter.update(found, () => true);
  expect(log).toEqual(['container.stuck', 'write']);
  expect([...stored.values()]).toMatchObject([{ value: { rule: 'volume' } }]);
});
