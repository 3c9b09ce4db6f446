import { describe, expect, it } from 'vitest';
import { formatRoute } from '../../../protocol/route-syntax.ts';
import { mapCompose } from './map-compose.ts';

const labelled = (labels: readonly string[]) =>
  `expose: [80], deploy: { labels: ${JSON.stringify(labels.map((label) => `traefik.${label}`))} }`;
const open = 'http.routers.a.rule=Host(`a.test`)';

describe('Traefik labels', () => {
  it.each([
    [[open, 'http.services.a.loadBalancer.server.port=81'], ['a.test:81']],
    [['http.routers.a.rule=(Host(`a.test`) || Host(`b.test`)) && PathPrefix(`/x/`)'], ['a.test/x:80', 'b.test/x:80']],
    [
      ['frontend.rule=Host:a.test,b.test;PathPrefix:/x', 'port=81'],
      ['a.test/x:81', 'b.test/x:81'],
    ],
    [[open, 'http.routers.b.rule=Host(`a.test`)', 'http.routers.b.tls=true'], ['a.test:80']],
    [[open, 'enable=false'], undefined],
  ])('%j give %j', (labels, routes) => {
    expect(mapCompose({ web: labelled(labels) }).services.web?.routes?.map(formatRoute)).toEqual(routes);
  });

  it('strip a prefix', () => {
    const web = labelled([
      `${open} && PathPrefix("/x")`,
      'http.routers.a.middlewares=s@docker',
      'http.middlewares.s.stripprefix.prefixes=/x',
    ]);
    expect(mapCompose({ web }).services.web?.routes).toMatchObject([{ path: '/x', options: { stripPrefix: true } }]);
  });

  it.each([
    [[open, 'http.routers.a.middlewares=m', 'http.middlewares.m.basicauth.users=u']],
    [[open, 'http.routers.a.middlewares=sso@file']],
    [[open, 'http.routers.a.middlewares[0]=sso@file']],
    [[open, 'http.routers.b.rule=Host(`a.test`) && PathPrefix(`/admin`)', 'http.routers.b.middlewares=sso']],
    [[`${open} && ClientIP("10.0.0.0/8")`]],
    [[`${open} && !PathPrefix("/admin")`]],
    [['frontend.rule=Host:a.test', 'frontend.whiteList.sourceRange=10.0.0.0/8']],
    [['ui.frontend.rule=Host:a.test', 'frontend.auth.basic=u']],
  ])('%j do not expose the service', (labels) => {
    const { services, text } = mapCompose({ web: labelled(labels) });
    expect(services.web?.routes).toBeUndefined();
    expect(text).toMatch(/^warning .* No route is created/);
  });

  it('respect the middleware of an entry point', () => {
    const { text } = mapCompose({ web: labelled([open]), proxy: 'command: [--entrypoints.web.http.middlewares=sso]' });
    expect(text).toContain('No route is created');
  });
});

describe('--route', () => {
  it('wins over x-shoal', () => {
    const { services } = mapCompose({ web: 'x-shoal: { routes: [a.test:1, tcp/99] }' }, { routes: ['web=a.test:2'] });
    expect(services.web?.routes?.map(formatRoute)).toEqual(['a.test:2', 'tcp/99:99']);
  });

  it.each(['wbe=a.test:80', 'web=a.test'])('refuses %s', (route) => {
    expect(mapCompose({ web: '' }, { routes: [route] }).text).toMatch(/^error .* Invalid route/);
  });
});
