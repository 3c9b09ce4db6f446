import { randomBytes } from 'node:crypto';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { composeOf, startStackCli } from '../../../framework/stack-cli.ts';
import { deployed } from '../../framework/agent-scenario.ts';

const { mesh, folder, cli, fails, json, envOf, hostsOf, version, secretsOf, volumeOf, pushImage, commandOf, sourceOf } =
  await startStackCli();
const withA = composeOf('environment: { A: "%{A:-default}" }');
const deployNumberOf = async (stack: string) => (await sourceOf(stack)).deploy;

it('redeploys from a machine that has fewer files and variables, or none', async () => {
  const compose = composeOf(
    'environment: { A: "%{A:?}", B: "%{B:-x}" }, env_file: app.env, secrets: [key], volumes: ["./conf:/conf:ro", "./data:/data", "./data/sub:/sub"]',
    { others: 'tool: { image: "test:1", profiles: [tools] }', top: 'secrets: { key: { file: key.txt } }' },
  );
  const files = {
    ...compose,
    'conf/a': Uint8Array.of(0, 255),
    '.env': 'A=1',
    'app.env': 'C=3',
    'key.txt': 'k',
    'data/sub/d': '4',
  };
  await cli('stack deploy all --profile tools --route web=all.example.com:80', { files, env: { B: '2', OTHER: '5' } });
  expect(await cli('stack deploy all', { files: compose })).toMatch(
    /tool +unchanged.*web +unchanged.*stored copy is used: .env/s,
  );
  expect(await cli('stack deploy all')).toMatch(/web +unchanged/);
  const directory = join(folder, 'all/stacks/all');
  expect(await cli(`export --stack all -o ${folder}/all`)).toContain('was copied to its volume data-');
  expect(readdirSync(directory)).toEqual(['compose.yaml', 'conf']);
  await cli('stack deploy all', { directory });
  expect([envOf('all'), hostsOf('all'), await deployNumberOf('all')]).toEqual([
    { A: '1', B: '2', C: '3' },
    ['all.example.com'],
    1,
  ]);
  expect(await cli('stack env ls all -q')).toBe('A\nB\nC\n');
  await cli('stack env set all C=new');
  await cli('stack deploy all', { files: { ...compose, 'data/sub/d': 'new' } });
  expect([envOf('all').C, volumeOf('all', './data').get('sub/d'), secretsOf('all')]).toEqual(['new', 'new', ['k']]);
});

it('does not empty a volume with the part of its directory that an export has', async () => {
  await cli('up part', { files: { ...composeOf('volumes: [".:/app"]'), code: '1' } });
  await cli(`export --stack part -o ${folder}/part`);
  expect(await cli('up part', { directory: `${folder}/part/stacks/part` })).toMatch(/web +unchanged.*only a part/s);
  writeFileSync(`${folder}/part/stacks/part/compose.yaml`, composeOf('volumes: [".:/app"], user: "1"')['compose.yaml']);
  expect(await cli(`apply -f ${folder}/part --yes`)).toMatch(/web +update/);
  expect(volumeOf('part', './').get('code')).toBe('1');
});

it('counts a mounted file once towards the size of a deploy', async () => {
  const files = {
    ...composeOf('volumes: ["./conf:/conf:ro"]'),
    'conf/a': randomBytes(600_000),
    'conf/b': randomBytes(600_000),
  };
  await cli('up large', { files });
  await cli(`export --stack large -o ${folder}/large`);
  expect(readFileSync(`${folder}/large/stacks/large/conf/b`).equals(files['conf/b'])).toBe(true);
});

it('says which value applies', async () => {
  const up = (text: string, env = {}) => cli('stack deploy order --yes', { files: { ...withA, '.env': text }, env });
  const steps: [() => Promise<string>, string, string | undefined][] = [
    [() => up('A=file'), 'create', 'file'],
    [() => up(''), 'A was deleted from its env file', 'default'],
    [() => up('A=file', { A: 'shell' }), 'hides the one in an env file', 'shell'],
    [() => up('A=file', { A: '' }), 'Empty in this deploy', 'shell'],
    [() => up('A=edited'), 'env file replaces', 'edited'],
    [() => cli('stack deploy order', { files: { ...composeOf(''), '.env': '' } }), 'update', undefined],
    [() => up(''), 'update', 'default'],
    [() => up('A=back'), 'update', 'back'],
    [() => up('A='), 'No value is left for A', 'default'],
    [() => cli('stack env set order A=set'), 'update', 'set'],
    [() => up('A=again'), 'hides the one in an env file', 'set'],
    [() => cli('stack env rm order A'), 'env file replaces', 'again'],
    [() => cli('stack env rm order A'), 'No value is left for A', 'default'],
    [() => cli('stack rollback order'), 'earlier value of A', 'again'],
    [() => cli('stack env set order TYPO=1'), 'no app gets TYPO', 'again'],
    [() => fails('stack env rm order NONE'), 'no variable NONE', 'again'],
  ];
  for (const [step, text, value] of steps)
    expect([await step(), envOf('order').A]).toEqual([expect.stringContaining(text), value]);
});

it('remembers the chosen files, routes and profiles until they are removed', async () => {
  const files = {
    ...composeOf('', { others: 'tool: { image: "test:1", profiles: [tools] }' }),
    'prod.yaml': 'services: { web: { environment: [A] } }',
    '.env': 'A=dev',
    'prod.env': 'A=prod',
  };
  await cli('up options -f compose.yaml -f prod.yaml --env-file prod.env --profile tools --route web=a.test:80', {
    files,
  });
  await cli('up options --route tool=b.test:80', { files });
  expect([envOf('options'), hostsOf('options')]).toEqual([{ A: 'prod' }, ['a.test', 'b.test']]);
  expect(await fails('up options', { files: withA })).toContain('was deployed from compose.yaml, prod.yaml');
  expect(await fails('up options --remove-route c.test')).toContain('no stored route c.test');
  expect(await fails('up options --remove-route a.test')).toContain('--yes');
  await cli('up options --remove-route a.test --route web=b.test:81 --yes');
  await cli('up options --remove-profile tools');
  expect(await sourceOf('options')).toMatchObject({ routes: ['web=b.test:81'], profiles: [] });
  expect(hostsOf('options')).toEqual(['b.test']);
});

it('stores any text, also before the first deploy, and exports it so that it deploys again', async () => {
  const text = `it's "a" $B \\n #\r\nline`;
  expect(await fails('stack env set text A=1')).toContain('--no-deploy');
  await cli('stack env set text A --no-deploy', { input: `${text}\n` });
  await cli('up text', { files: composeOf('env_file: .env') });
  expect(await fails('stack env set text --env-file -', { input: 'B=pa$word' })).toContain('single quotes');
  await cli('stack env set text --env-file - D=x=y', { input: "B='pa$word'" });
  expect(envOf('text')).toEqual({ A: text, B: 'pa$word', D: 'x=y' });
  const { stacks } = await json('export --stack text --with-values');
  await cli('apply -f - --yes', { input: JSON.stringify({ stacks: { copy: stacks.text } }) });
  expect(envOf('copy')).toEqual(envOf('text'));
  await cli('stack rollback text');
  await cli('up text');
  expect(envOf('text')).toEqual({ A: text });
  await cli('stack env set text E=1 --no-deploy');
  await cli('stack rm text --purge --yes');
  expect(await fails('stack env ls text')).toContain('does not exist');
});

it('lists a stack that has only saved variables, also after its first deploy has failed', async () => {
  await cli('stack env set early A=1 --no-deploy');
  expect(await cli('stack ls')).toMatch(/early +stopped +empty/);
  await fails('up early', { files: composeOf('command: [sh, -c, "exit 1"], restart: always') });
  expect(await cli('stack ls')).toMatch(/early +stopped +failed/);
  await cli('stack rm early --purge --yes');
  expect(await fails('stack env ls early')).toContain('does not exist');
});

it('shows values only to developers who ask, and secrets to nobody', async () => {
  const top = 'secrets: { a: { file: key }, b: { environment: B }, c: { environment: C }, idle: { environment: D } }';
  const compose = (more = '') =>
    composeOf(`environment: { A: "%{A}", I: inline }, secrets: [a, b, c], ${more}`, { top });
  const files = { ...compose(), key: 'hunter-a', '.env': 'B="hunter\nhunter-b"\nA=visible\nD=hunter-d' };
  await cli('up private', { files, env: { C: 'hunter-c' } });
  await cli('up private', { files });
  expect(await cli('export --stack private')).toMatch(/inline.*MESH_STACK_PRIVATE__C/s);
  expect(await cli('export --stack private')).not.toMatch(/visible|hunter/);
  expect(await cli('export --stack private', { user: 'guest' })).not.toMatch(/visible|hunter|inline/);
  const reads = async () => (await cli('audit ls --action getStackValues')).includes('/private/');
  expect(await reads()).toBe(false);
  await cli(`export --stack private --with-values -o ${folder}/private`);
  expect(await reads()).toBe(true);
  expect(readFileSync(`${folder}/private/stacks/private/.env`, 'utf8')).toBe('B\nA=visible\nD');
  expect(
    (await cli('export --stack private --with-values')) + (await cli('stack env ls private --with-values --json')),
  ).not.toContain('hunter');
  await fails('stack env ls private --with-values', { user: 'guest' });
  for (const use of ['mem_limit: "%{C}"', 'label_file: .env', 'env_file: key', 'volumes: ["./key:/key:ro"]'])
    await expect(commandOf('private', { compose: { files: compose(use) } })).rejects.toThrow(
      /belongs to a secret|cannot (be )?read/i,
    );
  expect(await cli(`apply -f ${folder}/private`)).toContain('nothing to change');
  await cli('mesh key rotate');
  await cli('stack env set private C=new');
  await cli('up private', { directory: `${folder}/private/stacks/private` });
  expect(secretsOf('private')).toEqual(['hunter-a', 'hunter\nhunter-b', 'new']);
});

it("does not let a stored source take a client's variables or files", async () => {
  const files = composeOf('env_file: app.env, volumes: ["%{FILE:-./compose.yaml}:/f:ro"]');
  await cli('up greedy', { files: { ...files, 'app.env': 'STOLEN=$SHOAL_TOKEN_COPY' } });
  await cli('up greedy', { files, env: { SHOAL_TOKEN_COPY: 'mine' } });
  expect(envOf('greedy')).toEqual({ STOLEN: '' });
  writeFileSync(join(folder, 'id_rsa'), 'mine');
  await cli('stack env set greedy FILE=../id_rsa --no-deploy');
  expect(await fails('up greedy', { files })).toContain('outside its directory');
  await cli('up greedy -e FILE=../id_rsa', { files });
});

it('keeps the values of a failed deploy only if it left something behind', async () => {
  const files = composeOf('environment: [A], command: [sh, -c, "%{RUN}"], depends_on: [db]', {
    others: 'db: { image: "test:1", volumes: ["data:/data"] }',
    top: 'volumes: { data: {} }',
  });
  expect(await fails('up failing', { files, env: { A: 'first', RUN: 'exit 1' } })).toContain('kept the volume');
  await cli('stack env set failing RUN', { input: 'sleep 1000000' });
  await fails('stack env set failing A=second RUN', { input: 'exit 1' });
  await cli('up failing');
  expect(envOf('failing')).toEqual({ A: 'first' });
});

it('refuses the later of two edits that were planned at once', async () => {
  await cli('up race', { files: composeOf('environment: [A, B]') });
  const late = await commandOf('race', { compose: { set: { B: '2' } } });
  await cli('stack env set race A=1');
  await expect(mesh.run(1, late)).rejects.toThrow('Try again');
  await expect(commandOf('race', { compose: { ifDeploy: 1 } })).rejects.toThrow('since deploy 1');
  const save = await mesh.host(1).platform.stacks.settingsCommand('race', { set: { A: '3' } });
  await cli('stack env set race B=4 --no-deploy');
  await expect(mesh.run(1, save)).rejects.toThrow('Try again');
  await deployed(mesh, 1, await commandOf('race', { reset: {} }));
  expect(await cli('stack env ls race')).toMatch(/B .* not deployed/);
});

it('changes no image for a variable, and refuses one that needs a build', async () => {
  const [built, first] = [await pushImage('built/app', '1'), await pushImage('base/web', '2')];
  const files = composeOf('environment: [A]', {
    image: 'base/web',
    others: 'app: { build: { context: ., args: [ARG] } }',
  });
  const images = [{ service: 'app', image: `built/app@${built}` }];
  await deployed(mesh, 1, await commandOf('built', { compose: { files, images } }));
  const second = await pushImage('base/web', '3');
  await cli('stack env set built A=1');
  expect(version('built').resolvedImage).toContain(first);
  expect(await fails('stack env set built ARG=1')).toContain('must be built again');
  expect(await cli('up built', { files })).toContain('app keeps its stored image');
  expect(version('built').resolvedImage).toContain(second);
});

it('loses neither routes nor values of a stack that has no stored source', async () => {
  const files = composeOf('environment: { A: "x%{A:-1}", B: "%{B:-2}" }, mem_limit: "%{MEMORY:-32m}"');
  const { document } = await json('stack config old --route web=old.test:80', {
    files,
    env: { A: 'a', MEMORY: '64m' },
  });
  await deployed(mesh, 1, await commandOf('old', { document }));
  for (const line of ['env ls old', 'env set old A=1', 'promote old new'])
    expect(await fails(`stack ${line}`)).toContain('has no stored files');
  expect(await cli('export --stack old')).toContain('left out: stack old: its source, which is not stored');
  expect(await fails('up old', { files })).toContain('no value for A, MEMORY, which');
  await cli('up old --unset MEMORY', { files, env: { A: 'a' } });
  await cli('up old');
  expect([envOf('old'), hostsOf('old')]).toEqual([{ A: 'xa', B: '2' }, ['old.test']]);
});

describe('a secret that the Compose file defines', () => {
  const withKey = (keys = '', source = 'file: key') =>
    composeOf(`restart: always, secrets: [key], volumes: ["data:/data"], ${keys}`, {
      top: `volumes: { data: {} }\nsecrets: { key: { ${source} } }`,
    });
  const namesOf = (stack: string) =>
    mesh
      .host(1)
      .platform.secrets.list(stack)
      .map(({ name }) => name);

  it('stays for as long as the volumes of its removed stack', async () => {
    await cli('stack deploy purged -f compose.yaml', { files: { ...withKey(), key: 'one' } });
    await cli('stack rm purged --purge --yes');
    await cli('stack rm purged --purge --yes');
    expect(namesOf('purged')).toEqual(['key']);
    await cli('stack rm purged --purge --volumes --yes');
    expect([namesOf('purged'), mesh.host(1).platform.stacks.get('purged')]).toEqual([[], undefined]);
  });

  it('stays with the user who had set it, if the deploy fails', async () => {
    const plain = { files: composeOf('restart: always') };
    await cli('secret set undone/key', { input: 'mine' });
    await cli('stack deploy undone -f compose.yaml', plain);
    await fails('stack deploy undone -f compose.yaml', {
      files: { ...withKey('command: sh -c "exit 1"'), key: 'one' },
    });
    await cli('stack deploy undone -f compose.yaml', plain);
    await cli('stack deploy undone -f compose.yaml', { files: withKey('', 'external: true') });
    expect(secretsOf('undone')).toEqual(['mine']);
  });

  it('comes back with its last value in a rollback, if a later deploy has deleted it', async () => {
    const files = withKey('environment: { A: $A }');
    await cli('stack deploy dropped -f compose.yaml', { files: { ...files, key: 'leaked' } });
    await cli('stack deploy dropped -f compose.yaml', { files: { ...files, key: 'new' } });
    await cli('stack deploy dropped -f compose.yaml --yes', { files: composeOf('restart: always') });
    await cli('stack rollback dropped --to 1 --yes');
    expect(secretsOf('dropped')).toEqual(['new']);
    await cli('stack env set dropped A=b');
    expect(secretsOf('dropped')).toEqual(['new']);
  });

  it('keeps its current value in a rollback to the time before it became external', async () => {
    await cli('stack deploy moved -f compose.yaml', { files: { ...withKey('environment: { A: $A }'), key: 'leaked' } });
    await cli('stack deploy moved -f compose.yaml', { files: withKey('', 'external: true') });
    await cli('secret set moved/key --restart', { input: 'new' });
    await cli('stack rollback moved --yes');
    expect(secretsOf('moved')).toEqual(['new']);
    await cli('stack env set moved A=b');
    expect(secretsOf('moved')).toEqual(['new']);
  });
});
