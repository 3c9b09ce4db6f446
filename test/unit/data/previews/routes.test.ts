import { describe, expect, it } from 'vitest';
import { previewNameOf, previewNetworkOf } from '../../../../agent/stacks/deploys/core/preview-names.ts';
import { previewRoutes } from '../../../../agent/stacks/deploys/core/preview-routes.ts';
import { inheritedPolicies, withInherited } from '../../../../agent/traffic/ingress/core/inherited-policies.ts';
import { isName } from '../../../../protocol/foundation/names.ts';
import type { StackApp } from '../../../../protocol/schemas/stacks/stack-document.ts';
import { defaultRouteOptions, type RouteRecord } from '../../../../protocol/schemas/traffic/route.ts';
import type { RoutePolicy } from '../../../../protocol/schemas/traffic/route-policy.ts';

const route = (fields: Partial<RouteRecord> = {}, policies: RoutePolicy[] = [], stripPrefix = false): RouteRecord => ({
  id: '',
  stack: 'shop',
  app: 'web',
  appUid: '',
  protocol: 'http',
  host: 'shop.test',
  targetPort: 80,
  createdAt: '',
  options: { ...defaultRouteOptions, policies, stripPrefix },
  ...fields,
});
const password = { basicAuth: [{ name: 'al', passwordHash: 'x' }] };
const admin = { path: '/admin', ...password };
const closed = [{ deny: ['0.0.0.0/0', '::/0'] }];

describe("the policies of a preview's route", () => {
  const panel = route({ app: 'panel', host: 'panel.test' }, [password]);
  const forwardAuth = { app: 'auth', port: 80 };
  it.each<[string, RouteRecord, RouteRecord[], RoutePolicy[]]>([
    ['the same route', route(), [route({}, [admin])], [admin]],
    ['a public app beside a protected one', route(), [route(), panel], []],
    ['a renamed app', route({ app: 'new' }), [route(), panel], [password]],
    ['another port', route({ targetPort: 81 }), [route({}, [password])], [password]],
    ['a dropped route for a path', route(), [route(), route({ path: '/admin' }, [password])], [admin]],
    [
      'a new prefix that is stripped',
      route({ path: '/x' }, [], true),
      [route({}, [admin])],
      [{ ...admin, path: '/x/admin' }],
    ],
    [
      'an authentication app',
      route(),
      [route({}, [{ forwardAuth }])],
      [{ forwardAuth: { ...forwardAuth, stack: 'shop' } }],
    ],
    ['secret headers and maintenance', route(), [route({}, [{ requestHeaders: { key: 'x' }, maintenance: {} }])], []],
    ['a parent without routes', route(), [], closed],
    ['too many to combine', route(), Array(2_000).fill(route({}, [password])), closed],
  ])('%s', (_, own, ofParent, expected) => expect(inheritedPolicies(own, ofParent)).toEqual(expected));

  it("can neither replace the parent's password nor show it to the preview", () => {
    const basicAuth = [{ name: 'eve', passwordHash: 'y' }];
    const own = route({}, [
      { basicAuth, forwardAuth },
      { path: '/admin/users', basicAuth },
    ]);
    expect(withInherited(own, [admin]).options?.policies).toEqual([{ basicAuth }, admin, { forwardAuth }]);
  });
});

describe('the names of a preview', () => {
  function urlsOf(given: Record<string, Partial<StackApp>>, added: RouteRecord[] = [], stack = 'shop-pr-7') {
    const apps = Object.entries(given).map(([name, fields]) => ({ name, spec: { image: 'a' }, ...fields }));
    const { routesOf } = previewRoutes(apps, added, { stack, domain: 'd' });
    return apps.flatMap(({ name }) => routesOf(name).map(({ host, path = '' }) => `${host}${path}`));
  }
  const at = (host: string, path = '') => ({ routes: [{ host, path, targetPort: 80 }] });
  const port = (target: number) => ({ ports: [{ target, published: 9_000, protocol: 'tcp' as const }] });

  it('keep the paths of one site together', () =>
    expect(urlsOf({ admin: at('admin.test'), api: at('shop.test', '/api'), web: {} }, [route()])).toEqual([
      'admin-shop-pr-7.d',
      'shop-pr-7.d/api',
      'shop-pr-7.d',
    ]));

  it('can be chosen by the file', () =>
    expect(urlsOf({ vote: at('shop-pr-7.d'), web: at('*.shop.test') })).toEqual(['shop-pr-7.d', 'web-shop-pr-7.d']));

  it('stand in for a port only if there is no route', () => {
    expect(urlsOf({ db: port(5_432), vote: port(8_000) })).toEqual(['shop-pr-7.d']);
    expect(urlsOf({ adminer: port(8_080), web: at('shop.test') })).toEqual(['shop-pr-7.d']);
  });

  it('are distinct DNS labels, however long their parts are', () => {
    const stack = previewNameOf('s'.repeat(63), 999_999_999, 'abcde');
    const apps = Object.fromEntries([1, 2, 3].map((n) => [`${'A_'.repeat(31)}${n}`, at(`${n}.test`)]));
    const names = [...urlsOf(apps, [], stack).map((url) => url.slice(0, -2)), previewNetworkOf(stack, 'other')];
    expect(new Set(names.filter(isName)).size).toBe(4);
  });
});
