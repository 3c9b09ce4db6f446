import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import ssh2 from 'ssh2';
import { afterAll, afterEach, describe, expect, it, onTestFinished } from 'vitest';
import { resolveDestination } from '../../../../agent/foundation/access/destination.ts';
import type { CheckoutRequest, Git, GitRemote } from '../../../../agent/stacks/builds/source/git.ts';
import { FakeGit } from '../../../../agent/stacks/builds/source/git-fake.ts';
import { GitProgram } from '../../../../agent/stacks/builds/source/git-program.ts';
import { selectSource } from '../../../../agent/stacks/builds/source/select-source.ts';
import { withProjectFiles } from '../../../../agent/stacks/builds/source/with-project-files.ts';
import type { ProjectFiles } from '../../../../protocol/compose/project.ts';
import type { BuildRecipe } from '../../../../protocol/schemas/stacks/build-definition.ts';
import { Forge, type ForgeFile } from '../../../framework/forge.ts';
import { readTar } from '../../../framework/read-tar.ts';

const forge = await Forge.start();
const directory = mkdtempSync(join(tmpdir(), 'shoal-git-'));
// These names are not in DNS, so git reaches them only through the address that was checked.
const real = new GitProgram({
  directory,
  resolve: async (server) => (server.host.endsWith('.test') ? ['127.0.0.1'] : resolveDestination(server)),
});
const fake = new FakeGit();
const { signal } = new AbortController();
const Dockerfile = 'FROM scratch';
const login = { type: 'token', token: 'the-token' } as const;
const urlOf = (name: string, host = 'forge.test') => `http://${host}:${forge.port}/${name}.git`;
const link = (content: string) => ({ mode: '120000', content }) as const;
const requestFor = (commit: string): CheckoutRequest => ({
  commit,
  ref: 'refs/heads/main',
  maxBytes: 2 ** 20,
});

type Options = Partial<CheckoutRequest & { recipe: BuildRecipe }>;

async function read(git: Git, remote: GitRemote, commit: string, options: Options = {}) {
  await using checkout = await git.checkout(remote, { ...requestFor(commit), ...options }, signal);
  const { entries, recipe } = await selectSource(checkout.tree, options.recipe ?? { type: 'dockerfile' }, 2 ** 20);
  return { ...checkout, recipe, files: await readTar(checkout.archive(entries)) };
}

let repositories = 0;
async function filesOf(files: Record<string, ForgeFile>, options: Options = {}) {
  const name = `repository-${repositories++}`;
  return (
    await read(real, { url: urlOf(name), login }, forge.repository(name).commit({ Dockerfile, ...files }), options)
  ).files;
}

const submodule = (url: string, commit: string): Record<string, ForgeFile> => ({
  '.gitmodules': `[submodule "a.b"]\npath = lib\nurl = ${url}\nupdate = !false`,
  lib: { mode: '160000', content: commit },
});

afterEach(() => {
  forge.intercept = () => false;
  expect(globSync('work/*', { cwd: directory })).toEqual([]);
});

afterAll(async () => {
  await forge[Symbol.asyncDispose]();
  rmSync(directory, { recursive: true });
});

describe.each([
  { name: 'fake', git: fake, repository: fake.repository(urlOf('app')) },
  { name: 'program', git: real, repository: forge.repository('app') },
])('the git port ($name)', ({ git, repository }) => {
  const remote = { url: urlOf('app') };
  const [first, second] = [repository.commit({ Dockerfile }), repository.commit()];
  const web = { 'web/Dockerfile': Dockerfile, 'web/.dockerignore': '*\n!src', 'web/src/页.js': 'js', 'web/.env': 'x' };
  const third = repository.commit(web, { subject: 'Add the site' });
  const side = repository.commit(
    {
      site: link('web'),
      out: link('../x'),
      run: { mode: '100755', content: '' },
      next: 'site/.env',
      'Dockerfile.dockerignore': '*\n!.env',
    },
    { branch: 'side' },
  );
  const pull = { ref: 'refs/pull/7/head', commit: repository.commit({ fork: 'yes' }, { branch: 'fork' }) };
  if ('refs' in repository) repository.refs.set(pull.ref, pull.commit).delete('refs/heads/fork');
  else repository.git(['update-ref', '--stdin'], `create ${pull.ref} ${pull.commit}\ndelete refs/heads/fork\n`);
  const inProject = <T>(commit: string, reader: (files: ProjectFiles) => T) =>
    git.readCommit(remote, requestFor(commit), signal, ({ tree }) => withProjectFiles(tree, '/repo', reader));
  const missing = 'f'.repeat(40);
  repository.tag('v9', second);
  repository.tag('v10', side);

  it('lists the commits of branches and tags in version order', async () => {
    expect(await git.listRefs(remote, signal)).toEqual([
      { ref: 'refs/heads/main', commit: third },
      { ref: 'refs/heads/side', commit: side },
      { ref: 'refs/tags/v9', commit: second },
      { ref: 'refs/tags/v10', commit: side },
    ]);
  });

  it('finds the default branch, a tag and a pull request', async () => {
    expect(await git.findRef(remote, 'HEAD', signal)).toEqual({ ref: 'refs/heads/main', commit: third });
    expect(await git.findRef(remote, 'refs/tags/v9', signal)).toMatchObject({ commit: second });
    expect(await git.findRef(remote, 'refs/heads/*', signal)).toBeUndefined();
    expect(await git.findRef(remote, pull.ref, signal)).toEqual(pull);
    expect(await inProject(pull.commit, (files) => String(files.read('/repo/fork')))).toBe('yes');
  });

  it('gives a synchronous reader the files of a commit, and no others', async () => {
    const seen = await inProject(side, (files) => [
      String(files.read(`/repo/${files.read('/repo/next')}`)),
      files.list('/repo/site/src'),
      files.stat('/repo/run'),
      files.read('/repo/../etc/passwd'),
    ]);
    expect(seen).toEqual(['x', ['页.js'], { kind: 'file', mode: 0o755, sizeBytes: 0 }, undefined]);
    await expect(inProject(side, (files) => files.read('/repo/out'))).rejects.toThrow('symbolic link');
  });

  it('reads a Dockerfile outside the context, with its own ignore file', async () => {
    const { files, recipe } = await read(git, remote, side, {
      recipe: { type: 'dockerfile', context: 'web', repositoryDockerfile: 'Dockerfile' },
    });
    expect(files).toEqual({ '.env': 'x' });
    expect(recipe).toMatchObject({ dockerfileInline: Dockerfile });
  });

  it('describes a commit and packs its context', async () => {
    const checkout = await read(git, remote, third, { recipe: { type: 'dockerfile', context: './web/' } });
    expect(checkout).toMatchObject({ commit: third, subject: 'Add the site', author: 'Test', nearestTag: 'v9' });
    expect(checkout.files).toEqual({ Dockerfile, 'src/页.js': 'js' });
  });

  it('reads a commit after its branch has moved on', async () => {
    const { nearestTag, files } = await read(git, remote, first);
    expect([nearestTag, files]).toEqual([undefined, { Dockerfile }]);
  });

  it('finds the commits that are not ancestors of others', async () => {
    expect(await git.findTips(remote, [third, missing, first], signal)).toEqual([third]);
    expect(await git.findTips(remote, [first, missing], signal)).toEqual([first]);
    expect(await git.findTips(remote, [missing], signal)).toEqual([]);
  });

  it('says what is missing', async () => {
    await expect(read(git, remote, missing)).rejects.toThrow('deleted or force-pushed');
    await expect(git.listRefs({ url: urlOf('none') }, signal)).rejects.toThrow('does not exist');
    await expect(read(git, remote, first, { recipe: { type: 'dockerfile', dockerfile: 'x' } })).rejects.toThrow(
      'no file "x"',
    );
  });
});

describe('the git program', () => {
  const secret = forge.repository('secret');
  const secretCommit = secret.commit({ Dockerfile });
  secret.token = login.token;

  it('logs in with a token, and does not write it to disk', async () => {
    const url = urlOf('secret');
    await expect(real.listRefs({ url, login: { ...login, token: 'revoked' } }, signal)).rejects.toThrow(
      'access was denied',
    );
    await using _ = await real.checkout({ url, login }, requestFor(secretCommit), signal);
    const written = globSync(join(directory, '**/{config,FETCH_HEAD}'))
      .map((path) => readFileSync(path))
      .join();
    expect(written).toContain('secret');
    expect(written).not.toMatch(/the-token|Authorization/);
  });

  it('logs in with a deploy key until it is revoked, and remembers the host key', async () => {
    const newKey = () => ssh2.utils.generateKeyPairSync('ecdsa', { bits: 256 });
    const [hostKey, deployKey] = [newKey(), newKey()];
    let allowed = deployKey.public;
    const server = new ssh2.Server({ hostKeys: [hostKey.private] }, (client) =>
      client
        .on('error', () => {})
        .on('authentication', (attempt) =>
          attempt.method === 'publickey' && allowed.includes(attempt.key.data.toString('base64'))
            ? attempt.accept()
            : attempt.reject(),
        )
        .on('session', (accept) =>
          accept().on('exec', (open, _reject, { command }) => {
            const channel = open();
            const lfsLogin = {
              href: `${urlOf('secret')}/info/lfs`,
              header: { Authorization: `Basic ${btoa(`:${login.token}`)}` },
            };
            const child =
              command === 'git-lfs-authenticate /secret.git download'
                ? spawn('echo', [JSON.stringify(lfsLogin)])
                : spawn('git', ['upload-pack', secret.directory]);
            channel.pipe(child.stdin.on('error', () => {}));
            child.stdout.pipe(channel, { end: false });
            child.on('close', () => {
              channel.exit(0);
              channel.end();
            });
          }),
        ),
    );
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close());
    const url = `ssh://git@forge.test:${(server.address() as AddressInfo).port}/secret.git`;
    const remote = { url, login: { type: 'deploy-key', privateKey: deployKey.private } } as const;
    const commit = secret.commit({ '.gitattributes': 'logo filter=lfs', logo: secret.lfs('image') }, { branch: 'lfs' });
    expect((await read(real, remote, commit)).files).toMatchObject({ Dockerfile, logo: 'image' });

    allowed = '';
    await expect(real.listRefs(remote, signal)).rejects.toThrow('access was denied');
    const file = join(directory, 'known_hosts');
    writeFileSync(file, readFileSync(file, 'utf8').replaceAll(hostKey.public.trim(), newKey().public));
    await expect(real.listRefs(remote, signal)).rejects.toThrow('host key');
  });

  it('sends the name of the forge, and follows no redirect', async () => {
    const hosts: unknown[] = [];
    forge.intercept = (request, response) => {
      hosts.push(request.headers.host);
      response.writeHead(302, { location: `${urlOf('app', '127.0.0.1')}/info/refs?service=git-upload-pack` }).end();
      return true;
    };
    await expect(real.listRefs({ url: urlOf('app') }, signal)).rejects.toThrow('redirects');
    expect(hosts).toEqual([`forge.test:${forge.port}`]);
  });

  it('does not show the response of a server that is not a forge', async () => {
    forge.intercept = (_, response) =>
      response.writeHead(500, { 'content-type': 'text/plain' }).end('private'.repeat(999)).writableEnded;
    await expect(real.listRefs({ url: urlOf('app') }, signal)).rejects.toThrow(/^(?!.*private).*error: 500/);
  });

  it('reads an older commit from a server without protocol version 2', async () => {
    const commit = forge.repository('old').commit({ Dockerfile });
    forge.repository('old').commit({ later: '' });
    forge.intercept = ({ headers }) => !Reflect.deleteProperty(headers, 'git-protocol');
    expect((await read(real, { url: urlOf('old') }, commit)).files).toEqual({ Dockerfile });
  });

  it('disconnects from a silent server when it is cancelled', async () => {
    const cancel = new AbortController();
    const closed = Promise.withResolvers<unknown>();
    forge.intercept = (_, response) => {
      closed.resolve(once(response, 'close'));
      cancel.abort(new Error('cancelled'));
      return true;
    };
    await expect(real.checkout({ url: urlOf('app') }, requestFor(secretCommit), cancel.signal)).rejects.toThrow(
      'cancelled',
    );
    await closed.promise;
  });

  it('packs links as links, but resolves the Dockerfile', async () => {
    const large = 'x'.repeat(300_000);
    const files = await filesOf({
      Dockerfile: link('a/b'),
      'a/b': Dockerfile,
      out: link('/etc/passwd'),
      large,
      run: { mode: '100755', content: '' },
    });
    expect(files).toEqual({ Dockerfile, 'a/b': Dockerfile, out: '-> /etc/passwd', large, 'run*': '' });
  });

  it.each([
    [{ Dockerfile: link('/etc/passwd') }, '.'],
    [{ Dockerfile: link('Dockerfile') }, '.'],
    [{ web: link('../..') }, 'web'],
  ])('refuses to follow %j', async (files, context) => {
    await expect(filesOf(files, { recipe: { type: 'dockerfile', context } })).rejects.toThrow('symbolic link');
  });

  it('refuses a tree with an entry named ".."', async () => {
    const tree = secret.git(['mktree'], `040000 tree ${secret.git(['rev-parse', 'main:'])}\t..\n`);
    const commit = secret.git(['commit-tree', tree]);
    await expect(read(real, { url: urlOf('secret'), login }, commit)).rejects.toThrow('unsafe path "../Dockerfile"');
  });

  it('limits the download, and what it expands to', async () => {
    await expect(filesOf({ large: randomBytes(2 ** 21).toString('base64') })).rejects.toThrow('Raise the disk limit');
    await expect(filesOf({ large: '0'.repeat(2 ** 21) })).rejects.toThrow('context is larger');
  });

  it('adds nested, private submodules only on request', async () => {
    const files = submodule(
      '../middle.git',
      forge.repository('middle').commit(submodule('git@forge.test:secret.git', secretCommit)),
    );
    expect(await filesOf(files, { submodules: true })).toMatchObject({ 'lib/lib/Dockerfile': Dockerfile });
    expect(Object.keys(await filesOf(files))).toEqual(['.gitmodules', 'Dockerfile']);
    const commit = forge.repository('skipping').commit({ Dockerfile, ...files });
    const skipped = async (submodules: boolean) =>
      (await read(real, { url: urlOf('skipping'), login }, commit, { submodules })).skippedSubmodules;
    expect([await skipped(false), await skipped(true)]).toEqual([['lib'], []]);
  });

  it.each([
    ['on a local path', secret.directory, 'not valid'],
    ['on loopback', urlOf('secret', '127.0.0.1'), 'loopback'],
    ['that needs the token on another server', urlOf('secret', 'other.test'), 'access was denied'],
  ])('refuses a submodule %s', async (_, url, reason) => {
    await expect(filesOf(submodule(url, secretCommit), { submodules: true })).rejects.toThrow(
      new RegExp(`^Submodule "lib": .*${reason}`),
    );
  });
});
