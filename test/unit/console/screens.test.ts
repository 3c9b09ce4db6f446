import { describe, expect, it } from 'vitest';
import { appChange, containerState } from '../../../console/format/state.ts';
import { labelChanges } from '../../../console/screens/foundation/hosts/label-changes.ts';
import { formOf, type Request, requestOf } from '../../../console/screens/workloads/deploy/draft.ts';
import { isRequest, validate, withApiErrors } from '../../../console/screens/workloads/deploy/validate.ts';
import { parseYaml, writeYaml } from '../../../console/screens/workloads/deploy/yaml.ts';
import { lanesOf } from '../../../console/screens/workloads/topology/lanes-of.ts';
import { treeOf } from '../../../console/screens/workloads/topology/tree-of.ts';
import { otherMembers } from '../../../console/shell/other-members.ts';
import type { Problem } from '../../../protocol/schemas/foundation/common.ts';
import type { Container, Host } from '../../../protocol/schemas/foundation/host.ts';
import type { Rollout } from '../../../protocol/schemas/workloads/rollout.ts';
import { SyntheticMesh } from '../../framework/synthetic-mesh.ts';

const mesh = new SyntheticMesh({ hosts: 6, containersPerHost: 4, apps: 3 });
const apps = mesh.apps().map(({ item }) => ({ ...item, ...mesh.appHealth(item) }));
const [container] = mesh.allContainers as [Container];
const [host] = mesh.allHosts as [Host];

describe('states', () => {
  it.each<[Partial<Container>, string]>([
    [{}, 'container.healthy'],
    [{ health: 'none' }, 'container.running'],
    [{ ready: false, health: 'starting' }, 'container.checking'],
    [{ ready: false, health: 'unhealthy' }, 'container.unhealthy'],
    [{ phase: 'backoff' }, 'container.backoff'],
    [{ hostStatus: 'dead' }, 'container.lost'],
    [{ hostStatus: 'suspect' }, 'container.hostSuspect'],
  ])('a container with %o is %s', (change, label) => {
    const healthy = { ...container, ready: true, health: 'healthy', phase: 'running', hostStatus: 'alive' } as const;
    expect(containerState({ ...healthy, ...change }).label).toBe(label);
  });

  it.each<[string, Partial<Rollout>, string]>([
    ['in progress', { open: 1, proven: 0 }, 'app.rollingOut'],
    ['whose canary is not healthy yet', { open: 1, proven: 0, holdAt: 1 }, 'app.rollingOut'],
    ['whose canary is healthy', { open: 1, proven: 1, holdAt: 1 }, 'app.rolloutWaits'],
    [
      'that was paused',
      { paused: { by: 'operator', detail: 'paused', at: '2030-01-01T00:00:00Z' } },
      'app.rolloutPaused',
    ],
  ])('a rollout %s', (_name, change, label) => {
    const rollout: Rollout = {
      from: { version: 1, replicas: 1 },
      strategy: 'rolling',
      batch: 1,
      minHealthyMs: 0,
      healthyDeadlineMs: 0,
      progressDeadlineMs: 0,
      onFailure: 'rollback',
      first: [],
      open: 1,
      openedAt: '2030-01-01T00:00:00Z',
      proven: 0,
      ...change,
    };
    const [known] = apps;
    if (known === undefined) throw new Error('there is no app');
    const app = {
      ...known,
      health: 'healthy' as const,
      deployments: known.deployments.map((one) => ({ ...one, rollout })),
    };
    expect(appChange(app)?.label).toBe(label);
  });
});

describe('topology', () => {
  it('has every container once, under its app, cluster and version', () => {
    const tree = treeOf(apps, mesh.allContainers, '');
    const shown = tree.flatMap(({ clusters }) =>
      clusters.flatMap(({ versions }) => versions.flatMap((v) => v.containers)),
    );
    expect(shown.map(({ id }) => id).sort()).toEqual(mesh.allContainers.map(({ id }) => id).sort());
    expect(treeOf(apps, mesh.allContainers, 'no such thing')).toEqual([]);
    expect(treeOf(apps, mesh.allContainers, container.name).map(({ app }) => app.name)).toEqual([container.app]);
  });

  it('gives only the host whose container changed a new object', () => {
    const known = new Map();
    const before = lanesOf(mesh.allHosts, mesh.allContainers, known);
    const changed = mesh.allContainers.map((one) => (one.id === container.id ? { ...one, ready: !one.ready } : one));
    const after = lanesOf(mesh.allHosts, changed, known);
    expect(after.filter((lanes, index) => lanes !== before[index]).map((lanes) => lanes.host.id)).toEqual([
      container.hostId,
    ]);
  });
});

describe('the deploy form', () => {
  const request: Request = {
    cluster: 'edge',
    replicas: 3,
    canary: { count: 1 },
    traffic: { weight: 0, header: { name: 'X-Canary', value: 'a=b' }, cookie: { name: 'beta' } },
    routes: ['tcp/5432:5432', { route: 8080, internal: true }, 8080],
    hold: true,
    ifRunning: 'refuse',
    rollout: {
      strategy: 'blue-green',
      batch: 2,
      maxUnavailable: 0,
      maxSurge: 3,
      minHealthyMs: 1_500,
      healthyDeadlineMs: 300_000,
      progressDeadlineMs: 3_600_000,
      onFailure: 'pause',
    },
    spec: {
      image: '127.0.0.1:5000/shop/web:1',
      memoryBytes: 256 * 1024 ** 2,
      cpuMilli: 500,
      ports: [
        { container: 80, host: 8080 },
        { container: 53, protocol: 'udp' },
        { container: 5432, host: 5432, address: '127.0.0.1' },
      ],
      networks: [{ name: 'default' }, { name: 'backend', aliases: ['db', 'db.example'] }],
      env: { A: '1', B: 'x=y' },
      command: ['serve', '--all'],
      volumes: [
        { name: 'files', target: '/files', sharing: 'shared', multiWriter: true },
        { name: 'data', target: '/data' },
        { name: 'conf', target: '/etc/conf', readOnly: true },
      ],
      restart: 'on-failure',
      description: 'the shop',
      files: [
        { path: '/etc/a.conf', mode: '0400', uid: 7, sha256: 'a'.repeat(64), sizeBytes: 12 },
        { path: '/etc/b.conf', content: 'b = 1\n' },
      ],
      health: {
        http: { port: 80, path: '/up', bodyIncludes: 'ok' },
        retries: 5,
        intervalMs: 500,
        startPeriodMs: 60_000,
      },
      constraints: [
        { label: 'disk', op: '==', values: ['ssd'] },
        { label: 'zone', op: 'in', values: ['a', 'b'] },
        { label: 'cores', op: '>=', values: ['8'] },
      ],
      affinity: [
        { app: 'db', rule: 'with', required: true },
        { app: 'pay/batch', rule: 'apart' },
        { app: 'cache', rule: 'near' },
      ],
      spread: [{ label: 'zone' }, { label: 'class', weights: { big: 3, small: 1 } }],
      maxPerHost: 2,
      zoneRouting: false,
      stopSignal: 'SIGINT',
      labels: { team: 'shop' },
    },
  };

  it('round-trips a request, including properties that have no field', () => {
    expect(requestOf(formOf(request), request)).toEqual({ request, unparsed: new Set() });
    expect(validate('shop', 'web', request)).toEqual(new Map());
  });

  it('edits a role, and keeps its settings that have no field', () => {
    const role = { name: 'primary', http: { port: 8008, path: '/primary', status: [200] }, retries: 5 };
    const before = { spec: { image: 'app', roles: [role] } };
    expect(requestOf(formOf(before), before).request).toEqual(before);
    const roles = formOf(before).roles.map((draft) => ({ ...draft, kind: 'tcp' as const, isShared: true }));
    expect(requestOf({ ...formOf(before), roles }, before).request.spec?.roles).toEqual([
      { name: 'primary', tcp: { port: 8008 }, shared: true, retries: 5 },
    ]);
  });

  it("edits the timing of an image's health check", () => {
    const timed = { spec: { image: 'app', imageHealth: { retries: 2 } } };
    const edited = requestOf({ ...formOf(timed), healthInterval: '1s' }, timed);
    expect(edited.request.spec).toEqual({ image: 'app', imageHealth: { retries: 2, intervalMs: 1_000 } });
  });

  it("keeps a file's owner and drops its old content when the content is edited", () => {
    const form = formOf(request);
    const files = form.files.map((file) => (file.path === '/etc/a.conf' ? { ...file, content: 'new' } : file));
    expect(requestOf({ ...form, files }, request).request.spec?.files?.[0]).toEqual({
      path: '/etc/a.conf',
      mode: '0400',
      uid: 7,
      content: 'new',
    });
  });

  it('preserves multi-line arguments and variables', () => {
    const command = ['sh', '-c', 'a\nb'];
    const env = { CERT: '-----BEGIN\nabc=\n-----END', MODE: 'a' };
    const before = {
      ...request,
      spec: { ...request.spec, image: 'a', memoryBytes: 1, command, env, health: { command } },
    };
    expect(requestOf({ ...formOf(before), replicas: '7' }, before)).toEqual({
      request: { ...before, replicas: 7 },
      unparsed: new Set(),
    });
    const form = formOf(before);
    const edited = (name: string) =>
      requestOf(
        { ...form, env: { ...form.env, changed: new Map([['MODE', null]]), added: [{ name, value: 'b' }] } },
        before,
      );
    expect(edited('NEW').request.spec?.env).toEqual({ CERT: env.CERT, NEW: 'b' });
    expect([edited('').request.spec?.env, [...edited('').unparsed]]).toEqual([env, ['env']]);
  });

  it('keeps the other entries when a port, a network or a route is added', () => {
    const form = formOf(request);
    const edits = {
      ports: `${form.ports}, 9`,
      networks: `${form.networks}\nlan a, b`,
      routes: `a.test:1\n${form.routes}`,
    };
    const { spec, routes } = requestOf({ ...form, ...edits }, request).request;
    expect(spec?.ports).toEqual([...(request.spec?.ports ?? []), { container: 9 }]);
    expect(spec?.networks).toEqual([...(request.spec?.networks ?? []), { name: 'lan', aliases: ['a', 'b'] }]);
    expect(routes).toEqual(['a.test:1', ...(request.routes ?? [])]);
  });

  it('round-trips through YAML', () => {
    const parsed = parseYaml(writeYaml(request));
    expect(parsed).toEqual({ ok: true, value: request });
  });

  it('reads what `shoal deploy -f` reads', () => {
    const file = 'image: nginx:alpine\nmemory: 64m\ncpu: 0.5\nreplicas: 3\nstopGrace: 5s\nports: [{ container: 80 }]\n';
    const spec = { image: 'nginx:alpine', memoryBytes: 64 * 1024 ** 2, cpuMilli: 500, stopGraceMs: 5_000 };
    const expected = { replicas: 3, spec: { ...spec, ports: [{ container: 80 }] } };
    expect(parseYaml(file)).toEqual({ ok: true, value: expected });
    expect(parseYaml('replicas: 3\nspec: { image: a, memory: 1k }')).toMatchObject({
      value: { replicas: 3, spec: { image: 'a', memoryBytes: 1_024 } },
    });
    expect(parseYaml('memory: 1k\nmemoryBytes: 1')).toMatchObject({ ok: false });
  });

  it.each([
    ['an invalid size', 'image: a\nmemory: lots', '/spec/memoryBytes'],
    ['an unknown field', 'image: a\ntypo: 1', '/spec/typo'],
    ['a scalar instead of a list', 'spec: { image: a, ports: 80 }', '/spec/ports'],
    ['an invalid route', 'image: a\nroutes: [80, shop.example.com]', '/routes/1'],
    ['an invalid route setting', 'image: a\nroutes: [{ route: 80, maxBody: big }]', '/routes/0/maxBody'],
    ['a route without a list', 'image: a\nroutes: 80', '/routes'],
    ['a list', '- image: a', ''],
  ])('reports %s in YAML, which disables the form view', (_name, text, at) => {
    const parsed = parseYaml(text);
    const errors = validate('', '', parsed.ok && parsed.value);
    expect([...errors.keys()]).toEqual(['/stack', '/app', at]);
    expect(isRequest(errors)).toBe(false);
  });

  it.each<[string, Partial<ReturnType<typeof formOf>>, string[]]>([
    ['text instead of numbers', { replicas: 'three', memory: 'lots', cpu: '-1' }, ['replicas', 'memory', 'cpu']],
    ['an invalid port', { ports: '80:' }, ['ports']],
    ['an invalid constraint', { constraints: 'zone==a\nzone=b' }, ['constraints']],
    ['an unknown affinity rule', { affinity: 'beside=db' }, ['affinity']],
    ['two weights for one value', { spread: 'zone:a=1\nzone:a=2' }, ['spread']],
    ['a zero weight', { spread: 'zone:a=0' }, ['spread']],
    ['a canary weight above 100', { canaryWeight: '101' }, ['canaryWeight']],
    ['an invalid duration', { minHealthy: 'soon' }, ['minHealthy']],
  ])('marks %s', (_name, change, fields) => {
    expect([...requestOf({ ...formOf(request), ...change }, request).unparsed]).toEqual(fields);
  });

  it('reports schema errors by JSON pointer', () => {
    const errors = validate('Shop!', 'web', { spec: { image: ' ', memoryBytes: 5, typo: true }, replicas: -1 });
    expect([...errors.keys()]).toEqual(
      expect.arrayContaining(['/stack', '/replicas', '/spec/image', '/spec/memoryBytes']),
    );
  });

  it("merges the API's validation errors with its own, which take precedence", () => {
    const own = new Map([['/replicas', 'too few']]);
    const errors = ['/cluster', '/replicas'].map((pointer) => ({ pointer, detail: `mesh: ${pointer}` }));
    expect(withApiErrors(own, undefined)).toEqual(own);
    expect([...withApiErrors(own, { errors } as Problem)].sort()).toEqual([
      ['/cluster', 'mesh: /cluster'],
      ['/replicas', 'too few'],
    ]);
  });

  it('reports YAML syntax errors, and rejects aliases', () => {
    expect(parseYaml('a: [1')).toMatchObject({ ok: false });
    expect(parseYaml('a: &x [1]\nb: [*x, *x]')).toMatchObject({ ok: false });
  });
});

describe('labels as lines', () => {
  it.each([
    ['a=1\nb=2', {}],
    ['a=1', { b: null }],
    ['a=2\nb=2\nc', { a: '2', c: '' }],
    ['', { a: null, b: null }],
  ])('%j changes %j', (text, labels) => {
    expect(labelChanges({ a: '1', b: '2' }, text)).toEqual({ ok: true, labels });
  });

  it('reports the first invalid line', () => {
    expect(labelChanges({}, 'ok=1\n -bad=2')).toEqual({ ok: false, line: '-bad=2' });
  });
});

it('lists the other alive members with a link or a tunnel port, and rejects unsafe addresses', () => {
  const at = (name: string, api: string | undefined, status: Host['status'] = 'alive'): Host =>
    ({ ...host, id: name, name, status, api }) as unknown as Host;
  const hosts = [
    at('h1', '10.0.0.1:7420'),
    at('h2', '127.0.0.1:7421'),
    at('h3', '[fd00::3]:7420'),
    at('h4', 'h4.test:80'),
    at('h5', '10.0.0.5:7420', 'dead'),
    at('h6', 'javascript:alert(1)//:80'),
    at('h7', undefined),
    at('h8', '[::1]:7420'),
  ];
  expect(otherMembers(hosts, 'h1', '#/apps')).toEqual([
    { name: 'h3', url: 'https://[fd00::3]:7420/#/apps' },
    { name: 'h4', url: 'https://h4.test:80/#/apps' },
    { name: 'h2', port: 7421 },
    { name: 'h8', port: 7420 },
  ]);
});
