import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, it, vi } from 'vitest';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { type ServedMesh, serveMesh } from '../../framework/served-mesh.ts';
import { shoal } from './io-fake.ts';

let served: ServedMesh;
let directory: string;

beforeAll(async () => {
  served = await serveMesh();
  directory = mkdtempSync(join(tmpdir(), 'shoal-git-'));
  write('token', served.tokens.admin);
});

beforeEach(() => {
  served.mesh.buildSteps = async ({ onLog }) => onLog('compiling\n');
});

afterAll(async () => {
  rmSync(directory, { recursive: true });
  await served[Symbol.asyncDispose]();
});

function write(name: string, text: string): string {
  writeFileSync(join(directory, name), text, { mode: 0o600 });
  return join(directory, name);
}

const run = (line: string, options: Parameters<typeof shoal>[2] = {}) =>
  shoal(served.url, line.split(' '), {
    ...options,
    env: { NO_COLOR: '1', SHOAL_TOKEN_FILE: join(directory, 'token') },
  });

/** Checks the exit code of a command, and returns its output. */
async function exits(exitCode: number, ...args: Parameters<typeof run>) {
  const result = await run(...args);
  expect(result.exitCode, result.stderr).toBe(exitCode);
  return result;
}

const compose = (keys = '') =>
  `services: { web: { build: ., restart: always, mem_limit: 16m, ${keys} } }\nvolumes: { one: {}, two: {} }`;
const platform = () => served.mesh.host(1).platform;
const latestPush = (name: string) => platform().gitStacks.get(name).push;

function repositoryOf(name: string, keys = '', url = `https://git.test/${name}.git`) {
  const repository = served.mesh.git.repository(url);
  const commit = repository.commit({
    'compose.yaml': compose(keys),
    Dockerfile: 'FROM scratch\nCOPY code /\n',
    code: '1',
  });
  return { repository, commit: commit.slice(0, 7), deploy: `stack deploy ${name} --git ${url}` };
}

it('deploys a repository in one step, once its variables are given, and then deploys its head with no flags', async () => {
  const { repository, commit, deploy } = repositoryOf('shop', `environment: ["KEY=\${KEY:?}"]`);
  expect((await exits(1, deploy)).stderr).toMatch(/compose.yaml:1.*to set KEY/s);
  const full = `${deploy} --env-file ${write('env', 'KEY="open sesame"')} --route web=shop.test:80`;
  expect((await exits(0, `${full} --dry-run`)).stderr).toContain('images to build: web');
  await exits(3, 'stack show shop');

  const { stdout, stderr } = await exits(0, `${full} --healthy-deadline 9m`);
  expect(stderr).toContain('--healthy-deadline applies to this deploy only');
  expect(stdout).toMatch(/web +https:\/\/shop.test\/?\n$/);
  expect(stderr).toMatch(/web \| compiling.*polling every 1m.*shoal stack webhook shop --enable/s);
  expect(stdout + stderr).not.toContain('sesame');
  expect((await run('stack ls')).stdout).toMatch(new RegExp(`shop .*${commit}`));

  const head = repository.commit({ README: 'Hello' });
  const lines = (await exits(0, 'stack deploy shop --json')).stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  expect(lines[0]).toMatchObject({ commit: head, plan: { apps: [{ change: 'unchanged' }] } });
  expect(lines.findLast(({ trigger }) => trigger)).toMatchObject({ commit: head, state: 'succeeded' });
  expect(lines.at(-1)).toMatchObject({ name: 'shop' });
  expect(served.specOf('shop', 'web')?.env).toMatchObject({ KEY: 'open sesame' });
  expect((await exits(2, 'stack deploy shop -f compose.yaml')).stderr).toContain('shoal stack disconnect shop');
});

it('shows the warnings of a push that has succeeded', async () => {
  const { repository, deploy } = repositoryOf('warned');
  const withWorker = (keys: string) =>
    compose().replace('{ web:', `{ worker: { build: ., mem_limit: 16m, ${keys} }, web:`);
  repository.commit({ 'compose.yaml': withWorker('') });
  await exits(0, deploy);
  expect((await run('stack show warned')).stdout).not.toContain('warning');

  const lib = { mode: '160000', content: '1'.repeat(40) } as const;
  repository.commit({ 'compose.yaml': withWorker('profiles: [jobs]'), lib, code: '2' });
  expect((await exits(0, 'stack deploy warned')).stderr).toContain('web | Warning: Submodules are not checked out');
  const { stdout } = await run('stack show warned');
  expect(stdout).toMatch(/warning: Submodules are not checked out.*: lib;/);
  expect(stdout).toMatch(/warning: .*left running and not updated: worker;/);
});

it('warns of the values of a deleted env file, until they are set or removed', async () => {
  const { repository, deploy } = repositoryOf('tidy', 'env_file: app.env');
  repository.commit({ 'app.env': 'DEBUG=1\nKEY=k\n' });
  expect((await exits(0, deploy)).stderr).not.toContain('still apply');
  repository.commit({ 'app.env': null });
  expect((await exits(0, 'stack deploy tidy')).stderr).toMatch(/warning: .*still apply: DEBUG, KEY;/);
  await exits(0, 'stack env rm tidy DEBUG');
  expect((await exits(0, 'stack deploy tidy -e KEY=k')).stderr).not.toContain('still apply');
  expect(served.specOf('tidy', 'web')?.env).toEqual({ KEY: 'k' });
});

it('fails with the log and the reason of a build, but not because a log is lost', async () => {
  const { deploy } = repositoryOf('broken');
  const { buildSteps } = served.mesh;
  served.mesh.buildSteps = async ({ onLog }) => {
    onLog('syntax error\u001b]0;title\u0007\n');
    throw new ShoalError('invalid-request', msg('build-source.no-context', { path: 'src' }));
  };
  const { stderr } = await exits(1, deploy);
  expect(stderr).toMatch(/web \| syntax error.*was not deployed: Build .* failed/s);
  expect(stderr).not.toContain('\u001b');
  const [, advice = ''] = /shoal (build logs .*)/.exec((await run('stack show broken')).stdout) ?? [];
  expect((await run(advice)).stdout).toContain('syntax error');

  served.mesh.buildSteps = buildSteps;
  using _log = vi.spyOn(platform().builds, 'log').mockRejectedValue(new Error('gone'));
  expect((await exits(0, 'stack deploy broken')).stderr).toContain('lost the build log of web');
});

it.each([
  ['volume', 'volumes: ["one:/data"]', 'volumes: ["two:/data"]', '/data'],
  [
    'policy',
    'x-shoal: { routes: [{ route: "80", policies: [{ allow: [10.0.0.0/8] }] }] }',
    'x-shoal: { routes: [80] }',
    'allow',
  ],
])('asks before it deploys a commit that a push could not: %s', async (name, before, after, reason) => {
  const { repository, deploy } = repositoryOf(name, before);
  await exits(0, `${deploy} --poll none`);
  const commit = repository.commit({ 'compose.yaml': compose(after) });
  expect((await exits(2, `stack deploy ${name} --prune`)).stderr).toContain('needs your confirmation');
  await served.announce(name, commit);
  await expect.poll(() => latestPush(name)?.state).toBe('waiting');
  expect((await run(`stack show ${name}`)).stdout).toMatch(
    new RegExp(`deploy.waiting.*${reason}.*shoal stack deploy`, 's'),
  );
  await exits(2, `stack deploy ${name}`);
  expect(latestPush(name)?.state).toBe('waiting');
  await exits(0, `stack deploy ${name}`, { isTty: true, input: `${name}\n` });
  expect(latestPush(name)).toMatchObject({ state: 'succeeded', confirmedBy: expect.any(String) });
});

it('prints a deploy key, and uses that key when the command is repeated', async () => {
  const { repository, deploy } = repositoryOf('private', '', 'git@git.test:team/private.git');
  repository.accepts = (login) => login !== undefined;
  const { stdout: key } = await exits(6, `${deploy} --auth deploy-key`);
  expect(key).toMatch(/^ssh-ed25519 .*\n$/);
  expect((await exits(0, `${deploy} --auth deploy-key --detach`)).stdout).toBe(`${latestPush('private')?.id}\n`);
  expect((await run('stack show private')).stdout).toContain(key);
  expect((await run('stack webhook private --enable')).stdout).toMatch(/\/v1\/webhooks\/private\nsecret/);
  expect((await run('stack webhook private')).stdout).not.toContain('secret');
  await exits(2, 'stack disconnect private');
  await exits(0, 'stack disconnect private --yes');
  expect((await exits(2, 'stack deploy private --branch next')).stderr).toContain('--branch needs --git');
});

it('leaves a push running after Ctrl-C, and does not report a superseded one as deployed', async () => {
  const { repository, deploy } = repositoryOf('slow');
  served.mesh.buildSteps = () => new Promise(() => {});
  await exits(130, `${deploy} --json`, { onOutput: (text, io) => text.includes('"building"') && io.interrupt() });
  const first = latestPush('slow');
  expect(first?.state).toBe('building');
  const started = Promise.withResolvers<void>();
  const second = exits(4, 'stack deploy slow --json', {
    onOutput: (text) => text.includes('"trigger"') && started.resolve(),
  });
  await started.promise;
  await served.announce('slow', repository.commit({ code: '2' }));
  expect((await second).stderr).toContain('A later push');
});

it('deploys a push that lacked a variable when it is set, and rebuilds when a build argument changes', async () => {
  const { repository, deploy } = repositoryOf('args');
  await exits(0, deploy);
  const commit = repository.commit({
    'compose.yaml': compose().replace('build: .', `build: { context: ., args: ["MODE=\${MODE:?}"] }`),
    Dockerfile: 'FROM scratch\nARG MODE\n',
  });
  await served.announce('args', commit);
  await vi.waitFor(() => expect(latestPush('args')?.state).toBe('failed'), 30_000);
  await exits(0, `stack env set args --env-file ${write('env', 'MODE=a')}`);
  expect((await exits(0, 'stack env set args MODE=b')).stderr).toContain('images to build: web');
  expect(latestPush('args')).toMatchObject({ commit, cause: 'settings', state: 'succeeded' });
});

it("lets a team's developer create a stack from a private repository, and names the flag that is missing or wrong", async () => {
  const { repository, deploy } = repositoryOf('blog', 'environment: [KEY]');
  repository.accepts = (login) => login !== undefined;
  const token = join(directory, 'developer');
  await exits(0, 'team set blue');
  await exits(0, `token create ci --type robot --team blue --role developer --out ${token}`);
  const as = `--token-file ${token}`;
  await exits(0, `${repositoryOf('public').deploy} ${as}`);
  expect((await exits(2, `${deploy} ${as}`)).stderr).toContain('--auth token');
  expect((await exits(2, `${deploy}ü ${as}`)).stderr).toContain('error: --git');
  await exits(0, `secret set blog/git-token ${as}`, { input: 'password' });
  await exits(0, `${deploy} --auth token --auth-secret git-token --env-file - ${as}`, { input: 'KEY=piped' });
  expect(served.specOf('blog', 'web')?.env).toEqual({ KEY: 'piped' });
});

it('prints the generated files in a dry run, and builds with an edited Dockerfile', async () => {
  const [url, edited] = ['https://git.test/site.git', 'FROM scratch\nCOPY index.html /\n'];
  served.mesh.git.repository(url).commit({ 'index.html': 'Hello' });
  const deploy = `stack deploy site --git ${url}`;
  expect((await exits(0, `${deploy} --dry-run`)).stderr).toMatch(
    /generated compose.yaml.*Dockerfile of web.*FROM nginx/s,
  );
  await exits(0, `${deploy} --dockerfile-inline web=${write('Dockerfile', edited)} --detach`);
  await expect.poll(() => platform().builds.list('site')).toMatchObject([{ recipe: { dockerfileInline: edited } }]);
});

it('has the same flags and the same webhook command for a stack and a build definition', async () => {
  const { repository, deploy } = repositoryOf('tagged');
  repository.tag('v1', repository.commit({ code: '2' }));
  const flags = '--git-tag v* --poll none --rebuild-on-base-change --build-memory 256m --build-cpu 0.5 --allow-workers';
  await exits(0, `${deploy} ${flags}`);
  await exits(0, `${deploy.replace('stack deploy tagged', 'build set tagged/tool')} ${flags}`);
  expect(platform().builds.definitions('tagged')[0]?.item.spec.git).toEqual(
    platform().gitStacks.get('tagged').settings,
  );
  expect((await exits(2, 'stack deploy tagged --branch release/*')).stderr).toContain('one line of commits');
  expect((await exits(2, 'stack deploy tagged --poll 1s')).stderr).toContain('--poll');
  expect((await run('stack webhook tagged/tool --enable')).stdout).toMatch(/\/v1\/webhooks\/tagged_tool\nsecret/);
  expect((await run('stack webhook tagged')).stdout).toContain('disabled');
});

it('keeps a rollback when settings change, lists the deploys, and asks before it returns to the head', async () => {
  const { repository, commit, deploy } = repositoryOf('undo');
  expect((await exits(0, deploy)).stderr).toContain('deploy 1 is watched for 60 s');
  const bad = repository.commit({ code: 'bad' }).slice(0, 7);
  await exits(0, deploy);
  await exits(0, 'stack rollback undo');
  expect((await exits(0, 'stack deploy undo --poll none')).stderr).toContain(`while the head is ${bad}`);
  expect((await exits(0, 'stack show undo')).stdout).toMatch(
    new RegExp(`deploy 3 holds.*--head.*web +healthy +replicated +1/1 +${commit}`, 's'),
  );
  expect((await exits(0, 'stack history undo')).stdout).toMatch(
    /4 +succeeded.*settings.*3 +succeeded.*rollback to 1.*web {2}.*2 +succeeded +undone by 3 +user.*web {2}/s,
  );
  expect((await exits(0, 'app version ls undo/web')).stdout).toMatch(/STACK DEPLOY.* 2 +2 /s);
  expect((await exits(2, 'stack deploy undo')).stderr).toContain(`Commit ${bad} was rolled back`);
  await exits(0, 'stack deploy undo --head --yes');
  expect(latestPush('undo')?.commit).toContain(bad);
});
