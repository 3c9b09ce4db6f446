import { describe, expect, it } from 'vitest';
import { mapProject } from '../../../../protocol/compose/map-project.ts';
import { keyTable } from '../../../../protocol/compose/mapping/key-table.ts';
import type { Json } from '../../../../protocol/compose/project.ts';
import { mapCompose } from './map-compose.ts';

describe('a service', () => {
  it.each([
    ['entrypoint: [], command: run --fast', { entrypoint: [], command: ['run', '--fast'], init: false }],
    [
      'mem_limit: 8m, memswap_limit: -1, cpus: 0.5, runtime: runsc',
      { memoryBytes: 2 ** 23, memorySwap: '-1', cpuMilli: 500, runtime: 'runsc' },
    ],
    [
      'ulimits: { nproc: 9, core: 0, nofile: { soft: 1, hard: 2 } }',
      { ulimits: [expect.stringMatching(/^core=0/), 'nofile=1:2', 'nproc=9'] },
    ],
    [
      'extra_hosts: { old: 192.0.2.1 }, devices: [/dev/dri]',
      { extraHosts: ['old=192.0.2.1'], devices: ['/dev/dri:/dev/dri:rwm'] },
    ],
    ['healthcheck: { test: ok }', { health: { command: ['/bin/sh', '-c', 'ok'], intervalMs: 30_000, retries: 3 } }],
    ['healthcheck: { disable: true }', { health: { none: true } }],
    ['gpus: all', { gpus: 'all' }],
    ['platform: linux/arm64/v8', { constraints: [{ label: 'arch', values: ['arm64'] }] }],
    [
      'deploy: { placement: { constraints: [node.role == manager, node.labels.disk != hdd] } }',
      { constraints: [{ label: 'disk', op: '!=', values: ['hdd'] }] },
    ],
    [
      'x-shoal: { affinity: [near=db, apart=shop/batch!], zoneRouting: false }',
      {
        affinity: [
          { app: 'db', rule: 'near' },
          { app: 'shop/batch', rule: 'apart', required: true },
        ],
        zoneRouting: false,
      },
    ],
    ['network_mode: host, ports: [80]', { networkMode: 'host', maxPerHost: 1 }],
  ])('with %s gets a spec', (keys, spec) => {
    expect(mapCompose({ web: keys }).apps.web?.spec).toMatchObject(spec);
  });

  it.each([
    ['', { mode: 'replicated', replicas: 1, origins: { '/spec/image': { file: 'compose.yaml', line: 2 } } }],
    ['restart: "no"', { mode: 'job' }],
    ['restart: "no", ports: ["8080:80"]', { mode: 'job', ports: [{ published: 8080 }] }],
    ['deploy: { mode: global }', { mode: 'global' }],
    [
      'deploy: { update_config: { parallelism: 2, delay: 5s, order: stop-first } }',
      { rollout: { batch: 2, minHealthyMs: 5_000, maxSurge: 0, maxUnavailable: 2 } },
    ],
    ['x-shoal: { schedule: "@daily" }', { mode: 'cron', schedule: '@daily' }],
    [
      'x-shoal: { canary: 1, autoscale: { max: 4, cpu: 70% } }',
      { canary: { count: 1 }, autoscale: { max: 4, cpuPercent: 70 } },
    ],
    [
      'ports: ["8080:80", "127.0.0.1:81:81"]',
      { ports: [{ target: 80, published: 8080 }], spec: { ports: [{ host: 81, address: '127.0.0.1' }] } },
    ],
    ['ports: [80, "9000-9099:9000-9099/udp"]', { ports: [{ target: 80 }], spec: { ports: { length: 100 } } }],
  ])('with %s gets a deployment', (keys, service) => {
    expect(mapCompose({ web: keys }).apps.web).toMatchObject(service);
  });

  it.each([
    ['', { onlyOnFailure: true }],
    ['healthcheck: { disable: true }', { onlyOnFailure: true }],
    ['healthcheck: { test: check }', undefined],
    ['ports: ["8080:80"]', undefined],
    ['x-shoal: { routes: [shop.example.com:80] }', undefined],
    ['restart: unless-stopped', undefined],
    ['deploy: { restart_policy: { delay: 5s } }', { delayMs: 5_000 }],
  ])('with "%s" has the restart rules %j', (keys, rules) => {
    expect(mapCompose({ web: keys }).apps.web).toMatchObject({ mode: 'replicated' });
    expect(mapCompose({ web: keys }).apps.web?.spec.restartRules).toEqual(rules);
  });

  it('is a job if another waits for it, and is skipped with 0 replicas', () => {
    const done = '{ condition: service_completed_successfully }';
    const { apps, document } = mapCompose({
      web: `depends_on: { a: ${done}, b: ${done} }`,
      a: 'restart: "on-failure:2"',
      b: 'scale: 0',
    });
    expect(apps).toMatchObject({
      web: { dependsOn: [{ app: 'a', condition: 'completed' }] },
      a: { mode: 'job', spec: { retries: 2 } },
    });
    expect(document?.inactive).toEqual(['b']);
  });

  it("becomes a sidecar if it shares another's network", () => {
    const { apps } = mapCompose({
      vpn: '',
      app: 'network_mode: "service:vpn", depends_on: [db]',
      db: '',
      ui: 'depends_on: [app]',
    });
    expect(apps.app).toBeUndefined();
    expect(apps.vpn).toMatchObject({ spec: { sidecars: [{ name: 'app' }] }, dependsOn: [{ app: 'db' }] });
    expect(apps.ui?.dependsOn).toMatchObject([{ app: 'vpn' }]);
  });

  it('uses the image that another service builds', () => {
    const { apps, builds } = mapCompose({ web: 'build: { context: ./web, args: [A=1] }', worker: '' });
    expect(builds).toMatchObject([{ image: 'shop/web', context: '/project/web', args: { A: '1' } }]);
    expect(apps.worker?.spec.image).toBe('shop/web');
  });

  it('has its aliases on its own and external networks', () => {
    const top = 'networks: { other: { external: true, name: blog_default } }';
    const { apps } = mapCompose(
      { db: 'container_name: pg, networks: [default, other]', web: 'links: ["db:sql"]' },
      { top },
    );
    const aliases = ['pg', 'shop_db', 'sql'];
    expect(apps.db?.spec.networks).toEqual(
      ['default', 'shop--default', 'blog--default'].map((name) => ({ name, aliases })),
    );
  });

  it("stays off the stack's network if the default network is internal", () => {
    const { apps } = mapCompose({ db: '' }, { top: 'networks: { default: { internal: true } }' });
    expect(apps.db?.spec.networks).toMatchObject([{ name: 'shop--default' }]);
  });
});

describe('keys', () => {
  it.each([
    ['enviroment: {}', 'error services.web.enviroment: Unknown key. Did you mean "environment"?'],
    ['deploy: { resources: { limits: { memroy: 1g } } }', 'Did you mean "memory"?'],
    ['userns_mode: host', 'error services.web.userns_mode: Not supported.'],
    ['logging: { driver: gelf }', 'error services.web.logging.driver: Not supported.'],
    ['mem_limit: 1k', 'error services.web.mem_limit: Shoal cannot use this value'],
    ['x-shoal: { canary: { size: 1 } }', 'error services.web.x-shoal.canary'],
  ])('%s is an error', (keys, expected) => {
    const { text, document } = mapCompose({ web: keys });
    expect(text).toContain(expected);
    expect(document).toBeUndefined();
  });

  it('give a warning if they are ignored', () => {
    const { notices } = mapCompose({ web: 'x-mine: 1, logging: { options: { max-size: 1m } }' });
    expect(notices).toMatchObject([{ level: 'warning', at: { key: 'services.web.logging.options' } }]);
  });

  it('of any type give either a document or an error', () => {
    const top = 'volumes: { a: }\nnetworks: { a: }\nsecrets: { a: { external: true } }\nconfigs: { a: { content: x } }';
    const { project, files } = mapCompose(
      { a: 'volumes: ["a:/v"], networks: [a], secrets: [a], configs: [a], ports: [80]' },
      { top },
    );
    const set = (old: Json | undefined, [key, ...rest]: string[], value: Json): Json => {
      if (key === undefined) return value;
      return Array.isArray(old)
        ? [set(old[0], [key, ...rest], value)]
        : { ...Object(old), [key]: set(Object(old)[key], rest, value) };
    };
    const paths = [...keyTable].flatMap(([section, rules]) =>
      rules.flatMap(({ keys }) =>
        keys.map((key) => `${section}.${key}`.replaceAll('*', 'a').split('.').filter(Boolean)),
      ),
    );
    const hostile: Json = JSON.parse(
      '{ "toString": 1, "__proto__": 1, "route": { "toString": 1 }, "max": { "toString": 1 } }',
    );
    for (const path of paths) {
      for (const value of [null, -1.5, 'constructor', [null, [], hostile], hostile]) {
        const model = Object(set(project.model, path, value));
        const { document, notices } = mapProject({ ...project, model }, { stack: 'shop', files });
        expect(document === undefined).toBe(notices.some(({ level }) => level === 'error'));
      }
    }
  });
});
