// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Compose and npm replace these
import { describe, expect, it } from 'vitest';
import type { BuildRequest } from '../../../../agent/stacks/builds/builder/image-builder.ts';
import { buildRecords } from '../../../../agent/stacks/builds/records.ts';
import type { GitStackRequest } from '../../../../protocol/schemas/stacks/git-stack-requests.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { startStackCli } from '../../../framework/stack-cli.ts';
import { composeOf, withPreviews } from '../../data/previews/preview-scenario.ts';
import { asAdmin } from '../../images/registry/image-scenario.ts';
import { composeWith, onShop, pullBuiltImages, url } from '../deploys/git-scenario.ts';

type Shop = Parameters<Parameters<typeof onShop>[0]>[0];

const TOKEN = 'token-4711';
const MOUNTS = 'FROM scratch\nCOPY . /app\nRUN --mount=type=secret,id=npm_token true\n';
const NPMRC = '//npm.test/:_authToken=${NPM_TOKEN}\n';

/** Returns the builds that run from now on. */
function watchBuilds(mesh: MemoryMesh) {
  const seen: { recipe: BuildRequest['recipe']; secrets: Record<string, string> }[] = [];
  mesh.buildSteps = async ({ recipe, secrets }) =>
    void seen.push({ recipe, secrets: Object.fromEntries([...secrets].map(([id, value]) => [id, String(value)])) });
  return seen;
}

const setSecret = ({ platform, run }: Shop, secret: string, value: string) =>
  run({
    kind: 'secret.set',
    stack: 'shop',
    secret,
    encrypted: platform.secrets.encrypt('shop', secret, Buffer.from(value)),
  });

async function noticesOf({ mesh, platform }: Shop, request: GitStackRequest) {
  const planned = await mesh.settle(platform.gitStacks.plan('shop', request, asAdmin));
  expect(JSON.stringify(planned)).not.toContain(TOKEN);
  return planned.plan.notices.map(({ level, detail }) => `${level}: ${detail}`).join('\n');
}

const webWith = (build: object, secrets: object = {}) =>
  composeWith({ web: { build: { context: 'web', ...build } }, worker: null, api: null }, { secrets });

describe('a git stack', () => {
  it('gives a build secrets from a variable, a file and the stack, and a new value rebuilds nothing', () =>
    onShop(async (shop) => {
      const builds = watchBuilds(shop.mesh);
      const secrets = {
        npm_token: { environment: 'NPM_TOKEN' },
        key: { file: 'key.txt' },
        ca: { external: true, name: 'corp' },
      };
      const uses = ['npm_token', { source: 'key', target: 'licence' }, 'ca'];
      shop.repository.commit({
        ...webWith({ secrets: uses }, secrets),
        'key.txt': 'in-file',
        'web/Dockerfile': MOUNTS,
      });
      expect(await noticesOf(shop, { url })).toMatch(
        /error: .*needs NPM_TOKEN.*\nerror: .*shoal secret set shop\/corp/,
      );
      await setSecret(shop, 'corp', 'in-stack');
      expect(await shop.connect({ url, set: { NPM_TOKEN: TOKEN } })).toMatchObject({ state: 'succeeded' });
      expect(builds.map((each) => each.secrets)).toEqual([{ npm_token: TOKEN, licence: 'in-file', ca: 'in-stack' }]);
      const stored = shop.mesh.host(1).services.catalog.list(buildRecords.prefix());
      const source = await shop.mesh.settle(shop.platform.stacks.source('shop', 'values'));
      expect(JSON.stringify([stored, source, shop.git(), shop.spec('web')])).not.toMatch(
        new RegExp(`${TOKEN}|${btoa(TOKEN)}`),
      );
      expect(shop.builds()[0]).not.toHaveProperty('secretSources');

      await setSecret(shop, 'corp', 'rotated');
      expect(await shop.connect({ set: { NPM_TOKEN: 'other' } })).toMatchObject({ state: 'succeeded', builds: [] });
      await shop.push({ 'web/code': 'two' });
      expect(builds[1]?.secrets).toMatchObject({ npm_token: 'other', ca: 'rotated' });
      expect((await shop.push(webWith({ args: { A: '${NPM_TOKEN}' } }))).detail).toContain('belongs to a secret');
    }));

  it("keeps the repository's login from a build", () =>
    onShop(async (shop) => {
      await setSecret(shop, 'npm_token', TOKEN);
      const request = { url, auth: { type: 'token', secret: 'npm_token' } } as const;
      shop.repository.commit(webWith({ secrets: ['a'] }, { a: { external: true, name: 'npm_token' } }));
      expect(await noticesOf(shop, request)).toContain('error: Secret "npm_token" is the login');
      shop.repository.commit(webWith({ secrets: ['npm_token'] }, { npm_token: { file: 'missing' } }));
      expect(await noticesOf(shop, request)).toContain('error: Secret "npm_token" is the login');
      shop.repository.commit({ 'compose.yaml': null, Dockerfile: MOUNTS });
      expect(await noticesOf(shop, request)).toContain('warning: The build uses npm_token');
    }));

  it('says what a Dockerfile asks for and its Compose file does not pass', () =>
    onShop(async (shop) => {
      shop.repository.commit({ 'api/Dockerfile': `${MOUNTS}ARG MODE` });
      const notices = await noticesOf(shop, { url, set: { MODE: 'live' } });
      expect(notices).toContain('warning: The build uses npm_token, and gets no such secret');
      expect(notices.match(/note: A Dockerfile declares ARG MODE/g)).toHaveLength(1);
    }));
});

describe('a repository without a Compose file', () => {
  it('passes declared arguments that are not secret, and a change rebuilds', () =>
    onShop(async (shop) => {
      const builds = watchBuilds(shop.mesh);
      shop.repository.commit({
        'compose.yaml': null,
        Dockerfile: 'FROM scratch\nARG SITE_URL API_KEY COPIED PORT UNSET\nEXPOSE 80',
      });
      const set = { SITE_URL: 'https://shop.test', API_KEY: TOKEN, COPIED: `a ${TOKEN}`, OTHER: '1' };
      const notices = await noticesOf(shop, { url, set });
      expect(notices).toContain('note: The build gets SITE_URL as');
      expect(notices).toMatch(/warning: The build does not get API_KEY,? (and )?COPIED/);
      await shop.connect({ url, set });
      await shop.connect({ set: { OTHER: '2' } });
      await shop.connect({ set: { SITE_URL: 'https://new.test' } });
      expect(builds.map(({ recipe }) => recipe.args)).toEqual(
        ['https://shop.test', 'https://new.test'].map((SITE_URL) => ({
          SITE_URL,
          SHOAL_GIT_COMMIT: expect.any(String),
        })),
      );
    }));

  it("says when a process of the Procfile replaces the image's entrypoint", () =>
    onShop(async (shop) => {
      const Dockerfile = 'FROM scratch\nEXPOSE 80\n';
      shop.repository.commit({ 'compose.yaml': null, Dockerfile, Procfile: 'worker: work' });
      const notices = await noticesOf(shop, { url });
      expect(notices).toContain("warning: The Procfile's command for worker replaces any ENTRYPOINT");
      expect(notices).not.toContain('command for web');
      shop.repository.commit({ Dockerfile: `${Dockerfile}ENTRYPOINT ["tini", "--"]` });
      expect(await noticesOf(shop, { url })).not.toContain('ENTRYPOINT');
    }));

  const RAILS = { 'compose.yaml': null, Gemfile: 'gem "rails"', 'config/application.rb': '' };

  it('gives Rails a secret that pushes keep', () =>
    onShop(async (shop) => {
      shop.repository.commit({
        ...RAILS,
        Dockerfile: 'FROM scratch\nCOPY . /app\nEXPOSE 80',
        Procfile: 'worker: work',
      });
      const secretOf = (app: string) => shop.spec(app)?.env?.SECRET_KEY_BASE;
      expect(await noticesOf(shop, { url })).toContain('note: Rails needs SECRET_KEY_BASE');
      expect(await shop.connect()).toMatchObject({ state: 'succeeded' });
      const first = secretOf('web');
      expect(first).toMatch(/^[0-9a-f]{128}$/);
      expect(await shop.push({ code: 'two' })).toMatchObject({ state: 'succeeded' });
      expect([secretOf('web'), secretOf('worker')]).toEqual([first, first]);
      expect(await noticesOf(shop, { url })).not.toContain('Rails needs');
    }));

  it("never overrides a Rails app's own secret", () =>
    onShop(async (shop) => {
      shop.repository.commit({ ...RAILS, Dockerfile: 'FROM scratch\nEXPOSE 80' });
      for (const name of ['SECRET_KEY_BASE', 'RAILS_MASTER_KEY'])
        expect(await noticesOf(shop, { url, set: { [name]: TOKEN } })).not.toContain('Rails needs');
      shop.repository.commit({ '.env': 'SECRET_KEY_BASE=committed' });
      expect(await noticesOf(shop, { url })).not.toContain('Rails needs');
      shop.repository.commit({ '.env': null, 'config/master.key': 'committed' });
      expect(await noticesOf(shop, { url })).not.toContain('Rails needs');
    }));

  it.each(['variable', 'secret'])('installs private packages with a %s', (kind) =>
    onShop(async (shop) => {
      const builds = watchBuilds(shop.mesh);
      shop.repository.commit({ 'compose.yaml': null, 'package.json': '{}', 'server.js': '', '.npmrc': NPMRC });
      expect(await noticesOf(shop, { url })).toContain('shoal secret set shop/NPM_TOKEN');
      if (kind === 'secret') await setSecret(shop, 'npm_token', TOKEN);
      const push = await shop.connect({ url, set: kind === 'variable' ? { NPM_TOKEN: TOKEN } : {} });
      expect(push, push.detail).toMatchObject({ state: 'succeeded' });
      const dockerfileInline = expect.stringContaining('export NPM_TOKEN="$(cat /run/secrets/NPM_TOKEN)"; npm install');
      expect(builds).toMatchObject([{ secrets: { NPM_TOKEN: TOKEN }, recipe: { dockerfileInline } }]);
      expect(shop.spec('web')?.env?.NPM_TOKEN).toBe(kind === 'variable' ? TOKEN : undefined);
    }),
  );
});

it("a preview uses its parent's image, or is built without secrets", () =>
  withPreviews({}, async ({ mesh, repository, push, shows, setSecret: set, configure }) => {
    const builds = watchBuilds(mesh);
    await set('npm_token');
    await configure({ variables: { npm_token: 'of-previews' } });
    const files = {
      'compose.yaml': `${composeOf('', '{ context: web, secrets: [npm_token] }')}secrets: { npm_token: { external: true } }`,
      'web/Dockerfile': MOUNTS,
      'web/page': 'one',
    };
    await shows(repository.commit(files), 'succeeded');
    await shows(push(1, files), 'succeeded');
    await shows(push(1, { ...files, 'web/page': 'two' }), 'succeeded');
    expect(builds.map(({ secrets }) => secrets)).toEqual([{ npm_token: 'production' }, {}]);

    mesh.buildSteps = () => Promise.reject(new Error('401'));
    await shows(push(1, { ...files, 'web/page': 'three' }), 'failed');
    expect(mesh.host(1).platform.gitStacks.get('shop-pr-1').push?.detail).toContain('gets no secrets');
  }));

describe('a local directory', async () => {
  const { mesh, registry, cli, fails } = await startStackCli();
  pullBuiltImages(mesh, registry);
  const secrets = { npm_token: { environment: 'NPM_TOKEN' }, npmrc: { file: 'web/.npmrc' } };
  const project = (code: string) => ({
    ...(webWith({ secrets: ['npm_token', 'npmrc'] }, secrets) as Record<string, string>),
    'web/Dockerfile': MOUNTS,
    'web/code': code,
  });

  it('sends its secrets beside the context, and another machine builds with the stored ones', async () => {
    const builds = watchBuilds(mesh);
    const files = { ...project('one'), 'web/.npmrc': 'in-file' };
    expect(await fails('stack deploy local', { files })).toContain('needs NPM_TOKEN');
    expect(await cli('stack deploy local', { files, env: { NPM_TOKEN: TOKEN } })).toContain('left out of the context');
    await cli('stack deploy local', { files: project('two') });
    expect(builds.map((each) => each.secrets)).toEqual(Array(2).fill({ npm_token: TOKEN, npmrc: 'in-file' }));
    expect(await cli('build run local 2 --json')).not.toMatch(/secretSources|enc1/);
    expect(builds[2]?.secrets).toEqual(builds[0]?.secrets);
    expect(await fails('stack deploy local --local-build', { files: project('two') })).toContain('stored on the mesh');
    await cli('stack promote local copy --unset NPM_TOKEN --yes');
  });
});
