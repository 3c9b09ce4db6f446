import { describe, expect, it } from 'vitest';
import { formatRoute } from '../../../../protocol/traffic/route-syntax.ts';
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
    expect(mapCompose({ web: labelled(labels) }).apps.web?.routes?.map(formatRoute)).toEqual(routes);
  });

  it('strip a prefix', () => {
    const web = labelled([
      `${open} && PathPrefix("/x")`,
      'http.routers.a.middlewares=s@docker',
      'http.middlewares.s.stripprefix.prefixes=/x',
    ]);
    expect(mapCompose({ web }).apps.web?.routes).toMatchObject([{ path: '/x', options: { stripPrefix: true } }]);
  });

  it.each([
    [[open, 'http.routers.a.middlewares=m', 'http.middlewares.m.basicauth.users=u']],
    [[open, 'http.routers.a.middlewares=sso@file']],
    [[open, 'http.routers.a.middlewares[0]=sso@file']],
    [[open, 'http.routers.b.rule=Host(`a.test`) && PathPrefix(`/admin`)', 'http.routers.b.middlewares=sso']],
    [[`${open} && ClientIP("10.0.0.0/8")`]],
    [[`${open} && !PathPrefix("/admin")`]],
    [
      [
        'frontend.rule=Host:a.test',
        'frontend.whiteList.sourceRange=10.0.0.0/8',
        'frontend.whiteList.useXForwardedFor=true',
      ],
    ],
    [['ui.frontend.rule=Host:a.test', 'frontend.auth.basic=u']],
  ])('%j do not expose the service', (labels) => {
    const { apps, text } = mapCompose({ web: labelled(labels) });
    expect(apps.web?.routes).toBeUndefined();
    expect(text).toMatch(/^warning .* No route is created/);
  });

  it('respect the middleware of an entry point', () => {
    const { text } = mapCompose({ web: labelled([open]), proxy: 'command: [--entrypoints.web.http.middlewares=sso]' });
    expect(text).toContain('No route is created');
  });
});

describe('Traefik middleware', () => {
  const hash = '$apr1$H6uskkkW$IgXLP6ewTrSuBkTrqE8wj/';
  const users = `users=al:${hash.replaceAll('$', '$$$$')}`;
  const basicAuth = [{ name: 'al', passwordHash: hash }];
  const mapped = (labels: readonly string[]) => mapCompose({ web: labelled(labels), sso: 'container_name: login' });
  const using = (options: readonly string[], rule = open) => [
    rule,
    'http.routers.a.middlewares=m',
    ...options.map((option) => `http.middlewares.m.${option}`),
  ];
  const policiesOf = (labels: readonly string[]) =>
    Object.fromEntries(
      mapped(labels).apps.web?.routes?.map((route) => [formatRoute(route), route.options?.policies]) ?? [],
    );

  it.each([
    [['ipAllowList.sourceRange=10.0.0.0/8, ::1'], { allow: ['10.0.0.0/8', '::1'] }],
    [['ipwhitelist.sourcerange[0]=10.0.0.1', 'ipwhitelist.sourcerange[1]=::1'], { allow: ['10.0.0.1', '::1'] }],
    [[`basicauth.${users}`, 'basicauth.realm=x'], { basicAuth }],
    [
      ['forwardauth.address=http://login:9091/verify?a=b', 'forwardauth.authResponseHeaders=Remote-User'],
      { forwardAuth: { app: 'sso', port: 9091, path: '/verify?a=b', copyHeaders: ['Remote-User'] } },
    ],
    [['ratelimit.average=6', 'ratelimit.period=1m'], { rateLimit: { requests: 6, periodMs: 60_000, burst: 1 } }],
    [
      [
        'headers.customRequestHeaders.X-User=',
        'headers.frameDeny=true',
        'headers.stsSeconds=9',
        'headers.stsPreload=true',
      ],
      {
        requestHeaders: { 'X-User': '' },
        responseHeaders: { 'X-Frame-Options': 'DENY', 'Strict-Transport-Security': 'max-age=9; preload' },
      },
    ],
    [['compress=true'], { compress: true }],
  ])('%j becomes a policy', (options, policy) => {
    expect(policiesOf(using(options))).toEqual({ 'a.test:80': [policy] });
  });

  it.each([
    [['basicauth.usersfile=/users']],
    [[`basicauth.${users}`, 'basicauth.headerfield=X-User']],
    [['basicauth.users=al:plain']],
    [[`digestauth.${users}`]],
    [['ipallowlist.sourcerange=10.0.0.1', 'ipallowlist.ipstrategy.depth=2']],
    [['ipallowlist.sourcerange=']],
    [['forwardauth.address=http://elsewhere.test']],
    [['ratelimit.average=5', 'ratelimit.sourcecriterion.requesthost=true']],
    [['headers.allowedhosts=b.test']],
    [['redirectregex.regex=^https://a.test/admin/(.*)', 'redirectregex.replacement=https://a.test/']],
    [['chain.middlewares=m']],
    [['chain.middlewares=sso@file']],
  ])('%j is refused', (options) => {
    expect(policiesOf(using(options))).toEqual({});
    expect(mapped(using(options)).text).toContain('No route is created');
  });

  it.each([
    ['^https?://www\\.(.+)', 'https://$1'],
    ['^https://www.a.test/(.*)', 'https://a.test/$1'],
    ['^https?://(?:www\\.)?(.+)', 'https://www.$1'],
    ['^(https?)://a\\.test(.*)$', '$1://www.a.test$2'],
    ['^http://(.*)', 'https://$1'],
  ])('redirects %s to %s as the expression itself does', (regex, replacement) => {
    const options = [`regex=${regex}`, `replacement=${replacement}`].map(
      (text) => `redirectregex.${text.replaceAll('$', '$$$$')}`,
    );
    const { routes = [] } = mapped(using(options, `${open} || Host(\`www.a.test\`)`)).apps.web ?? {};
    expect(routes).toHaveLength(2);
    for (const { host, options: { policies } = {} } of routes) {
      const to = policies?.[0]?.redirect?.to ?? host;
      expect(`https://${to?.replace('https://', '')}/x?y`).toBe(
        `https://${host}/x?y`.replace(new RegExp(regex), replacement),
      );
    }
  });

  it('maps a Traefik 1 frontend', () => {
    const labels = [
      'rule=Host:a.test',
      `auth.basic.${users}`,
      'whiteList.sourceRange=10.0.0.0/8',
      'headers.customResponseHeaders=A:b:c||D:e',
      'rateLimit.extractorFunc=client.ip',
      'rateLimit.rateSet.x.average=5',
      'rateLimit.rateSet.x.period=3',
    ];
    const rateLimit = { requests: 5, periodMs: 3_000, burst: 1 };
    expect(policiesOf(labels.map((label) => `frontend.${label}`))).toEqual({
      'a.test:80': [{ basicAuth, allow: ['10.0.0.0/8'], responseHeaders: { A: 'b:c', D: 'e' }, rateLimit }],
    });
  });

  const guard = using([`basicauth.${users}`]);
  const second = (rule: string, ...labels: string[]) =>
    [`rule=Host(\`a.test\`)${rule}`, ...labels].map((label) => `http.routers.b.${label}`);

  it('guards a name that has a second router for HTTP, also through a chain', () => {
    const labels = [
      ...using(['chain.middlewares=auth,size']),
      `http.middlewares.auth.basicauth.${users}`,
      'http.middlewares.size.buffering.maxRequestBodyBytes=1000',
      ...second('', 'middlewares=https'),
      'http.middlewares.https.redirectscheme.scheme=https',
    ];
    expect(mapped(labels).apps.web?.routes).toMatchObject([
      { options: { redirectHttps: true, maxBodyBytes: 1_000, policies: [{ basicAuth }] } },
    ]);
  });

  it('makes a guarded prefix a policy of the open route', () => {
    const labels = [...using([`basicauth.${users}`], `${open} && PathPrefix("/admin")`), ...second('')];
    expect(policiesOf(labels)).toEqual({ 'a.test:80': [{ path: '/admin', basicAuth }] });
  });

  it('refuses the open router if the guarded one has a rule that no route can have', () => {
    expect(policiesOf([...using([`basicauth.${users}`], `${open} && Method("POST")`), ...second('')])).toEqual({});
  });

  it.each([
    [[], undefined],
    [['priority=1'], [{ basicAuth }]],
    [['entrypoints=web'], [{ basicAuth }]],
  ])('opens a prefix with %j only if Traefik does', (labels, policies) => {
    expect(policiesOf([...guard, ...second(' && PathPrefix("/api")', ...labels)])).toEqual({
      'a.test:80': [{ basicAuth }],
      'a.test/api:80': policies,
    });
  });

  it('passes TLS through, unless the router has middleware', () => {
    const labels = ['tcp.routers.a.rule=HostSNI(`a.test`)', 'tcp.routers.a.tls.passthrough=true'];
    expect(Object.keys(policiesOf(labels))).toEqual(['tls/a.test:80']);
    expect(Object.keys(policiesOf([...labels, 'tcp.routers.a.middlewares=lan']))).toEqual([]);
  });

  it('warns if x-shoal replaces a guarded route', () => {
    expect(mapCompose({ web: `${labelled(guard)}, x-shoal: { routes: [a.test:80] }` }).text).toContain(
      'loses basicAuth',
    );
  });
});

describe('policies in x-shoal', () => {
  const web = (policy: string) => ({ web: `x-shoal: { routes: [{ route: "a.test:1", policies: [{ ${policy} }] }] }` });

  it('stay when --route names the same address', () => {
    const { apps } = mapCompose(web('teamOnly: true'), { routes: ['web=a.test:2'] });
    expect(apps.web?.routes).toMatchObject([{ targetPort: 2, options: { policies: [{ teamOnly: true }] } }]);
  });

  it.each([
    'allow: []',
    'allow: null',
    'deny: [office]',
    'basicAuth: ["al:secret"]',
    'basicAuth: [{ name: al, password: "" }]',
    'forwardAuth: ""',
    'teamonly: true',
    'rateBurst: 5',
  ])('refuse %s at its key', (policy) => {
    const { text } = mapCompose(web(policy));
    expect(text).toMatch(new RegExp(`^error \\S*policies\\S*${policy.split(':')[0]}: `));
    expect(text).not.toContain('secret');
  });
});

describe('--route', () => {
  it('wins over x-shoal', () => {
    const { apps } = mapCompose({ web: 'x-shoal: { routes: [a.test:1, tcp/99] }' }, { routes: ['web=a.test:2'] });
    expect(apps.web?.routes?.map(formatRoute)).toEqual(['a.test:2', 'tcp/99:99']);
  });

  it.each(['wbe=a.test:80', 'web=a.test'])('refuses %s', (route) => {
    expect(mapCompose({ web: '' }, { routes: [route] }).text).toMatch(/^error .* Invalid route/);
  });
});

describe('an open Traefik router gets no route', () => {
  const labels = (...texts: string[]) =>
    `expose: [80], labels: ${JSON.stringify(texts.map((text) => `traefik.${text}`))}`;
  const open = 'http.routers.a.rule=Host(`a.test`)';
  const admin = 'http.routers.b.rule=Host(`a.test`) && PathPrefix(`/admin`)';
  const guarded = ['http.routers.b.middlewares=m', 'http.middlewares.m.ipallowlist.sourcerange=10.0.0.0/8'];

  it.each<[string, Record<string, string>]>([
    [
      'another service protects a path of it',
      { web: labels(open), sso: labels(admin, 'http.routers.b.service=web@docker', ...guarded) },
    ],
    ['a path of it is blocked', { web: labels(open, admin, 'http.routers.b.service=noop@internal') }],
    ['it has a parent', { web: labels(open, 'http.routers.a.parentRefs=gate@file') }],
    [
      'its entry point has TLS options',
      { web: labels(open), proxy: 'entrypoint: [traefik, --entrypoints.web.http.tls.options=m@file]' },
    ],
  ])('if %s', (_why, services) => {
    expect(mapCompose({ web: labels(open) }).apps.web?.routes).toHaveLength(1);
    expect(mapCompose(services).apps.web?.routes ?? []).toEqual([]);
  });
});
