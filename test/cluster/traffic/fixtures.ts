import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Container } from '../../../protocol/schemas/foundation/host.ts';
import type { Route, RouteRequest } from '../../../protocol/schemas/traffic/route.ts';
import { containersOf, pathOf } from '../../framework/deploys.ts';
import { type CommandOutput, type RealCluster, runInCluster, spawnInCluster } from '../../framework/real-cluster.ts';
import type { RealHost } from '../../framework/real-host.ts';
import { waitFor } from '../../framework/wait.ts';

/** Restricts a spec to one host. */
export const onHost = (name: string) => ({ constraints: [{ label: 'host', op: '==' as const, values: [name] }] });

/** A spec that runs a Python program. */
export const python = (program: string, env: Record<string, string> = {}) => ({
  image: 'test/python:1',
  memoryBytes: 96 * 1024 ** 2,
  command: ['python3', '-u', '-c', program],
  env,
});

/**
 * Serves HTTP and UDP on port 8000, and returns `VERSION ADDRESS CLIENT`. A POST takes 300 ms. It has no signal handler, so
 * SIGTERM cuts off any request in flight.
 */
export const echoServer = (version: string) => ({
  ...python(
    `
import http.server, os, socket, threading, time
def identity(client): return f"{os.environ['VERSION']} {socket.gethostbyname(socket.gethostname())} {client}".encode()
def udp():
    server = socket.socket(type=socket.SOCK_DGRAM); server.bind(('', 8000))
    while True:
        _, client = server.recvfrom(100); server.sendto(identity(client[0]) + b'\\n', client)
class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = 'HTTP/1.1'
    def log_message(self, *_): pass
    def do_GET(self):
        body = identity(self.headers['X-Real-IP'] or self.client_address[0])
        self.send_response(200); self.send_header('Content-Length', len(body)); self.end_headers(); self.wfile.write(body)
    def do_POST(self):
        self.rfile.read(int(self.headers['Content-Length'] or 0)); time.sleep(0.3); self.do_GET()
threading.Thread(target=udp, daemon=True).start()
http.server.ThreadingHTTPServer(('', 8000), Handler).serve_forever()`,
    { VERSION: version },
  ),
  health: { tcp: { port: 8_000 } },
});

/** Returns the ready container of an app with the lowest replica number. */
export const firstContainer = (host: RealHost, app: string): Promise<Container> =>
  waitFor(
    `a ready container of ${app}`,
    async () => (await containersOf(host, app)).filter(({ ready }) => ready).sort((a, b) => a.replica - b.replica)[0],
  );

/** Runs a command in a container with `docker exec`, which works without the agent. */
export const runIn = (
  cluster: RealCluster,
  { hostName, name }: Container,
  ...command: string[]
): Promise<CommandOutput> => runInCluster(cluster, hostName, ['docker', 'exec', name, ...command]);

/** Requests a URL from inside a container. Returns undefined if that fails. */
export async function fetchFrom(cluster: RealCluster, container: Container, url: string): Promise<string | undefined> {
  const { exitCode, out } = await runIn(cluster, container, 'timeout', '3', 'wget', '-qO-', url);
  return exitCode === 0 ? out : undefined;
}

/** Adds a route to an app. */
export async function addRoute(host: RealHost, app: string, body: RouteRequest): Promise<Route> {
  const response = await host.api<Route>('POST', `${pathOf(app)}/routes`, { body });
  if (response.status >= 300) throw new Error(`the route was refused: ${JSON.stringify(response.body)}`);
  return response.body;
}

/** Runs curl on a host, and throws unless the response is a success. */
export const curl = (host: RealHost, ...args: string[]): Promise<string> =>
  host.exec('curl', '--silent', '--show-error', '--fail', '--noproxy', '*', '--max-time', '10', ...args);

/** A client that keeps sending POST requests from a host. */
export interface Load {
  /** The bodies of the successful responses, and the reasons of the failures, in order. */
  readonly responses: readonly string[];
  readonly failures: readonly string[];
  /** Waits until `count` further requests have succeeded. */
  more(count: number): Promise<unknown>;
  stop(): Promise<void>;
}

/** Starts a load on a host, and waits for its first responses. */
export async function startLoad(cluster: RealCluster, host: RealHost, url: string): Promise<Load> {
  await waitFor(`${url} to respond`, () => curl(host, url));
  const child = spawnInCluster(
    cluster,
    'exec',
    host.name,
    '--',
    process.execPath,
    join(import.meta.dirname, 'load-client.ts'),
    url,
  );
  const closed = once(child, 'close');
  const [responses, failures]: [string[], string[]] = [[], []];
  createInterface({ input: child.stdout }).on('line', (line) =>
    line.startsWith('ok ') ? responses.push(line.slice(3)) : failures.push(line),
  );
  const more = (count: number) => {
    const wanted = responses.length + count;
    return waitFor(`${count} more responses`, () => responses.length >= wanted, 60_000);
  };
  await more(4);
  return {
    responses,
    failures,
    more,
    async stop() {
      child.stdin.end();
      await closed;
    },
  };
}
