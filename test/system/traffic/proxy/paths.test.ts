import { expect, it } from 'vitest';
import type { PathBatch } from '../../../../agent/traffic/ingress/core/proxy-state.ts';
import { waitFor } from '../../../framework/wait.ts';
import { backendOf, NEVER, route, useWorld, type World } from './world.ts';

let world: World;
useWorld((started) => {
  world = started;
});

it('counts paths without their IDs and queries, and finds a failing one during a scan', async () => {
  const backend = backendOf(
    await world.backend(({ url = '' }, response) => {
      response.writeHead(url.includes('fail') ? 500 : url.includes('absent') ? 404 : 200).end();
    }),
  );
  await world.apply([
    ...['on', 'scan'].map((id) => route(id, backend, { accessLog: 'with-query' })),
    route('off', backend),
  ]);
  const expected = {
    '/v1/orders/17?token=secret': '/v1/orders/*',
    '/u/al@example.com/a3f9c2d1;session=secret': '/u/*/*',
    '/%1b%5b31m/%ff%22/a%3Fsecret': '/*/*/a',
    '/a/b/c/d/e/f': '/a/b/c/d/...',
    [`/${'x'.repeat(2_000)}`]: '/*',
    '/absent.php': '(not found)',
    '/': '/',
  };
  await world.fetch('off.test/private');
  for (const target of Object.keys(expected)) await world.fetch(`on.test${target}`);
  const words = [...'abcdefghijklmnopqrst'].flatMap((first) => [...'abcdefghij'].map((second) => first + second));
  for (const word of [...words, 'fail']) await world.fetch(`scan.test/${word}`);

  const batches: PathBatch[] = [];
  await waitFor('all requests', async () => {
    batches.push(...(await world.proxy.takePaths(NEVER)));
    return batches.flatMap(({ paths }) => paths).reduce((sum, [, requests]) => sum + requests, 0) >= 208;
  });
  const pathsOf = (id: string) => batches.flatMap(({ routeId, paths }) => (routeId === id ? paths : []));
  expect(
    pathsOf('on')
      .map(([path]) => path)
      .sort(),
  ).toEqual(Object.values(expected).sort());
  expect(pathsOf('off')).toEqual([]);
  expect(pathsOf('scan')).toContainEqual(['/fail', 1, 1, expect.any(Number), expect.any(Number)]);
  expect(Math.max(...batches.map(({ paths }) => paths.length))).toBeLessThanOrEqual(81);
});
