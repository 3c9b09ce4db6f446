import { execFileSync, spawn } from 'node:child_process';
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer, json } from 'node:stream/consumers';

const ENV = {
  PATH: process.env.PATH,
  GIT_CONFIG_NOSYSTEM: '1',
  GIT_AUTHOR_NAME: 'Test',
  GIT_COMMITTER_NAME: 'Test',
  EMAIL: 'test@example.com',
};

/** Content, or content with a git mode: an executable, a symlink's target, or a submodule's commit. */
export type ForgeFile = string | { readonly mode: '100755' | '120000' | '160000'; readonly content: string };

/** A bare repository of the test forge. */
export class ForgeRepository {
  readonly directory: string;
  /** If set, requests need it as their password. */
  token: string | undefined;
  /** The content of Git LFS objects, by id. */
  readonly lfsObjects = new Map<string, string>();

  constructor(directory: string) {
    this.directory = directory;
    this.git(['init', '--bare', '--template=', '--initial-branch=main']);
    this.git(['config', 'uploadpack.allowFilter', 'true']);
  }

  git(args: readonly string[], input = ''): string {
    return execFileSync('git', args, { env: { ...ENV, GIT_DIR: this.directory }, input, encoding: 'utf8' }).trim();
  }

  /** Adds or changes files, and returns the new commit. A new branch starts from `main`. */
  commit(files: Readonly<Record<string, ForgeFile>> = {}, { branch = 'main', subject = 'Change files' } = {}): string {
    const tipOf = (name: string) => this.git(['for-each-ref', '--format=%(objectname)', `refs/heads/${name}`]);
    const data = (text: string) => `data ${Buffer.byteLength(text)}\n${text}\n`;
    const parent = tipOf(branch) || tipOf('main');
    const changes = Object.entries(files).map(([path, file]) => {
      const { mode, content } = typeof file === 'string' ? { mode: '100644', content: file } : file;
      return mode === '160000' ? `M ${mode} ${content} ${path}\n` : `M ${mode} inline ${path}\n${data(content)}`;
    });
    const header = `commit refs/heads/${branch}\ncommitter Test <${ENV.EMAIL}> now\n${data(subject)}`;
    this.git(
      ['fast-import', '--quiet', '--date-format=now'],
      [header, parent && `from ${parent}\n`, ...changes].join(''),
    );
    return tipOf(branch);
  }

  /** Stores a Git LFS object, and returns the pointer to commit. */
  lfs(content: string): string {
    const oid = hash('sha256', content);
    this.lfsObjects.set(oid, content);
    return `version https://git-lfs.github.com/spec/v1\noid sha256:${oid}\nsize ${Buffer.byteLength(content)}\n`;
  }

  /** Creates an annotated tag. */
  tag(name: string, commit: string): void {
    this.git(['tag', '--message', name, name, commit]);
  }
}

/** Serves repositories at `/NAME.git` with `git http-backend`, on loopback. Use `exposeOnHost` to let a cluster reach `port`. */
export class Forge {
  /** Runs first for each request. It returns true if it has taken over the request. */
  intercept: (request: IncomingMessage, response: ServerResponse) => boolean = () => false;
  readonly #directory = mkdtempSync(join(tmpdir(), 'shoal-forge-'));
  readonly #repositories = new Map<string, ForgeRepository>();
  readonly #server = createServer((request, response) => {
    if (!this.intercept(request, response)) this.#serve(request, response).catch(() => response.destroy());
  });

  static async start(): Promise<Forge> {
    const forge = new Forge();
    await once(forge.#server.listen(0, '127.0.0.1'), 'listening');
    return forge;
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  /** Returns a repository, and creates it if needed. */
  repository(name: string): ForgeRepository {
    const repository = this.#repositories.get(name) ?? new ForgeRepository(join(this.#directory, `${name}.git`));
    this.#repositories.set(name, repository);
    return repository;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    await this.#server[Symbol.asyncDispose]();
    rmSync(this.#directory, { recursive: true, force: true });
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { headers, method, url = '' } = request;
    const [path = '', query] = url.split('?');
    const { token, lfsObjects } = this.#repositories.get(path.slice(1, path.indexOf('.git'))) ?? {};
    if (token !== undefined && !atob(headers.authorization?.slice('Basic '.length) ?? '').endsWith(`:${token}`))
      return void response.writeHead(401, { 'www-authenticate': 'Basic realm="forge"' }).end();
    if (lfsObjects && path.includes('/info/lfs/')) return void response.end(await lfsResponse(request, lfsObjects));
    const backend = spawn('git', ['http-backend'], {
      stdio: ['pipe', 'pipe', 'ignore'],
      env: {
        ...ENV,
        GIT_PROJECT_ROOT: this.#directory,
        GIT_HTTP_EXPORT_ALL: '1',
        GIT_PROTOCOL: headers['git-protocol']?.toString(),
        // Allows pushes.
        REMOTE_USER: 'test',
        REQUEST_METHOD: method,
        PATH_INFO: path,
        QUERY_STRING: query,
        CONTENT_TYPE: headers['content-type'],
        HTTP_CONTENT_ENCODING: headers['content-encoding'],
      },
    });
    request.on('close', () => backend.stdin.end()).pipe(backend.stdin.on('error', () => {}));
    const output = await buffer(backend.stdout);
    const end = output.indexOf('\r\n\r\n');
    const { Status = '200', ...fields } = Object.fromEntries(
      output
        .toString('latin1', 0, end)
        .split('\r\n')
        .map((line) => line.split(': ')),
    );
    response.writeHead(Number.parseInt(Status, 10), fields).end(output.subarray(end + 4));
  }
}

async function lfsResponse(request: IncomingMessage, stored: ReadonlyMap<string, string>): Promise<string | undefined> {
  const { url = '', method, headers } = request;
  if (method === 'GET') return stored.get(url.slice(-64));
  const { objects } = (await json(request)) as { objects: { oid: string }[] };
  const outcome = (oid: string) =>
    stored.has(oid)
      ? { actions: { download: { href: `http://${headers.host}${url.replace(/batch$/, oid)}` } } }
      : { error: { code: 404, message: 'Not Found' } };
  return JSON.stringify({ objects: objects.map((object) => ({ ...object, ...outcome(object.oid) })) });
}
