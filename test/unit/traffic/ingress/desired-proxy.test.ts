import { expect, it } from 'vitest';
import { desiredProxy, kernelRules, servedNames } from '../../../../agent/traffic/ingress/core/desired-proxy.ts';
import { readRouteTable } from '../../../../agent/traffic/ingress/core/route-table.ts';
import { urlsOf } from '../../../../agent/traffic/ingress/core/route-urls.ts';
import type { NetworkApp } from '../../../../agent/traffic/network/core/network-state.ts';
import type { ContainerId } from '../../../../protocol/ids.ts';
import type { RouteRequest } from '../../../../protocol/schemas/traffic/route.ts';
import { hostA, type World } from '../../../framework/model-world.ts';
import { add, worldWithApps } from './fixtures.ts';

const tls = { certificates: [{ names: ['a.test'], certPem: 'cert', keyPem: 'key' }], acmeThumbprint: 'print' };
const endpoint = { address: '10.208.0.2', weight: 3, isCanary: true };
const blog: NetworkApp = {
  stack: 'web',
  app: 'blog',
  networks: [],
  canaryMatch: { header: { name: 'x-canary' } },
  endpoints: [{ ...endpoint, containerId: 'ct_1' as ContainerId, hostId: hostA, replica: 0, version: 1 }],
};
const proxyOf = (world: World, isSelected = true) =>
  desiredProxy({
    table: readRouteTable(world),
    apps: new Map([['web/blog', blog]]),
    tls,
    gateway: '10.208.0.1',
    isSelected,
    isDraining: false,
    consoleUrl: 'https://192.0.2.1:7443',
    signInKey: 'key',
  });

it.each<[text: string, more: Partial<RouteRequest>, servesNames: boolean]>([
  ['80', {}, false],
  ['80', { internal: true }, false],
  ['tcp/5432', {}, false],
  ['80', { default: true }, true],
  ['a.test:80', {}, true],
])('with the route %s %j, listening on ports 80 and 443 is %s', (text, more, servesNames) => {
  const world = worldWithApps();
  add(world, 'shop', text, more);
  expect(proxyOf(world)).toMatchObject(servesNames ? { servesNames, ...tls } : { servesNames, certificates: [] });
});

it('passes the options on, and resolves a fallback app to its endpoints', () => {
  const world = worldWithApps();
  const options = { stripPrefix: true, sticky: true, breakerFailures: 2, fallback: { app: 'blog', port: 81 } };
  add(world, 'shop', 'a.test/api:80', { options });
  expect(proxyOf(world).routes).toMatchObject([
    {
      host: 'a.test',
      pathPrefix: '/api',
      stripsPrefix: true,
      stickyKey: expect.any(String),
      redirectsToHttps: false,
      breaker: { failures: 2, openMs: 10_000 },
      backend: { port: 80, endpoints: [] },
      fallback: { backend: { port: 81, endpoints: [endpoint], canaryMatch: blog.canaryMatch } },
    },
  ]);
});

it('a host that is not selected serves only internal, TCP and UDP routes, and gets no keys', () => {
  const world = worldWithApps();
  for (const text of ['a.test:80', '80', 'udp/514:5514']) add(world, 'shop', text);
  const { id, assignedPort: proxyPort } = add(world, 'shop', '80:8080', { internal: true });
  expect(proxyOf(world, false)).toMatchObject({
    servesNames: false,
    certificates: [],
    routes: [{ id, listen: { address: '10.208.0.1', port: proxyPort }, backend: { port: 8080 } }],
  });
  expect(kernelRules(readRouteTable(world))).toEqual({
    portForwards: [{ protocol: 'udp', port: 514, appKey: 'web/shop', targetPort: 5514 }],
    proxyRedirects: [{ appKey: 'web/shop', port: 80, proxyPort }],
  });
});

it('a route keeps its port when a domain gives it a name', () => {
  const world = worldWithApps();
  const route = add(world, 'shop', '80');
  const port = route.assignedPort;
  world.do({ kind: 'ingress.put', domain: 'apps.test' });
  expect(proxyOf(world)).toMatchObject({
    servesNames: true,
    routes: [{ host: 'shop-web.apps.test', listen: { port } }],
  });
  expect(servedNames(readRouteTable(world))).toEqual(['shop-web.apps.test']);
  const hosts = [
    { address: '192.0.2.1', isSelected: false },
    { address: 'fd00::2', isSelected: true },
  ];
  expect(urlsOf(route, { domain: 'apps.test' }, hosts, () => false)).toEqual([
    'http://shop-web.apps.test',
    'https://shop-web.apps.test',
    `http://[fd00::2]:${port}`,
  ]);
  expect(urlsOf(add(world, 'shop', 'tcp/5432'), { domain: 'apps.test' }, hosts, () => false)).toEqual([
    'tcp://192.0.2.1:5432',
    'tcp://[fd00::2]:5432',
  ]);
});
