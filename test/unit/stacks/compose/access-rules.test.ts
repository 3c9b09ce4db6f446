import { describe, expect, it } from 'vitest';
import { previewRoutes } from '../../../../agent/stacks/deploys/core/preview-routes.ts';
import { suggestRoute } from '../../../../agent/stacks/deploys/core/suggest-route.ts';
import { formatRoute } from '../../../../protocol/traffic/route-syntax.ts';
import { mapCompose } from './map-compose.ts';

const mounted = 'volumes: ["./conf:/etc/conf:ro"]';
const socket = 'volumes: ["/var/run/docker.sock:/var/run/docker.sock"]';
const lanOnly = { conf: 'location / { allow 10.0.0.0/8; deny all; }' };
const labels = (...texts: string[]) => `expose: [80], labels: ${JSON.stringify(texts)}`;
const router = (...texts: string[]) =>
  labels('traefik.http.routers.a.rule=Host(`a.test`)', ...texts.map((text) => `traefik.${text}`));
const allowList = ['http.routers.a.middlewares=m', 'http.middlewares.m.ipallowlist.sourcerange=10.0.0.0/8'];
const errorsOf = ({ notices }: ReturnType<typeof mapCompose>) =>
  notices.flatMap(({ level, codedDetail }) => (level === 'error' ? codedDetail?.code : []));
const onPort80 = (conf: string) => mapCompose({ web: `ports: ["80:80"], ${mounted}` }, { files: { conf } });

describe('an address rule behind the ingress', () => {
  it.each([
    lanOnly.conf,
    'deny 2001:db8::1;',
    'allow $LAN;',
    'geo $lan {',
    'Require ip 127.0.0.1 10.0.0.0/8',
    'Allow from 192.168',
    'A:10.0.0.0/8\nD:*',
    '@out not remote_ip private_ranges',
    '@lan client_ip {$LAN}',
    'ipAllowList:\n  sourceRange:\n    - "10.0.0.0/8"',
    'rule = "ClientIP(`10.0.0.0/8`)"',
    'sourceRange: &lan # Home\n  - 127.0.0.1/32 # Loopback\n  - 192.168.0.0/16',
    ['sourceRange:', '"127.0.0.1/32"', '"::1/128"', '"192.168.0.0/16"'].join(`\n${' '.repeat(12)}- `),
    'sourceRange: *lan',
    'allow "10.0.0.0/8"  ;',
    'Require ip \\\n  10.0.0.0/8',
    `<If "! -R '10.0.0.0/8'">`,
    '@lan remote_ip forwarded 10.0.0.0/8',
    'acl lan src 10.0.0.0/8',
    'acl lan src\t-m ip 10.0.0.0/8',
    'ADMIN_ALLOWED_IPS=192.168.0.0/16',
  ])('is refused: %s', (conf) => {
    expect(onPort80(conf).text).toMatch(/^error services.web: \.\/conf .* 80:80, .*\(1\).*\(2\).*\(3\)/m);
  });

  it.each([
    'allow 127.0.0.1; allow ::1; deny all;',
    '# allow 10.0.0.0/8;',
    'sourceRange:\n  - 127.0.0.1/32 # Loopback\nurl: http://10.0.0.1',
    'FORWARDED_ALLOW_IPS=10.0.0.1',
    'ALLOWED_HOSTS=192.0.2.1',
    '<img src="{{ url }}"> Require all denied',
  ])('is not found in %s', (conf) => {
    expect(onPort80(conf).text).not.toMatch(/^(error|warning)/m);
  });

  it('is suspected where a range has an unknown purpose', () => {
    expect(onPort80('lan 10.0.0.0/8').text).toMatch(/^warning .*private address.*\.\/conf/m);
  });

  it.each([
    ['ports: ["443:443"], x-shoal: { routes: ["tls/a.test:443"] }', false],
    ['x-shoal: { routes: [{ route: "a.test:80", policies: [{ teamOnly: true }] }] }', false],
    ['ports: ["80:80"], x-shoal: { routes: [{ route: 80, policies: [{ path: /a, allow: ["::1"] }] }] }', false],
    ['ports: ["80:80"], x-shoal: { routes: [{ route: 80, policies: [{ allow: [10.0.0.0/8] }] }] }', true],
    ['ports: ["80:80"], x-shoal: { checkAccessRules: false }', true],
    ['ports: ["8080:80", "443:443", "127.0.0.1:80:80"]', true],
    ['x-shoal: { routes: [{ route: "tls/a.test:443", proxyProtocol: true }] }', true],
  ])('with %s can be deployed: %s', (keys, isAccepted) => {
    const mapped = mapCompose({ web: `${keys}, ${mounted}` }, { files: lanOnly });
    expect(errorsOf(mapped)).toEqual(isAccepted ? [] : ['mapping.address-rule']);
  });

  it.each<[string, Record<string, string>, string?]>([
    ['a command', { web: 'ports: ["80:80"], command: [sh, -c, "echo allow 10.0.0.0/8\\\\; deny 10.1.1.1; >c"]' }],
    ['a sidecar', { web: 'ports: ["80:80"]', side: `network_mode: "service:web", ${mounted}` }, lanOnly.conf],
    ["Traefik's labels", { traefik: 'ports: ["80:80"]', web: router(...allowList) }],
    ['an unknown file', { traefik: 'ports: ["80:80"]', web: router('http.routers.a.middlewares=m@file') }],
    ["Caddy's labels", { front: `ports: ["80:80"], ${socket}`, web: labels('caddy.@a.not=remote_ip 10.0.0.0/8') }],
    ['a variable', { front: `ports: ["80:80"], ${socket}`, web: 'environment: [NETWORK_ACCESS=internal]' }],
    [
      'a backend that reads the forwarded address',
      { front: 'ports: ["80:80"], command: ["proxy_pass http://web;"]', web: mounted },
      `real_ip_header X-Real-IP; ${lanOnly.conf}`,
    ],
  ])('is found in %s', (_, services, conf = '') => {
    expect(errorsOf(mapCompose(services, { files: { conf } }))).toEqual(['mapping.address-rule']);
  });

  it('gets no route from a suggestion or a preview', () => {
    const map = (conf: string) => mapCompose({ web: `ports: ["8080:80"], ${mounted}` }, { files: { conf } });
    const routesOf = (mapped: ReturnType<typeof map>) => [
      suggestRoute(mapped).suggestedRoute,
      previewRoutes(mapped.document?.apps ?? [], [], { stack: 'shop-pr-1', domain: 'a.test' }).routesOf('web')[0],
    ];
    expect(routesOf(map(''))).not.toContain(undefined);
    expect(routesOf(map(lanOnly.conf))).toEqual([undefined, undefined]);
  });
});

describe('a route past a proxy', () => {
  it.each<[Record<string, string>, string?]>([
    [{ web: router(...allowList) }],
    [{ web: router('http.routers.a.middlewares=sso@file') }],
    [{ web: router('http.routers.a.entrypoints=internal') }],
    [{ web: labels('traefik.http.routers.a.rule=Host(`a.test`) && ClientIP(`10.0.0.0/8`)') }],
    [{ web: labels('caddy=a.test', 'caddy.basicauth.al=hash') }],
    [{ web: 'environment: [VIRTUAL_HOST=a.test, NETWORK_ACCESS=internal]' }],
    [
      {
        web: 'environment: [VIRTUAL_HOST=a.test]',
        front: `ports: ["80:80"], ${socket.replace(']', ', "/a:/etc/nginx/htpasswd"]')}`,
      },
    ],
    [{ web: '', front: mounted }, 'auth_basic on; proxy_pass http://web:80;'],
  ])('is refused for %j', (services, conf = '') => {
    const map = (keys: string) =>
      mapCompose({ ...services, web: `x-shoal: { ${keys} }, ${services.web}` }, { files: { conf } });
    expect(errorsOf(map('routes: [b.test:80]'))).toEqual(['mapping.proxy-rule']);
    expect(errorsOf(map('routes: [b.test:80], checkAccessRules: false'))).toEqual([]);
    expect(errorsOf(map('routes: [{ route: "b.test:80", policies: [{ teamOnly: true }] }, tcp/2222:22]'))).toEqual([]);
  });

  it('is warned of if the port is published on one address', () => {
    const { text } = mapCompose({ web: 'ports: ["127.0.0.1:81:80"]' }, { routes: ['web=a.test:80'] });
    expect(text).toMatch(/^warning .*only on 127.0.0.1, but the route a.test:80/m);
  });
});

describe("the stack's Traefik", () => {
  const yaml = 'entryPoints:\n  a:\n    address: ":80"\n  b:\n    address: ":81" # LAN\n';
  it.each([
    ['80:80', yaml, 'a', true],
    ['8000:80', '[entryPoints.a]\n  address = "0.0.0.0:80"', 'a', true],
    ['80:80', '', 'websecure', true],
    ['80:80', '', 'office', false],
    ['127.0.0.1:80:80', '', 'web', false],
    ['192.168.0.2:80:80', yaml, '', false],
    ['81:81', yaml, 'b', false],
    ['80:80', `${yaml}    asDefault: true`, '', false],
    ['80:80', '--entrypoints.web.address=127.0.0.1:80', 'web', false],
    ['80:80', '--entrypoints.internal.address :80', 'internal', false],
    ['80:80', `${yaml}    http:\n      middlewares:\n        - sso`, 'a', false],
    ['80:80', '[tls.options.default.clientAuth]\n  caFiles = ["ca"]', '', false],
    ['80:80', 'providers:\n  docker:\n    exposedByDefault: false', '', false],
    ['80:80', '--providers.docker.constraints=Label(`zone`, `lan`)', '', false],
    ['80:80', '--providers.docker.constraints=Label(`traefik.zone`, `wan`)', '', true],
  ])('on %s with %j serves the entry point %j to everyone: %s', (port, conf, entryPoint, isServed) => {
    const web = router(`http.routers.a.entrypoints=${entryPoint}`, 'zone=wan');
    const { apps, text } = mapCompose({ traefik: `ports: ["${port}"], ${mounted}`, web }, { files: { conf } });
    expect(apps.web?.routes?.map(formatRoute)).toEqual(isServed ? ['a.test:80'] : undefined);
    expect(text.includes('No route is created')).toBe(!isServed);
  });
});

it('an open router gets no route if another one takes some of its clients away', () => {
  const gate = labels('traefik.http.routers.b.rule=Host(`a.test`) && !ClientIP(`10.0.0.0/8`)');
  expect(mapCompose({ web: router(), gate }).apps.web).not.toHaveProperty('routes');
});

it('an open router gets no route if one with an unknown entry point guards a part of it', () => {
  const admin = ['rule=Host(`a.test`) && PathPrefix(`/admin`)', 'entrypoints=edge', 'middlewares=sso@file'];
  const web = router(...admin.map((text) => `http.routers.b.${text}`));
  expect(mapCompose({ web }).apps.web).not.toHaveProperty('routes');
});

it('a service that is only on internal networks publishes no port', () => {
  const top = 'networks: { default: { internal: true } }';
  const { apps, text } = mapCompose({ db: 'ports: ["5432:5432"]' }, { top });
  expect(apps.db).not.toHaveProperty('ports');
  expect(text).toMatch(/^warning .*internal networks/m);
});

it('warns if the configuration of one service is too large to search', () => {
  const files = Object.fromEntries(Array.from({ length: 20 }, (_, index) => [`conf/${index}`, 'x '.repeat(120_000)]));
  const { text } = mapCompose({ web: mounted }, { files });
  expect(text).toMatch(/^warning services: .*too large to search/m);
});

it.each([
  ['site.conf', 1],
  ['dump.sql', 0],
])('names a configuration file that is too large to search: %s', (name, count) => {
  const { text } = mapCompose({ web: mounted }, { files: { [`conf/${name}`]: 'x '.repeat(140_000) } });
  expect(text.match(/^warning services: \.\/conf\/\S+ is too large to search/gm) ?? []).toHaveLength(count);
});

it('limits the search for all services together, and still finds a rule after those with large configs', () => {
  const large = Object.fromEntries(Array.from({ length: 40 }, (_, index) => [`s${index}`, 'configs: [large]']));
  const top = `configs: { large: { content: ${'x'.repeat(300_000)} } }`;
  const { text } = mapCompose({ ...large, web: `ports: ["80:80"], ${mounted}` }, { top, files: lanOnly });
  expect(text).toMatch(/^warning services: .*too large to search/m);
  expect(text).toMatch(/^error services.web: \.\/conf /m);
});
