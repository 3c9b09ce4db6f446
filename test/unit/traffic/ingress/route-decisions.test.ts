import { describe, expect, it } from 'vitest';
import { planRoutes } from '../../../../agent/traffic/ingress/core/route-decisions.ts';
import { readRouteTable, settle } from '../../../../agent/traffic/ingress/core/route-table.ts';
import type { RoutePlanRequest, RouteRequest } from '../../../../protocol/schemas/traffic/route.ts';
import { validateRecord } from '../../../framework/model-world.ts';
import { add, put, worldWithApps } from './fixtures.ts';

const refusal = (code: string, pointer: string) => ({
  codedDetail: { code: `ingress.${code}` },
  fieldErrors: [{ pointer }],
});

describe('adding a route', () => {
  it.each<[text: string, more: Partial<RouteRequest>, code: string, pointer: string]>([
    ['shop_1.test:80', {}, 'name-invalid', '/host'],
    ['a.*.test:80', {}, 'name-invalid', '/host'],
    ['*:80', {}, 'name-invalid', '/host'],
    ['10.0.0.1:80', {}, 'name-invalid', '/host'],
    ['a.test/x/../y:80', {}, 'path-invalid', '/path'],
    ['a.test//x:80', {}, 'path-invalid', '/path'],
    ['80', { path: '/api' }, 'path-needs-name', '/path'],
    ['a.test/x:80', { default: true }, 'default-with-path', '/default'],
    ['81:80', {}, 'http-port', '/port'],
    ['tcp/22:22', {}, 'port-ssh', '/port'],
    ['udp/53:53', {}, 'port-shoal', '/port'],
    ['tcp/7420:80', {}, 'port-shoal', '/port'],
    ['tcp/443', {}, 'port-http', '/port'],
    ['tcp/5432', { options: { sticky: true } }, 'http-only', '/options'],
    ['a.test:80', { internal: true }, 'not-on-internal', '/host'],
    ['a.test:80', { options: { fallback: { app: 'gone', port: 80 } } }, 'fallback-not-found', '/options/fallback'],
    ['Blog.test./x/:81', {}, 'address-taken', '/host'],
    ['tcp/6379:1', {}, 'address-taken', '/port'],
    ['a.test:80', { default: true }, 'default-taken', '/default'],
    ['tcp/3306', {}, 'port-used', '/port'],
  ])('refuses %s %j with %s', (text, more, code, pointer) => {
    const world = worldWithApps();
    add(world, 'blog', 'blog.test/x:80');
    add(world, 'blog', 'blog.test:80', { default: true });
    add(world, 'blog', 'tcp/6379');
    const verdict = world.ask({ ...put('shop', text, more), usedPorts: { 'tcp/3306': 'h2' } });
    expect(verdict).toMatchObject(refusal(code, pointer));
  });

  it('lets apps share a name by path, and a port number by protocol', () => {
    const world = worldWithApps();
    for (const text of ['a.test:80', '*.a.test:80', 'tcp/514']) add(world, 'blog', text);
    for (const text of ['a.test/api:80', 'b.a.test:80', 'udp/514', '80']) add(world, 'shop', text);
    expect(readRouteTable(world).served).toHaveLength(7);
    for (const { key, value } of world.list('routes/')) expect(validateRecord(key, value)).toBeUndefined();
  });

  it('again changes only what is given, and keeps the age of its binding', () => {
    const world = worldWithApps();
    const first = add(world, 'shop', 'a.test:80', { options: { sticky: true, fallback: { status: 503 } } });
    expect(add(world, 'shop', 'a.test:80')).toEqual(first);
    expect(add(world, 'shop', 'A.test:81', { options: { timeoutMs: 1_000, fallback: null } })).toEqual({
      ...first,
      targetPort: 81,
      options: { ...first.options, timeoutMs: 1_000, fallback: undefined },
    });
  });

  it('is refused for an app without a network', () => {
    const world = worldWithApps();
    world.do({ kind: 'version.create', stack: 'web', app: 'shop', spec: { image: 'a', networkMode: 'none' } });
    expect(world.ask(put('shop', '80'))).toMatchObject(refusal('app-without-network', '/app'));
  });

  it('is not blocked by the routes of a deleted app', () => {
    const world = worldWithApps();
    add(world, 'blog', 'a.test:80');
    world.change('apps/web/blog', { uid: 'recreated' });
    expect(world.ask(put('shop', 'a.test:80')).ok).toBe(true);
  });
});

describe('a route without a name', () => {
  it('gets a stable port that no host uses', () => {
    const { assignedPort = 0 } = add(worldWithApps(), 'shop', '80');
    expect(assignedPort).toBeGreaterThanOrEqual(30_000);
    const world = worldWithApps();
    const moved = world.do({ ...put('shop', '80'), usedPorts: { [`tcp/${assignedPort}`]: 'h2' } }).body;
    expect(moved).not.toMatchObject({ assignedPort });
    world.do({ kind: 'ingress.put', domain: 'apps.test' });
    expect(add(world, 'shop', '80')).toEqual(moved);
  });

  it('gets a unique subdomain, and no port, once there is a domain', () => {
    const world = worldWithApps();
    const long = 'x'.repeat(63);
    world.do({ kind: 'app.put', stack: 'web', app: long });
    world.do({ kind: 'ingress.put', domain: 'apps.test' });
    const routes = [add(world, 'shop', '80'), add(world, 'shop', '81'), add(world, long, '80')];
    expect(routes.map(({ subdomain }) => subdomain)).toEqual([
      'shop-web',
      'shop-web-81',
      expect.stringMatching(/^x{50}-.{12}$/),
    ]);
    expect(routes.flatMap(({ assignedPort }) => assignedPort ?? [])).toEqual([]);
    expect(world.ask(put('blog', 'shop-web.apps.test:80'))).toMatchObject(refusal('address-taken', '/host'));
  });

  it("cannot take another route's name through a new domain", () => {
    const world = worldWithApps();
    add(world, 'shop', '80');
    add(world, 'blog', 'shop-web.apps.test:80');
    expect(world.ask({ kind: 'ingress.put', domain: 'apps.test' })).toMatchObject(
      refusal('domain-conflict', '/domain'),
    );
    expect(world.ask({ kind: 'ingress.put', domain: '*.apps.test' })).toMatchObject(
      refusal('domain-invalid', '/domain'),
    );
  });
});

it('of conflicting bindings the oldest wins, in any order, and losing the default role does not cost a route its name', () => {
  const oldest = { ...add(worldWithApps(), 'shop', 'a.test:80', { default: true }), createdAt: '2029' };
  const sameName = add(worldWithApps(), 'blog', 'a.test:80');
  const alsoDefault = add(worldWithApps(), 'blog', 'b.test:80', { default: true });
  const routes = [sameName, alsoDefault, oldest];
  for (const order of [routes, routes.toReversed()]) {
    const { served, conflicts } = settle(order, { selector: [] });
    expect(served).toEqual([oldest, { ...alsoDefault, default: false }]);
    expect(conflicts.get(sameName.id)?.holder).toEqual(oldest);
  }
});

describe('a plan for an app that does not exist yet', () => {
  const plan = (request: RoutePlanRequest) => {
    const world = worldWithApps();
    add(world, 'blog', 'blog.test:80');
    return planRoutes({ stack: 'new', app: 'app', usedPorts: {}, ...request }, world, world.context());
  };
  const named = { host: 'a.test', targetPort: 80 };

  it('returns the routes as they would be added', () => {
    expect(plan({ routes: [{ targetPort: 80 }, { targetPort: 81 }] })).toMatchObject({
      routes: [{ subdomain: 'app-new' }, { subdomain: 'app-new-81' }],
    });
  });

  it.each<[code: string, pointer: string, request: RoutePlanRequest]>([
    ['address-taken', '/routes/1/host', { routes: [named, { ...named, host: 'blog.test' }] }],
    ['route-repeated', '/routes/1', { routes: [named, { ...named, targetPort: 81 }] }],
    ['app-without-network', '/routes/0/app', { routes: [named], spec: { image: 'a', networkMode: 'none' } }],
    [
      'port-published',
      '/routes/0/port',
      { routes: [{ protocol: 'tcp', targetPort: 5432 }], spec: { image: 'a', ports: [{ container: 1, host: 5432 }] } },
    ],
  ])('is refused with %s at %s', (code, pointer, request) => {
    expect(plan(request)).toMatchObject(refusal(code, pointer));
  });
});
