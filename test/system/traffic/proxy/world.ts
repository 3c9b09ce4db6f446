import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import http, { type IncomingHttpHeaders, type IncomingMessage, type RequestListener } from 'node:http';
import http2 from 'node:http2';
import type { Server, Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import tls, { type ConnectionOptions, type TLSSocket } from 'node:tls';
import { afterAll, beforeAll, onTestFinished } from 'vitest';
import type {
  ProxyBackend,
  ProxyCertificate,
  ProxyRoute,
  ProxyState,
} from '../../../../agent/traffic/ingress/core/proxy-state.ts';
import { NginxProxy } from '../../../../agent/traffic/ingress/nginx-proxy.ts';
import { waitFor } from '../../../framework/wait.ts';
import { Namespace } from './namespace.ts';

export const LAUNCHER = join(import.meta.dirname, '../../../../bin/shoal-ingress');
export const BACKEND_PORT = 8080;
export const NEVER = new AbortController().signal;

export interface Backend {
  readonly address: string;
  /** The number of requests that it has received. */
  requests: number;
  /** Default: `echo`. */
  handler: RequestListener;
  /** Closes the listener and every connection, like a killed container. */
  kill(): void;
}

export interface RequestOptions {
  readonly method?: string;
  readonly headers?: Record<string, string>;
  readonly body?: string;
  readonly address?: string;
  /** The client's address. Default: 127.0.0.1. */
  readonly from?: string;
  /** Default: 80. Port 443 uses TLS. */
  readonly port?: number;
}

export interface Response {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

/** Responds with the request's headers, and with its URL and size in headers of the response. */
export const echo: RequestListener = (request, response) => {
  let size = 0;
  request.on('data', (chunk: Buffer) => {
    size += chunk.length;
  });
  request.on('end', () => {
    response.writeHead(200, { 'x-url': request.url, 'x-size': size, 'x-backend': request.socket.localAddress });
    response.end(JSON.stringify(request.headers));
  });
};

export const failing: RequestListener = (_request, response) => response.writeHead(500).end();

export function backendOf(...backends: readonly { address: string }[]): ProxyBackend {
  return { port: BACKEND_PORT, endpoints: backends.map(({ address }) => ({ address, weight: 1, isCanary: false })) };
}

/** Returns a self-signed certificate. */
export function certificate(subject: string, ...names: string[]): ProxyCertificate {
  const options = '-x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout - -subj'.split(' ');
  const pem = execFileSync('openssl', ['req', ...options, `/CN=${subject}`], { encoding: 'utf8', stdio: 'pipe' });
  const split = pem.indexOf('-----BEGIN CERTIFICATE');
  return { names, keyPem: pem.slice(0, split), certPem: pem.slice(split) };
}

/** Returns a route for the name `<id>.test`. */
export function route(id: string, backend: ProxyBackend, overrides: Partial<ProxyRoute> = {}): ProxyRoute {
  return {
    id,
    host: `${id}.test`,
    pathPrefix: '/',
    stripsPrefix: false,
    isDefault: false,
    redirectsToHttps: false,
    backend,
    maxBodyBytes: 0,
    connectTimeoutMs: 30_000,
    timeoutMs: 30_000,
    breaker: { failures: 0, openMs: 0 },
    ...overrides,
  };
}

/** Real nginx with two workers in a network namespace of its own, and backends on that namespace's loopback addresses. */
export class World {
  readonly directory = mkdtempSync(join(tmpdir(), 'shoal-ingress-'));
  readonly proxy = new NginxProxy(this.directory);
  readonly namespace: Namespace;
  /** What nginx has written to stderr. */
  log = '';
  #master: ChildProcess | undefined;
  readonly #backends: Backend[] = [];

  constructor(namespace: Namespace) {
    this.namespace = namespace;
  }

  launch(): ChildProcess {
    const env = { ...process.env, SHOAL_INGRESS_DIR: this.directory, SHOAL_INGRESS_WORKERS: '2' };
    const child = spawn('nsenter', this.namespace.enter(LAUNCHER), { env, stdio: ['ignore', 'inherit', 'pipe'] });
    child.stderr?.on('data', (chunk) => {
      this.log += chunk;
    });
    return child;
  }

  async start(): Promise<void> {
    this.#master = this.launch();
    await waitFor('nginx to start', () => this.proxy.stats(NEVER)).catch((cause) => {
      throw new Error(this.log, { cause });
    });
  }

  async killMaster(): Promise<void> {
    if (this.#master?.kill('SIGKILL')) await once(this.#master, 'exit');
  }

  workerPids(): number[] {
    const pid = this.#master?.pid;
    return readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim().split(' ').map(Number);
  }

  apply(routes: readonly ProxyRoute[], rest: Partial<ProxyState> = {}) {
    return this.proxy.apply({ servesNames: true, routes, certificates: [], ...rest }, NEVER);
  }

  /** Starts a backend on a new address. `server` replaces the HTTP/1.1 server that calls the handler. */
  async backend(handler = echo, server?: Server): Promise<Backend> {
    const address = `127.0.1.${this.#backends.length + 1}`;
    const sockets = new Set<Socket>();
    let listener: Server | undefined;
    const backend: Backend = {
      address,
      requests: 0,
      handler,
      kill() {
        listener?.close();
        for (const socket of sockets) socket.destroy();
      },
    };
    this.#backends.push(backend);
    const target =
      server ??
      http.createServer((request, response) => {
        backend.requests += 1;
        backend.handler(request, response);
      });
    listener = await this.namespace.listen(address, BACKEND_PORT);
    listener.on('connection', (socket) => {
      sockets.add(socket.on('close', () => sockets.delete(socket)));
      target.emit('connection', socket);
    });
    return backend;
  }

  async connectTls(servername: string, options: ConnectionOptions = {}, from?: string): Promise<TLSSocket> {
    const socket = options.socket ?? (await this.namespace.connect('127.0.0.1', 443, from));
    const secure = tls.connect({ socket, servername, rejectUnauthorized: false, ...options });
    await once(secure, 'secureConnect');
    return secure;
  }

  /** Opens an HTTP/2 connection that ends with the test. */
  async connectHttp2(name: string) {
    const socket = await this.connectTls(name, { ALPNProtocols: ['h2'] });
    const session = http2.connect(`https://${name}`, {
      createConnection: () => socket,
      maxSendHeaderBlockLength: 2 ** 20,
    });
    onTestFinished(() => session.destroy());
    return session;
  }

  /** Returns the subject of the certificate that is presented for a name. */
  async subjectFor(name: string, options?: ConnectionOptions) {
    const socket = await this.connectTls(name, options);
    const subject = socket.getPeerCertificate().subject.CN;
    socket.destroy();
    return subject;
  }

  /** Sends bytes on a new connection, and returns all that arrives until the proxy closes it. */
  async exchange(bytes: string, { port = 80, from }: RequestOptions = {}): Promise<string> {
    const socket = await this.namespace.connect('127.0.0.1', port, from);
    let received = '';
    socket.on('data', (chunk: Buffer) => (received += chunk.toString('latin1'))).write(bytes, 'latin1');
    await new Promise((resolve) => socket.on('error', () => {}).on('close', resolve));
    return received;
  }

  /** Starts a request to `name/path` on a new connection. The caller must end it. */
  async open(url: string, { method = 'GET', headers, address = '127.0.0.1', port = 80, from }: RequestOptions = {}) {
    const [, host = '', path] = /^([^/]*)(.*)$/.exec(url) ?? [];
    const plain = await this.namespace.connect(address, port, from);
    const socket = port === 443 ? await this.connectTls(host, { socket: plain }) : plain;
    return http.request({ method, path: path || '/', headers: { host, ...headers }, createConnection: () => socket });
  }

  async fetch(url: string, options: RequestOptions = {}): Promise<Response> {
    const request = await this.open(url, options);
    const response = await new Promise<IncomingMessage>((resolve, reject) =>
      request.on('response', resolve).on('error', reject).end(options.body),
    );
    return { status: response.statusCode ?? 0, headers: response.headers, body: await text(response) };
  }

  /** Returns the headers that an echoing backend has received. */
  async seen(url: string, options?: RequestOptions): Promise<IncomingHttpHeaders> {
    const { status, body } = await this.fetch(url, options);
    if (status !== 200) throw new Error(`${url} returned ${status}: ${body}`);
    return JSON.parse(body);
  }

  /** Sends requests one after another, and counts them by the backend that echoed them, or else by status. */
  async tally(count: number, url: string, options?: RequestOptions): Promise<Record<string, number>> {
    const counts: Record<string, number> = {};
    for (let sent = 0; sent < count; sent++) {
      const { headers, status } = await this.fetch(url, options);
      const key = String(headers['x-backend'] ?? status);
      counts[key] = (counts[key] ?? 0) + 1;
    }
    return counts;
  }

  async close(): Promise<void> {
    await this.killMaster();
    for (const backend of this.#backends) backend.kill();
    this.namespace.close();
    rmSync(this.directory, { recursive: true });
  }
}

/** Starts one world for the tests of a file, and fails the file if any Lua code raised an error. */
export function useWorld(onStart: (world: World) => void): void {
  let world: World;
  beforeAll(async () => {
    world = new World(await Namespace.create());
    await world.start();
    onStart(world);
  });
  afterAll(async () => {
    await world.close();
    if (/runtime error|failed to run|exited on signal (?!9)/.test(world.log)) throw new Error(world.log);
  });
}
