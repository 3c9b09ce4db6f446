// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Compose variables use the same syntax.
import { describe, expect, it } from 'vitest';
import { formatNotice } from '../../../../protocol/compose/format-notice.ts';
import { loadProject } from '../../../../protocol/compose/load-project.ts';
import { memoryFiles } from '../../../../protocol/compose/memory-files.ts';
import type { LoadOptions } from '../../../../protocol/compose/project.ts';

// The expected values were checked against `docker compose config` 5.5.
type Files = Record<string, string>;
const variables = { SET: 'yes', EMPTY: '', HOME: '/home/me' };

function load(main: string, others: Files = {}, options: Partial<LoadOptions> = {}) {
  const files = memoryFiles({ 'compose.yaml': main, ...others });
  const { project, notices } = loadProject({
    files,
    workingDirectory: '/project',
    composeFiles: [],
    variables,
    ...options,
  });
  return { project, model: project?.model, notices: notices.map(formatNotice) };
}

/** Returns a file with the service `web`. The given lines start at line 4. */
const web = (...lines: string[]) =>
  `services:\n  web:\n    image: nginx\n${lines.map((line) => `    ${line}\n`).join('')}`;
const port = (target: number, more = {}) => ({ target, mode: 'ingress', protocol: 'tcp', ...more });
const bind = (source: string, target: string, more = {}) => ({ type: 'bind', source, target, bind: {}, ...more });
const started = { condition: 'service_started', required: true };
const times = (count: number, line: (index: number) => string) =>
  Array.from({ length: count }, (_, index) => line(index)).join('\n');

describe('values', () => {
  it.each([
    ['$SET-${SET}', 'yes-yes'],
    ['$$SET $1 $', '$SET $1 $'],
    ['${EMPTY-a}|${EMPTY:-b}|${NONE-c}', '|b|c'],
    ['${EMPTY+a}|${EMPTY:+b}|${NONE+c}', 'a||'],
    ['${NONE:-${EMPTY:-$SET}}!', 'yes!'],
    ['${SET:-${NONE:?}}${EMPTY?}', 'yes'],
    ['${NONE:-{"a":1}}', '{"a":1}'],
    ['${constructor:-x}', 'x'],
    ['$COMPOSE_PROJECT_NAME', 'project'],
    ['0440', '288'],
    ['!!str 0440', '0440'],
    ['22:22', '22:22'],
    ['no', 'no'],
    ['True', 'true'],
    ['1.10', '1.1'],
    ['1234567890123456789', '1234567890123456789'],
  ])('reads %s as %s', (written, expected) => {
    expect(load(web('environment:', `  A: ${written}`)).model).toHaveProperty('services.web.environment.A', expected);
  });

  it.each<[string, string, unknown]>([
    ['command', `sh -c 'a && b' "" c\\ d`, ['sh', '-c', 'a && b', '', 'c d']],
    ['command', 'a $$(b c) 2>d', ['a', '$(b c)']],
    ['entrypoint', '""', []],
    ['environment', '[A=b=c, SET, NONE, B=]', { A: 'b=c', SET: 'yes', NONE: null, B: '' }],
    ['labels', '[a, b=1]', { a: '', b: '1' }],
    [
      'ports',
      '[80, "80", "[::1]:53:54/udp"]',
      [port(80), port(54, { host_ip: '::1', published: '53', protocol: 'udp' })],
    ],
    [
      'ports',
      '["1-2:3-4", "5-7:8"]',
      [port(3, { published: '1' }), port(4, { published: '2' }), port(8, { published: '5-7' })],
    ],
    ['ports', '[{target: "80", published: 81}]', [port(80, { published: '81' })]],
    ['volumes', '[/data/]', [{ type: 'volume', target: '/data', volume: {} }]],
    ['volumes', '["./a:/a:ro", "~/b:/b"]', [bind('/project/a', '/a', { read_only: true }), bind('/home/me/b', '/b')]],
    ['build', 'app', { context: '/project/app', dockerfile: 'Dockerfile' }],
    ['build', '{args: [SET, NONE]}', { context: '/project', dockerfile: 'Dockerfile', args: { SET: 'yes' } }],
    [
      'healthcheck',
      '{test: ok, interval: 90s, retries: "2"}',
      { test: ['CMD-SHELL', 'ok'], interval: '1m30s', retries: 2 },
    ],
    ['extra_hosts', '{a: "[::1]"}', ['a=::1']],
    ['devices', '[/dev/a]', [{ source: '/dev/a', target: '/dev/a', permissions: 'rwm' }]],
    ['dns', '10.0.0.1', ['10.0.0.1']],
    ['mem_limit', '1.5k', '1536'],
    ['tty', '$SET', true],
  ])('normalizes %s: %s', (key, written, expected) => {
    expect(load(web(`${key}: ${written}`)).model).toHaveProperty(['services', 'web', key], expected);
  });

  it.each([
    ['export A = a#b # comment', 'a#b'],
    ['B=1\r\nA: $B$SET\r\n', '1yes'],
    ['SET=no\nA=$SET', 'yes'],
    ['A="1\\n\\"\\$SET $SET" # comment', '1\n"$SET yes'],
    ["A='$SET\\n\n\\'2'", "$SET\\n\n'2"],
    ['\ufeffA=1\nA=', ''],
  ])('reads the env file %j', (text, expected) => {
    expect(load(web('env_file: a'), { a: text }).model).toHaveProperty('services.web.environment.A', expected);
  });

  it('puts environment and labels on top of their files', () => {
    const main = web(
      'env_file: [a, {path: b, format: raw}, {path: c, required: false}]',
      'environment: [A=own]',
      'label_file: a',
    );
    const { model } = load(main, { a: 'A=1\nB=1', b: 'B="$SET"' });
    expect(model).toHaveProperty('services.web.environment', { A: 'own', B: '"$SET"' });
    expect(model).toHaveProperty('services.web.labels', { A: '1', B: '1' });
  });

  it('prefers own keys to merged ones, and earlier anchors to later ones', () => {
    const { model, project } = load(
      `x-a: &a {user: a, image: a}\nx-b: &b {user: b, hostname: b}\n${web('<<: [*a, *b]')}`,
    );
    expect(model).toMatchObject({ services: { web: { image: 'nginx', user: 'a', hostname: 'b' } } });
    expect(project?.locate(['services', 'web', 'hostname'])).toEqual({
      file: 'compose.yaml',
      line: 2,
      key: 'services.web.hostname',
    });
  });

  it('warns about what has no effect', () => {
    expect(load(web('user: $NONE$NONE', 'command: a && b')).notices).toEqual([
      expect.stringContaining('4: services.web.user: The variable NONE is not set'),
      expect.stringContaining('5: services.web.command: The command ends before "&"'),
    ]);
  });
});

describe('several files', () => {
  it.each<[string, string, string, unknown]>([
    ['command', '[a]', '[b]', ['b']],
    ['command', '[a]', 'null', null],
    ['environment', '{A: 1, B: 1, C: 1, D: 1}', '{B: 2, C: !reset null, D: null}', { A: '1', B: '2', D: null }],
    ['ports', '[1, 2]', '[2, 3]', [port(1), port(2), port(3)]],
    ['ports', '[1]', '!override [2]', [port(2)]],
    ['ports', '[1]', 'null', [port(1)]],
    ['ports', '[1]', '!reset []', undefined],
    ['user', 'a', 'null', 'a'],
    ['tty', 'true', 'false', undefined],
    ['volumes', '["/a:/a:ro", "/b:/b"]', '["/c:/a"]', [bind('/c', '/a'), bind('/b', '/b')]],
    ['healthcheck', '{test: a, retries: 1}', '{test: [NONE]}', { test: ['NONE'], retries: 1 }],
    ['logging', '{driver: a, options: {b: c}}', '{driver: d}', { driver: 'd' }],
    ['build', 'app', '{dockerfile: D}', { context: '/project/app', dockerfile: 'D' }],
  ])('merges %s: %s with %s', (key, first, second, expected) => {
    const { model } = load(web(`${key}: ${first}`), { 'compose.override.yaml': web(`${key}: ${second}`) });
    expect(model?.services).toEqual({ web: { image: 'nginx', networks: { default: null }, [key]: expected } });
  });

  it('takes files, profiles and the name from .env', () => {
    const { project, model } = load('', {
      '.env': 'COMPOSE_FILE=a.yml:b.yml\nCOMPOSE_PROFILES=x,y\nCOMPOSE_PROJECT_NAME=shop\nSET=no',
      'a.yml': web('profiles: [y]', 'user: $SET'),
      'b.yml': 'name: other\nservices: {debug: {image: a, profiles: [z], env_file: missing}}',
    });
    expect(project).toMatchObject({ name: 'shop', inactive: ['debug'] });
    expect(model).toHaveProperty('services.web.user', 'yes');
  });

  it('searches parent directories, and adds no override file to named files', () => {
    const others = { 'compose.override.yml': web('user: b') };
    expect(load(web('user: a'), others, { workingDirectory: '/project/src' }).model).toHaveProperty(
      'services.web.user',
      'b',
    );
    expect(load(web('user: a'), others, { composeFiles: ['compose.yaml'] }).model).toHaveProperty(
      'services.web.user',
      'a',
    );
  });

  it('extends services, with paths relative to their own file', () => {
    const { project, model } = load(
      web('extends: {file: lib/base.yml, service: b}', 'user: !reset null', 'volumes: ["/project/b:/b"]'),
      {
        'lib/base.yml': 'services:\n  a: {user: a, volumes: ["./a:/a"]}\n  b: {extends: a}',
      },
    );
    const volumes = [bind('/project/lib/a', '/a'), bind('/project/b', '/b')];
    expect(model?.services).toEqual({ web: { image: 'nginx', networks: { default: null }, volumes } });
    expect(['/a', '/b'].map((target) => project?.isRelativeBind('web', target))).toEqual([true, false]);
    expect(project?.locate(['services', 'web', 'volumes', 0, 'other'])).toEqual({
      file: 'lib/base.yml',
      line: 2,
      key: 'services.a.volumes[0]',
    });
  });

  it('includes projects with their own directory and variables', () => {
    const { model } = load(`include: [db/c.yml]\n${web('user: ${TAG:-none}')}  db: {user: me}`, {
      'db/c.yml': 'services: {db: {image: "db:$TAG-$SET", build: ., environment: [TAG]}}',
      'db/.env': 'TAG=1\nSET=no',
    });
    const db = { image: 'db:1-yes', user: 'me', build: { context: '/project/db' }, environment: { TAG: '1' } };
    expect(model?.services).toMatchObject({ web: { user: 'none' }, db });
  });

  it('includes a file that two others include', () => {
    const others = { a: 'include: [c]', b: 'include: [c]', c: web('ports: [80]', 'post_start: [{command: a}]') };
    expect(load('include: [a, b]', others).model?.services).toMatchObject({
      web: { ports: [port(80)], post_start: [{ command: ['a'] }] },
    });
  });
});

describe('the model', () => {
  it('has implicit dependencies, and names the resources in use', () => {
    const { model } =
      load(`${web('network_mode: service:db', 'volumes: ["data:/a", "old:/b"]', 'secrets: [key]')}  db: {image: db}
name: shop
volumes: {data: null, unused: null, old: {external: {name: legacy}}}
secrets: {key: {file: key.txt}}`);
    expect(model).toHaveProperty('services.web.depends_on', { db: { ...started, restart: true } });
    expect(model?.networks).toEqual({ default: { name: 'shop_default' } });
    expect(model?.volumes).toEqual({ data: { name: 'shop_data' }, old: { name: 'legacy', external: true } });
    expect(model?.secrets).toEqual({ key: { name: 'shop_key', file: '/project/key.txt' } });
  });

  it('keeps unknown keys for the mapper', () => {
    expect(load(web('imgae: []', 'constructor: 1')).model?.services).toMatchObject({
      web: { imgae: [], constructor: 1 },
    });
  });
});

describe('errors', () => {
  it.each([
    ['user: ${NONE:?ask Ann}', 'user: The variable NONE is required: ask Ann'],
    ['user: ${SET', 'user: Invalid variable reference'],
    ['user: *a', 'user: The anchor "a"'],
    ['image: b', 'image: This key appears twice'],
    ['ports: 80', 'ports: The value must be a list'],
    ['healthcheck: {test: [curl]}', 'healthcheck.test[0]: The value must be one of'],
    ['scale: 1\n    deploy: {replicas: 2}', 'scale: Set exactly one'],
    ['ports: ["1-99999999999"]', 'ports[0]: Invalid port'],
    ['ports: ["1-3:1-2"]', 'ports[0]: Invalid port'],
    ['volumes: [":/a"]', 'volumes[0]: Invalid mount'],
    ['command: a "b', 'command: A quote'],
    ['stop_grace_period: 10', 'stop_grace_period: The value must be a duration'],
    ['env_file: /etc/passwd-copy', 'env_file: The file'],
    ['env_file: [{path: a, requird: false}]', 'env_file[0].requird: Unknown key'],
    ['networks: [toString]', 'networks[0]: "toString" is not defined'],
    ['volumes: ["data:/a"]', 'volumes[0]: "data" is not defined'],
    ['secrets: [key]', 'secrets[0]: "key" is not defined'],
    ['links: [db]', 'links[0]: "db" is not defined'],
    ['depends_on: [db]\n  db: {image: a, profiles: [x]}', 'depends_on[0]: The service "db" is in no active profile'],
    ['depends_on: [web]', 'depends_on[0]: Dependency cycle: web -> web'],
    ['extends: web', 'extends: The service "web" extends itself'],
    ['extends: {file: compose.yaml, service: web}', 'extends: The service "web" extends itself'],
    ['network_mode: host\n    networks: [default]', 'network_mode: Set exactly one'],
  ])('refuses %j with its file, line and key', (line, expected) => {
    expect(load(web(line))).toEqual({ notices: [expect.stringContaining(`compose.yaml:4: services.web.${expected}`)] });
  });

  const fanOut = Object.fromEntries(Array.from({ length: 30 }, (_, n) => [`f${n}`, `include: [f${n + 1}, f${n + 1}]`]));
  it.each<[string, string, string, Files?]>([
    ['an empty file', 'no services', ''],
    ['invalid YAML', 'compose.yaml:2: Invalid YAML', 'a: 1\nb: c: d'],
    ['a YAML bomb', 'too large', `a0: &a0 x\n${times(25, (n) => `a${n + 1}: &a${n + 1} [*a${n}, *a${n}]`)}`],
    ['copies of a long string', 'too large', `a: &a ${'x'.repeat(100_000)}\nb: [${'*a,'.repeat(1_000)}]`],
    ['an alias inside its anchor', 'levels deep', 'a: &a {<<: *a}'],
    ['nested brackets', 'levels deep', '['.repeat(100_000)],
    ['nested lists', 'levels deep', '- '.repeat(100_000)],
    ['nested defaults', 'levels deep', web(`user: ${'${A:-'.repeat(10_000)}${'}'.repeat(10_000)}`)],
    ['variables that double', 'too large', web(), { '.env': `A=x\n${'A=$A$A\n'.repeat(99)}` }],
    ['an include loop', 'includes itself', 'include: [a]', { a: 'include: [compose.yaml]' }],
    ['includes that double', 'too large', 'include: [f0]', { ...fanOut, f30: web() }],
    ['many copies of a service', 'too large', web('ports: [1-1000]') + times(999, (n) => `  s${n}: {extends: web}`)],
    ['invalid escapes', 'too large', `a: "${'\\q'.repeat(100_000)}"`],
    ['all ports', 'too large', web('ports: [1-65535]')],
    ['a prototype key', '__proto__', web('__proto__: {privileged: true}')],
    ['a prototype variable', '__proto__', web('environment: [__proto__=1]')],
  ])('survives %s', (_, expected, main, others) => {
    expect(load(main, others)).toEqual({ notices: [expect.stringContaining(expected)] });
  });
});
