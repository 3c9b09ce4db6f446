import { request as httpRequest } from 'node:http';
import { buffer, text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import type { BackupTargetValues } from '../../../protocol/schemas/data/backup-target.ts';
import { BackupServers } from '../../framework/backup-servers.ts';
import { Forge } from '../../framework/forge.ts';
import { exposeOnHost } from '../../framework/port-forward.ts';
import { RealCluster, runInCluster } from '../../framework/real-cluster.ts';
import { RealHost } from '../../framework/real-host.ts';
import { allFeatures, hostsOf, type Layout, type Limits } from '../layout.ts';
import { play } from '../play.ts';
import type { Play } from '../shrink.ts';
import type { Answer, DockerContainer, Fault, HttpRequest, HttpResponse, Target, Witness, World } from '../world.ts';
import { responseOf } from '../world.ts';

/** Real hosts have no forge with pull requests and no database images, and share the clock and the disk of this machine. */
export const realLimits: Limits = {
  hostsMax: 3,
  features: allFeatures.filter(
    (feature) => !['previews', 'databases', 'adoptions', 'grants', 'joins', 'placement'].includes(feature),
  ),
  faults: [
    'power-cut',
    'kill-agent',
    'stop-agent',
    'kill-engine',
    'freeze',
    'blackout',
    'lose-host',
    'partition',
    'one-way',
    'lose-messages',
  ],
};

export const playOnRealHosts: Play = (scenario, options) => play(scenario, RealWorld.start, options);

const API_PORT = 7_420;
const FORGE_PORT = 3_000;
const API_TIMEOUT_MS = 120_000;
/** A frozen host accepts a connection, and then says nothing. */
const SILENCE_MS = 15_000;

/** Appends the query string to the volume, and responds with who it is and with all rows. */
const CGI = String.raw`#!/bin/sh
printf 'Content-Type: text/plain\r\n\r\n%s %s %s %s\n' "$SHOAL_STACK" "$SHOAL_APP" "$SHOAL_REPLICA" "$RELEASE"
if [ -d /data ]; then echo "$QUERY_STRING" >>/data/rows && sync /data/rows && cat /data/rows; fi
`;
const dockerfileOf = (tag: string) => `FROM shoal-test:${tag}
RUN echo ${btoa(CGI)} | base64 -d >/www/cgi-bin/row && chmod 755 /www/cgi-bin/row
`;
const PRINT_VOLUMES = `docker volume ls --format '{{.Name}} {{.Mountpoint}}' |
  while read -r name path; do echo "$name $(base64 -w 0 "$path/rows" 2>/dev/null)"; done`;

/** The hosts of `scripts/cluster`, and one more machine with a git server and a backup target. */
class RealWorld implements World {
  adminToken = '';
  backupTarget: Partial<BackupTargetValues> = {};
  readonly #cluster: RealCluster;
  readonly #forge: Forge;
  readonly #resources = new AsyncDisposableStack();
  /** What each engine has listed last. A host that does not respond keeps its list. */
  readonly #containers = new Map<string, readonly DockerContainer[]>();
  readonly #inspected = new Map<string, DockerContainer>();
  /** The hosts whose engine cannot be asked, and whether their containers still run. */
  readonly #silent = new Map<string, 'running' | 'stopped'>();
  readonly #cuts: Extract<Fault, { from: unknown }>[] = [];
  #forgeUrl = '';
  #cutting = Promise.resolve();

  private constructor(cluster: RealCluster, forge: Forge) {
    this.#cluster = cluster;
    this.#forge = forge;
  }

  static async start(layout: Layout, witness: Witness): Promise<RealWorld> {
    await using stack = new AsyncDisposableStack();
    const workers = hostsOf(layout).slice(layout.hosts - layout.workers);
    const cluster = await RealCluster.up({ purpose: 'x', hosts: layout.hosts, workers, memory: '4g' });
    stack.defer(() => cluster.down());
    stack.defer(() => readLogs(cluster, witness));
    const world = new RealWorld(cluster, stack.use(await Forge.start()));
    await cluster.script('registry');
    const outside = await RealHost.of('registry', (args) => cluster.script(...args));
    stack.defer(() => outside.close());
    const forward = await exposeOnHost(cluster, outside, FORGE_PORT, world.#forge.port);
    stack.defer(forward.close);
    world.#forgeUrl = forward.baseUrl;
    if (layout.features.includes('targets')) {
      const servers = stack.use(await BackupServers.start(await cluster.script('pid', 'registry'), outside.ip));
      world.backupTarget = { ...(await servers.sftp('backups')), isPassphraseStored: true };
    }
    const h1 = cluster.host(1);
    const created = await h1.api<{ token: string }>('POST', '/v1/access-tokens', {
      body: { name: 'mixed', meshRole: 'admin' },
    });
    world.adminToken = created.body.token;
    for (const [index, { name }] of layout.zones > 1 ? cluster.hosts.entries() : [])
      await h1.api('PATCH', `/v1/hosts/${name}`, { body: { labels: { zone: `zone-${index % layout.zones}` } } });
    world.#resources.use(stack.move());
    return world;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#resources.disposeAsync();
  }

  nowMs(): number {
    return Date.now();
  }

  sleep(ms: number): Promise<void> {
    return this.#whileOpen(setTimeout(ms, undefined, { ref: false }));
  }

  send(host: string, request: HttpRequest): Promise<HttpResponse | undefined> {
    return this.#http(host, API_PORT, request, request.method === 'GET' ? SILENCE_MS * 2 : API_TIMEOUT_MS);
  }

  async write(host: string, { domain = '' }: Target, row: string): Promise<Answer | undefined> {
    const request = { method: 'POST', path: `/cgi-bin/row?${row}`, headers: { host: domain }, body: '' } as const;
    const response = await this.#http(host, 80, request, SILENCE_MS);
    const [, stack, app = '', replica, release = '', rows] =
      /^(\S+) (\S+) (\d+) (\S*)\n(.*)$/s.exec(response?.text ?? '') ?? [];
    if (response?.status !== 200 || stack === undefined || (rows && !rows.includes(`${row}\n`))) return undefined;
    return { stack, app, replica: Number(replica), release, rows: rows || undefined };
  }

  #http(host: string, port: number, { body, ...request }: HttpRequest, timeoutMs: number) {
    const exchange = async () => {
      const socketPath = await this.#host(host).tunnel(port);
      const headers = { ...request.headers, ...(body !== undefined && { 'content-length': Buffer.byteLength(body) }) };
      return new Promise<HttpResponse>((resolve, reject) => {
        const options = { ...request, headers, socketPath, agent: false, signal: AbortSignal.timeout(timeoutMs) };
        httpRequest(options, (response) =>
          buffer(response).then(
            (body) => resolve(responseOf(response.statusCode ?? 0, response.headers['content-type'], body)),
            reject,
          ),
        )
          .on('error', reject)
          .end(body);
      });
    };
    return this.#whileOpen(exchange().catch(() => undefined));
  }

  async pushImage(name: string, token: string, repository: string, tag: string): Promise<boolean> {
    if (this.#silent.has(name)) return false;
    const image = `127.0.0.1:5000/${repository}:${tag}`;
    const push = async () => {
      const build = ['docker', 'build', '--network', 'none', '--tag', image, '-'];
      if ((await runInCluster(this.#cluster, name, build, dockerfileOf(tag))).exitCode !== 0) return false;
      const authconfig = { serveraddress: '127.0.0.1:5000', username: 'user', password: token };
      return !(await text(await this.#host(name).docker.getImage(image).push({ authconfig }))).includes('"error"');
    };
    return this.#whileOpen(push().catch(() => false));
  }

  gitUrlOf(repository: string): string {
    return `${this.#forgeUrl}/${repository}.git`;
  }

  commit(repository: string, files: Readonly<Record<string, string>>): string {
    return this.#forge.repository(repository).commit(files);
  }

  tag(repository: string, name: string, commit: string): void {
    this.#forge.repository(repository).tag(name, commit);
  }

  closePullRequest(): void {}

  async containers(): Promise<readonly DockerContainer[]> {
    await Promise.all(
      this.#cluster.hosts.map(async (host) => {
        const asked = this.#silent.has(host.name) ? undefined : this.#list(host).catch(() => undefined);
        const listed = await Promise.race([asked, setTimeout(SILENCE_MS, undefined, { ref: false })]);
        const isOff = this.#silent.get(host.name) === 'stopped';
        const last = this.#containers.get(host.name) ?? [];
        this.#containers.set(
          host.name,
          listed ?? last.map((each) => ({ ...each, isRunning: each.isRunning && !isOff })),
        );
      }),
    );
    return this.#whileOpen(Promise.resolve([...this.#containers.values()].flat()));
  }

  async #list({ name: host, docker }: RealHost): Promise<DockerContainer[]> {
    const found: DockerContainer[] = [];
    for (const { Id: engineId, State, Labels: labels, Mounts } of await docker.listContainers({ all: true })) {
      const isRunning = State === 'running' || State === 'paused';
      let container = this.#inspected.get(engineId);
      if (container?.isRunning !== isRunning || container.startedAt === '') {
        const { Config, State } = await docker.getContainer(engineId).inspect();
        const release = Config.Env.find((each) => each.startsWith('RELEASE='))?.slice('RELEASE='.length) ?? '';
        const startedAt = State.StartedAt.startsWith('0001') ? '' : State.StartedAt;
        const volume = Mounts.find(({ Destination }) => Destination === '/data')?.Name;
        container = { host, engineId, labels, isRunning, startedAt, release, volume };
        this.#inspected.set(engineId, container);
      }
      found.push(container);
    }
    return found;
  }

  async volumes() {
    const perHost = this.#cluster.hosts.map(async (host) => {
      const lines = this.#silent.has(host.name) ? '' : await host.exec('sh', '-c', PRINT_VOLUMES).catch(() => '');
      return [...lines.matchAll(/^(\S+) (.*)$/gm)].map(([, name = '', rows = '']) => ({
        host: host.name,
        name,
        rows: atob(rows),
      }));
    });
    return (await this.#whileOpen(Promise.all(perHost))).flat();
  }

  proxyRoutes() {
    return [];
  }

  catalogKeys(): readonly string[] {
    return [];
  }

  async inject(fault: Fault): Promise<() => Promise<void>> {
    if ('from' in fault) {
      this.#cuts.push(fault);
      await this.#applyCuts(fault);
      return () => {
        this.#cuts.splice(this.#cuts.indexOf(fault), 1);
        return this.#applyCuts(fault);
      };
    }
    const { host, kind } = fault;
    const commands: Partial<
      Record<Fault['kind'], readonly [begin: string, end: string, containers?: 'running' | 'stopped']>
    > = {
      'power-cut': [`off ${host}`, `on ${host}`, 'stopped'],
      'kill-agent': [`kill ${host} agent`, `start ${host} agent`],
      'stop-agent': [`stop ${host} agent`, `start ${host} agent`],
      'kill-engine': [`kill ${host} engine`, `start ${host} engine`, 'stopped'],
      freeze: [`freeze ${host}`, `thaw ${host}`, 'running'],
      'lose-messages': [`loss ${host} ${'percent' in fault && fault.percent}`, `loss ${host} 0`],
    };
    const [begin, end = '', containers] = commands[kind] ?? [];
    if (begin === undefined) throw new Error(`real hosts cannot have the fault ${kind}`);
    if (containers !== undefined) this.#silent.set(host, containers);
    // A process that waits for the disk freezes only later.
    await this.#script(begin).catch((error: unknown) => (kind === 'freeze' ? undefined : Promise.reject(error)));
    return async () => {
      await this.#script(end);
      this.#silent.delete(host);
    };
  }

  /** Sets the links that a fault concerns to what all current faults want. */
  #applyCuts({ from, to }: Extract<Fault, { from: unknown }>): Promise<void> {
    const isCut = (a: string, b: string) =>
      this.#cuts.some(
        (cut) =>
          (cut.from.includes(a) && cut.to.includes(b)) ||
          (cut.kind === 'partition' && cut.from.includes(b) && cut.to.includes(a)),
      );
    this.#cutting = this.#cutting.then(async () => {
      for (const [a, b] of from.flatMap((a) => to.map((b) => [a, b] as const))) {
        if (!isCut(a, b) || !isCut(b, a)) await this.#script(`heal ${a} ${b}`);
        if (isCut(a, b)) await this.#script(`cut --one-way ${a} ${b}`);
        if (isCut(b, a)) await this.#script(`cut --one-way ${b} ${a}`);
      }
    });
    return this.#cutting;
  }

  async #script(command: string): Promise<void> {
    await this.#whileOpen(this.#cluster.script(...command.split(' ')));
  }

  /** Passes on a result, or never settles if the world has been disposed of by then. */
  #whileOpen<T>(work: Promise<T>): Promise<T> {
    return work.finally(() => (this.#resources.disposed ? new Promise(() => {}) : undefined));
  }

  #host(name: string): RealHost {
    return this.#cluster.host(Number(name.slice(1)));
  }
}

async function readLogs(cluster: RealCluster, witness: Witness): Promise<void> {
  for (const host of cluster.hosts)
    for (const line of (await host.logs('agent')).split('\n')) {
      if (/^Node\.js v|killing the process/.test(line)) witness.defect('the agent crashed', `${host.name}: ${line}`);
      if (line !== '') witness.log(host.name, 'log', line);
    }
}
