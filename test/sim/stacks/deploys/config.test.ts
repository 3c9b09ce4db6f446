import { existsSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { composeOf, startStackCli } from '../../../framework/stack-cli.ts';
import { putUpstream, testImage } from '../../images/registry/image-scenario.ts';

const [first, second] = [await startStackCli(), await startStackCli()];
const { cli, fails, attempt, folder, envOf, version, deployment } = first;
const REPOSITORY = 'https://git.test/acme/site.git';
const developer = { user: 'developer' };

const shop = composeOf(
  'environment: { A: "%{A}", B: "%{B}" }, secrets: [key], volumes: ["data:/data", "./conf:/conf:ro"]',
  {
    top: 'secrets: { key: { external: true } }\nvolumes: { data: {} }\n',
  },
);

/** A mesh as a user would write it by hand. */
const MESH = `
settings:
  smtp: {host: smtp.example.com, from: shoal@example.com, security: tls, username: shoal, password: {env: MESH_SMTP}}
  heartbeat: {url: {file: monitor.txt}, interval: 2m}
notificationChannels:
  ops: {recipients: [ops@example.com]}
hosts:
  h1: {pricePerHour: 0.5, labels: {disk: ssd}}
clusters:
  fast: {selector: [{label: disk, op: "==", values: [ssd]}]}
networks:
  lan: {team: blue, egress: [10.0.0.0/8]}
domains: {example.com: blue}
namespaces:
  base: {isPublic: true, quota: 1g}
  default: {isPublic: true}
repositories:
  base/app: {retention: {keepLast: 5}}
teams:
  blue:
    description: The shop
    quota: {containers: 50}
    grants: {default: [low-ports]}
    reservedNames: [stack/later]
    notificationChannels:
      chat: {url: {env: MESH_CHAT}}
stacks:
  shop:
    team: blue
    defaultMemory: 64m
    secrets: {key: {env: MESH_KEY}}
    databases:
      db: {engine: postgres, version: 18, volume: {backup: false, backupMode: stop}}
    backups: {schedule: {expression: "@yearly"}, keep: {last: 2}}
    drills: {schedule: {expression: "@yearly"}}
    links: {DATABASE_URL: db}
    source:
      directory: shop
      variables: {A: {env: MESH_A}}
      routes: [web=shop.example.com:80]
      volumes:
        data: {backupCommand: [sync]}
    apps:
      web:
        replicas: 0
        routes:
          admin.example.com:
            targetPort: 80
            timeout: 30s
            policies: [{path: /admin, basicAuth: [{name: ann, password: {env: MESH_ANN}}]}]
  tools:
    volumes: {cache: {}}
    apps:
      api:
        spec: {image: "test:1", memory: 32m, env: {MODE: 1.10}, files: [{path: /etc/a, content: hello}]}
        autoscale: {min: 1, max: 3}
        routes: {tcp/6000: {targetPort: 80}}
      nightly: {spec: {image: "test:1", memory: 16m}, schedule: "@daily"}
    builds:
      api: {git: {url: "${REPOSITORY}"}, recipe: {type: dockerfile}, repository: tools/api}
  site:
    source: {git: {url: "${REPOSITORY}", pollInterval: 0}, variables: {TITLE: one}}
`;
const files = {
  'shoal.yaml': MESH,
  'monitor.txt': 'https://monitor.example.com/hunter\n',
  'shop/compose.yaml': shop['compose.yaml'],
  'shop/.env': 'B=hunter-b',
  'shop/conf/a': Uint8Array.of(0, 255),
};
const env = {
  MESH_SMTP: 'hunter-smtp',
  MESH_CHAT: 'https://hooks.example.com/hunter',
  MESH_KEY: 'hunter-key',
  MESH_A: 'hunter-a',
  MESH_ANN: 'hunter-ann',
};
const one = (text: string, more = {}) => ({ files: { 'shoal.yaml': text, ...more } });
const site = (release: string) => composeOf(`environment: { TITLE: "%{TITLE}", RELEASE: ${release} }`);
const repository = first.mesh.git.repository(REPOSITORY);

beforeAll(async () => {
  for (const { mesh, registry, pushImage } of [first, second]) {
    await pushImage('base/app', 'app');
    // The fake engine cannot run the health check of a database.
    const { engine } = mesh.host(1);
    const create = engine.create.bind(engine);
    const health = { command: ['true'], intervalMs: 1_000, timeoutMs: 1_000, retries: 3, startPeriodMs: 0 };
    engine.create = (request, signal) =>
      create(request.image.includes('postgres') ? { ...request, health, command: [] } : request, signal);
    const image = testImage('postgres', 10);
    for (const tag of ['18', '18-trixie'])
      putUpstream(mesh, image, 'library/postgres', tag, 'https://registry-1.docker.io');
    registry.push(`127.0.0.1:5000/docker.io/library/postgres@${image.digest}`);
    mesh.git.repository(REPOSITORY).commit(site('r1'));
  }
  expect(await fails('apply -f . --yes', { files, env })).toContain('--delete-data repositories.base/app');
  expect(await cli('apply -f . --yes --delete-data repositories.base/app', { files, env })).not.toContain('hunter');
}, 120_000);

it('changes nothing the second time, with or without the values of its references', async () => {
  expect(await cli('apply -f . --dry-run', { files, env })).toContain('nothing to change');
  expect(await cli('apply -f . --dry-run', { files })).toContain('nothing to change');
  const planOf = async (retention: string) =>
    (await attempt('apply -f - --dry-run', { input: `repositories: {base/app: {retention: ${retention}}}` })).stdout;
  expect(await planOf('{keepLast: 4}')).toContain('This deletes the tags');
  expect(await planOf('{keepLast: 6}')).toBe('~ repository base/app\n    retention.keepLast: 5 -> 6\n');
  const changed = { ...env, MESH_SMTP: 'hunter2', MESH_KEY: 'hunter2', MESH_A: 'hunter2', MESH_ANN: 'hunter2' };
  const { exitCode, output } = await attempt('apply -f . --dry-run', { files, env: changed });
  expect([exitCode, output.match(/^~ .*/gm)]).toEqual([
    10,
    ['~ SMTP server', '~ secret shop/key', '~ source of stack shop', '~ route shop/web/admin.example.com'],
  ]);
  expect(output).not.toContain('hunter');
});

it('exports files that change nothing, and that give an empty mesh the same export', async () => {
  const text = (await attempt('export')).stdout;
  expect(text).toMatchSnapshot();
  expect(text).not.toContain('hunter');
  const directory = join(folder, 'mesh');
  await cli(`export -o ${directory}`);
  expect(await cli(`apply -f ${directory} --prune --dry-run`)).toBe('nothing to change\n');
  await cli(`export -o ${directory} --with-values`);
  expect(await cli(`apply -f ${directory} --prune --dry-run`)).toBe('nothing to change\n');
  expect(await second.fails(`apply -f ${directory} --yes`)).toMatch(
    /stacks\/shop.yaml:\d+: secret shop\/key: the variable MESH_STACK_SHOP__KEY is not set/,
  );
  expect(await second.cli('stack ls -q')).toBe('');
  const secrets = Object.fromEntries((text.match(/MESH_\w+/g) ?? []).map((name) => [name, 'https://example.com/new']));
  await second.cli(`apply -f ${directory} --yes --delete-data repositories.base/app`, { env: secrets });
  expect((await second.attempt('export')).stdout).toBe(text);
}, 120_000);

it('leaves out a fallback to an app that is gone, which no mesh would accept', async () => {
  for (const app of ['web', 'spare']) await cli(`deploy orphan/${app} --image test:1`);
  await cli('route add orphan/web orphan.test:80 --fallback spare:80');
  expect(await cli('export --stack orphan')).toContain('fallback');
  await cli('app rm orphan/spare --yes');
  const { stdout: input, stderr } = await attempt('export --stack orphan');
  expect(stderr).toContain('its fallback, because the app spare does not exist');
  expect(await cli('apply -f -', { input })).toContain('nothing to change');
  await second.cli('apply -f - --yes', { input });
  for (const mesh of [first, second]) await mesh.cli('stack rm orphan --purge --yes');
});

it('lets a developer manage a team, and never prunes on a partial view', async () => {
  for (const scope of ['--team blue', '--stack shop']) {
    const { stdout: input } = await attempt(`export ${scope}`, developer);
    expect(await cli('apply -f - --prune', { ...developer, input })).toContain('nothing to change');
  }
  for (const user of ['developer', 'guest']) {
    const { stdout: input, stderr } = await attempt('export', { user });
    expect([input, stderr]).toEqual([expect.not.stringMatching(/hidden|hunter/), expect.stringContaining('left out')]);
    expect(await cli('apply -f -', { user, input })).toContain('nothing to change');
    expect(await fails('apply -f - --prune --yes', { input })).toContain('nothing can be pruned');
  }
  const mine = one('stacks: {mine: {team: blue, source: {directory: mine}}}', {
    'mine/compose.yaml': composeOf('', { image: 'base/app:latest' })['compose.yaml'],
  });
  await cli('apply -f . --yes', { ...developer, ...mine });
  expect(
    await fails('apply -f . --yes', { ...developer, ...one('teams: {blue: {quota: {containers: 99}}}') }),
  ).toContain('permission quota.set');
});

it.each([
  ['stacks:\n  a:\n    descripton: x', 'shoal.yaml:3: stacks.a.descripton: unknown key; did you mean "description"?'],
  ['stacks:\n  a: {}\n  a: {}', 'shoal.yaml:3: invalid YAML: Map keys must be unique'],
  ['stacks:\n  A_: {}', 'shoal.yaml:2: stacks.A_: invalid name'],
  ['stacks:\n  a:\n    defaultMemory: much', 'shoal.yaml:3: stacks.a.defaultMemory: expected a value such as 256m'],
  ['users:\n  ann: boss', 'shoal.yaml:2: users.ann: expected one of:'],
  ['stacks: {a: {secrets: {k: hunter}}}', 'expected a reference'],
  ['stacks: {a: {secrets: {k: {env: SHOAL_TOKEN}}}}', 'belongs to the CLI'],
  ['stacks: {a: {secrets: {k: {env: GITHUB_TOKEN}}}}', '--allow-env GITHUB_TOKEN'],
  ['stacks: {a: {secrets: {k: {file: ../root}}}}', 'is outside the directory'],
  ['stacks: {a: {secrets: {k: {file: .git/config}}}}', 'is outside the directory'],
  ['stacks: {a: {source: {directory: ..}}}', 'is outside the directory'],
  [
    'stacks:\n  a:\n    source: {files: {compose.yaml: "services: {web: {image: x, prots: 1}}"}}',
    'shoal.yaml:3: source of stack a: compose.yaml:1',
  ],
  ['stacks: {shop: {databases: {db: {engine: postgres, version: 19}}}}', 'shoal db upgrade shop/db'],
])('changes nothing for %j', async (text, error) => {
  const output = await fails('apply -f . --yes', one(`${text}\nclusters: {never: {}}`));
  expect([output, await cli('host cluster ls -q')]).toEqual([
    expect.stringContaining(error),
    expect.not.stringContaining('never'),
  ]);
});

it('keeps the files of a stack or team from reaching further', async () => {
  expect(await fails('apply -f .', one('', { 'stacks/a.yaml': 'users: {ann: admin}' }))).toContain('only stacks.a');
  expect(await fails('apply -f .', one('stacks: {a: {}}', { 'stacks/a.yaml': 'stacks: {a: {}}' }))).toContain(
    'also described in shoal.yaml:1',
  );
  const directory = join(folder, 'linked');
  await cli(`export --stack shop -o ${directory}`);
  symlinkSync(join(folder, 'root'), join(directory, 'stacks/shop/token'));
  expect(await fails(`apply -f ${directory}`)).toContain('is outside the directory');
});

it('replaces its own files, keeps others, and warns about passwords', async () => {
  const directory = join(folder, 'again');
  await cli('up old', { files: { ...composeOf('volumes: ["./a.conf:/a:ro"]'), 'a.conf': 'x\npassword = hunter' } });
  expect(await cli(`export --stack old -o ${directory}`)).toContain('stacks/old/a.conf:2 seems to have a password');
  writeFileSync(join(directory, 'README.md'), 'mine');
  await cli('up old --yes', { files: composeOf('') });
  await cli(`export --stack old -o ${directory}`);
  expect([
    existsSync(join(directory, 'stacks/old/a.conf')),
    readFileSync(join(directory, 'README.md'), 'utf8'),
  ]).toEqual([false, 'mine']);
  expect(await fails(`export --stack shop -o ${directory}`)).toContain('has an export of stack old');
  rmSync(join(directory, '.shoal-export'));
  writeFileSync(join(directory, 'shoal.yaml'), '# mine');
  expect(await fails(`export --stack old -o ${directory}`)).toContain('no export has written');
});

it('lets rollbacks, autoscalers and commits hold', async () => {
  const held = (release: string) =>
    one(
      `stacks: {held: {source: {directory: held}, apps: {api: {spec: {image: "test:1", env: {R: ${release}}}, replicas: 1, autoscale: {min: 2, max: 3}}}}}`,
      {
        'held/compose.yaml': composeOf(`environment: { R: ${release} }`)['compose.yaml'],
      },
    );
  for (const release of ['r1', 'r2']) await cli('apply -f . --yes', held(release));
  await cli('stack rollback held');
  await cli('rollback held/api');
  expect(await cli('apply -f . --yes', held('r2'))).toMatch(
    /rollback holds.*--to 2.*rollback to version 1 holds.*nothing to change/s,
  );
  await cli('apply -f . --yes', held('r3'));
  expect([envOf('held').R, version('held', 'api').spec.env, deployment('held', 'api')?.replicas]).toEqual([
    'r3',
    { R: 'r3' },
    2,
  ]);

  repository.commit(site('r2'));
  await cli(
    'apply -f . --yes',
    one(`stacks: {site: {source: {git: {url: "${REPOSITORY}", pollInterval: 0}, variables: {TITLE: two}}}}`),
  );
  expect(envOf('site')).toEqual({ TITLE: 'two', RELEASE: 'r1' });
}, 120_000);

it('deletes only with --prune, and asks separately about risks and data', async () => {
  const source = (routes: string) =>
    `source: {files: {compose.yaml: '${composeOf('')['compose.yaml'].trim()}'}, routes: [${routes}]}`;
  await cli('apply -f . --yes', one(`stacks: {cut: {volumes: {old: {}}, ${source('web=cut.test:80')}}}`));
  const less = one(`stacks: {cut: {${source('')}}}`);
  expect(await cli('apply -f . --yes', less)).toMatch(/volume cut\/old is not in the files.*nothing to change/s);
  expect(await fails('apply -f . --prune', less)).toContain('--yes');
  expect(await fails('apply -f . --prune --yes', less)).toContain('--confirm cut');
  expect(await fails('apply -f . --prune --yes --confirm cut', less)).toContain('--delete-data cut/old');
  expect(first.hostsOf('cut')).toEqual(['cut.test']);
  await cli('apply -f . --prune --yes --confirm cut --delete-data cut/old', less);
  expect([first.hostsOf('cut'), await cli('volume ls -q')]).toEqual([[], expect.not.stringContaining('cut/')]);

  const directory = join(folder, 'pruned');
  await second.cli(`export -o ${directory}`);
  rmSync(join(directory, 'stacks/shop.yaml'));
  expect(await second.cli(`apply -f ${directory}/stacks/tools.yaml --prune`)).toContain('nothing to change');
  expect(await second.fails(`apply -f ${directory} --prune --yes`)).toContain('--delete-data shop');
  await second.cli(`apply -f ${directory} --prune --yes --delete-data shop`);
  expect(await second.cli('stack ls -q')).toBe('site\ntools\n');
}, 120_000);

it('says what was applied before a failure, and finishes in a second run', async () => {
  const half = (command: string) => ({
    ...one(
      `stacks: {half: {secrets: {k: {env: MESH_KEY}}, apps: {a: {spec: {image: "test:1", command: ${command}}, routes: {tcp/6001: {targetPort: 80}}}}}}`,
    ),
    env,
  });
  const { exitCode, output } = await attempt('apply -f . --yes', half('[sh, -c, exit 1]'));
  expect([exitCode, output]).toEqual([
    8,
    expect.stringMatching(/cannot create app half\/a.*applied: create secret half\/k.*not applied: create route/s),
  ]);
  expect(await cli('apply -f . --yes', half('[sleep, 1000]'))).toContain('2 changes applied');
}, 120_000);

it('says what an automatic failover can lose before it turns one on', async () => {
  const volume = '{standbyInterval: 1m, autoFailover: true, failoverDelay: 5m}';
  const { output } = await attempt('apply -f . --dry-run', one(`stacks: {auto: {volumes: {data: ${volume}}}}`));
  expect(output).toMatch(/lost for 5m.*thaws from a freeze/s);
});

it('exports the variant of a database image, and names the arguments that it leaves out', async () => {
  await cli('db create variant/db --engine postgres --image postgres:18-trixie');
  await cli('upgrade variant/db -- postgres -c work_mem=8MB');
  const directory = join(folder, 'variant');
  expect(await cli(`export --stack variant -o ${directory}`)).toContain('the command of its server');
  expect(await cli(`apply -f ${directory} --dry-run`)).toContain('nothing to change');
}, 120_000);
