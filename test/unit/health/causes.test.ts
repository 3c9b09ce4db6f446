import { expect, it } from 'vitest';
import { groupByCause } from '../../../agent/health/problems/core/causes.ts';
import type { ProblemKind } from '../../../protocol/health/problem-kinds.ts';

const of = (kind: ProblemKind, app?: string, more: object = {}) =>
  ({ kind, severity: 'critical', stack: app && 'shop', app, ...more }) as const;
const dependencies: Record<string, string[]> = { web: ['shop/db'], a: ['shop/b'], b: ['shop/a'] };
const h2 = { hostId: 'h2' };

it.each([
  [
    'a lost host does not explain its disk',
    [of('host.lost', undefined, h2), of('disk.full', undefined, h2)],
    ['host.lost 1', 'disk.full 1'],
  ],
  [
    'a crash explains its own app',
    [of('route.failing', 'web'), of('app.crash-loop', 'web'), of('app.down', 'api')],
    ['app.crash-loop 2', 'app.down 1'],
  ],
  [
    "a host explains its database's clients",
    [of('route.errors', 'web'), of('app.down', 'db', h2), of('host.lost', undefined, h2)],
    ['host.lost 3'],
  ],
  [
    'a loss of data stands alone',
    [of('host.lost', undefined, h2), of('volume.failed-over', undefined, { ...h2, at: 'then' })],
    ['host.lost 1', 'volume.failed-over 1'],
  ],
  [
    'a crash does not explain a certificate',
    [of('app.crash-loop', 'web'), of('certificate.failed', 'web')],
    ['app.crash-loop 1', 'certificate.failed 1'],
  ],
  [
    'apps that need each other are both listed',
    [of('app.down', 'a'), of('app.down', 'b')],
    ['app.down 1', 'app.down 1'],
  ],
])('%s', (_title, problems, expected) => {
  const groups = groupByCause(problems, (_stack, app) => dependencies[app] ?? []);
  expect([...groups].map(([{ kind }, { length }]) => `${kind} ${length}`)).toEqual(expected);
});
