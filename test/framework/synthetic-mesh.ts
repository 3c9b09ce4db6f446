import { once } from 'node:events';
import { Duplex } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Platform } from '../../agent/daemon/modules.ts';
import { framed } from '../../agent/foundation/mesh/frame-stream.ts';
import { fitRange } from '../../agent/inspection/metrics/core/range.ts';
import { mergeTraffic } from '../../agent/inspection/metrics/core/traffic-history.ts';
import type { ShellPlatform } from '../../agent/inspection/terminal/api.ts';
import { readAllocation } from '../../agent/traffic/ingress/floating/core/allocation.ts';
import { describeAddresses } from '../../agent/traffic/ingress/floating/core/holders.ts';
import type { ContainerId, HostId, OperationId } from '../../protocol/ids.ts';
import { ulid } from '../../protocol/ids.ts';
import { encodeShellFrame } from '../../protocol/inspection/shell-frames.ts';
import type { Container, Host } from '../../protocol/schemas/foundation/host.ts';
import type { AppOperationRecord } from '../../protocol/schemas/foundation/operation.ts';
import type { LogEntry, LogLine } from '../../protocol/schemas/inspection/logs.ts';
import type { CapacityRequest, CapacityResponse } from '../../protocol/schemas/workloads/capacity.ts';
import { formatBytesRoundedDown } from '../../protocol/units.ts';
import { FakePlatform } from './platform-fake.ts';
import { sampleAccessLog } from './synthetic-access-log.ts';
import { syntheticCertificates, syntheticIngress } from './synthetic-network.ts';

const MiB = 1024 ** 2;
const GiB = 1024 * MiB;
const stacks = ['shop', 'pay', 'media', 'data'];
const names = ['web', 'api', 'worker', 'search', 'cart', 'mail', 'cache', 'feed', 'auth', 'report'];
const CPU_MILLI = 16_000;

const logTexts = [
  '{"level":"info","method":"GET","path":"/cart/7","status":200,"ms":12,"user":{"id":41,"plan":"team"}}',
  '\u001b[32mINFO\u001b[0m request \u001b[1mGET /checkout\u001b[0m took \u001b[33m84 ms\u001b[0m',
  'plain line without any colours',
  '\u001b[1;31mERROR\u001b[0m payment \u001b[4mp_81\u001b[0m refused: \u001b[97;41m card expired \u001b[0m',
  '\u001b[38;5;208mWARN\u001b[0m queue is \u001b[2m81%\u001b[0m full <b>not bold</b> <script>alert(1)</script>',
];

const shellText = [
  '\u001b[1;32mroot@web\u001b[0m:\u001b[1;34m/app\u001b[0m# ls --color\r\n',
  '\u001b[34mbin\u001b[0m  \u001b[36mcurrent\u001b[0m  \u001b[1;32mserver\u001b[0m  \u001b[31mbroken.tgz\u001b[0m  notes.txt\r\n',
  '\u001b[38;2;120;80;200mtrue colour\u001b[0m \u001b[48;5;22;97m on green \u001b[0m \u001b[4munderlined\u001b[0m\r\n',
  '\u001b[1;32mroot@web\u001b[0m:\u001b[1;34m/app\u001b[0m# ',
].join('');

/** Returns a shell session that prints fixed output and discards its input. */
function staticShell(): Duplex {
  const stream = new Duplex({ read: () => {}, write: (_chunk, _encoding, done) => done() });
  for (const frame of [
    { type: 'attached', offset: 0 },
    { type: 'output', bytes: new TextEncoder().encode(shellText) },
  ] as const) {
    stream.push(framed(encodeShellFrame(frame)));
  }
  return stream;
}

const logLine = ({ id, name, replica, hostName }: Container, text: string, index: number, atMs: number): LogLine => ({
  type: 'line',
  containerId: id,
  container: name,
  hostName,
  replica,
  at: new Date(atMs).toISOString(),
  stream: index % 7 === 3 ? 'stderr' : 'stdout',
  text,
});

export interface SyntheticOptions {
  readonly hosts: number;
  readonly containersPerHost: number;
  readonly apps: number;
}

/** A deterministic fake mesh of any size behind the API, without agents. Use it to test rendering and its speed, not behaviour. */
export class SyntheticMesh extends FakePlatform {
  override readonly hostName = 'h001';
  override floatingAddresses: Platform['floatingAddresses'] = async () => {
    const allocation = readAllocation(this.world);
    const reports = [{ name: 'h001', held: allocation.served.map(({ address }) => address), wanted: [] }];
    const items = describeAddresses(allocation, [], { reports, missing: [] });
    return { ...(allocation.range && { range: allocation.range }), items };
  };
  override ingress: Platform['ingress'] = syntheticIngress(this);
  override certificates: Platform['certificates'] = syntheticCertificates(this);
  #seed = 7;

  constructor({ hosts, containersPerHost, apps }: SyntheticOptions) {
    super();
    const startMs = Date.now() - 6 * 3_600_000;
    const all = Array.from({ length: apps }, (_, index) => ({
      stack: stacks[index % stacks.length] ?? '',
      app: `${names[Math.floor(index / stacks.length) % names.length]}${index >= 40 ? `-${Math.floor(index / 40)}` : ''}`,
    }));
    for (const name of stacks.slice(0, apps)) this.world.do({ kind: 'stack.put', stack: name });
    for (const app of all) {
      const spec = { image: `127.0.0.1:5000/${app.stack}/${app.app}:1`, memoryBytes: 256 * MiB, env: { MODE: 'live' } };
      this.world.do({ kind: 'app.deploy', ...app, cluster: 'default', replicas: 1, spec });
    }
    const replicas = new Map<string, number>();
    for (let index = 0; index < hosts; index++) {
      const host = this.#host(index, startMs);
      for (let slot = 0; slot < containersPerHost; slot++) {
        const app = all[(index * containersPerHost + slot) % all.length];
        if (app === undefined) continue;
        const key = `${app.stack}/${app.app}`;
        const replica = replicas.get(key) ?? 0;
        replicas.set(key, replica + 1);
        const address = `10.${208 + Math.floor(index / 256)}.${index % 256}.${slot + 2}`;
        this.allContainers.push({ ...this.#container(host, app, replica, startMs), address });
      }
      const own = this.allContainers.filter(({ hostId }) => hostId === host.id);
      this.allHosts.push({
        ...host,
        containers: own.length,
        capacity: {
          ...host.capacity,
          promisedBytes: own.reduce((sum, { memoryBytes }) => sum + memoryBytes, 0),
          promisedCpuMilli: own.reduce((sum, { cpuMilli }) => sum + cpuMilli, 0),
        },
      });
    }
    this.#settle(all, replicas, startMs);
  }

  override view() {
    const alive = this.allHosts.filter(({ status }) => status === 'alive').length;
    return { alive, members: this.allHosts.length, isolated: false, evicted: false };
  }

  override members: Platform['members'] = () =>
    this.allHosts.map(({ id, name, addresses, status, since }) => ({
      hostId: id,
      name,
      addresses,
      status,
      joinedAt: since,
      joinedWith: 'init',
    }));

  override containers = ({ stack, app, host }: { stack?: string; app?: string; host?: string } = {}) =>
    this.allContainers.filter(
      (one) =>
        (stack === undefined || one.stack === stack) &&
        (app === undefined || one.app === app) &&
        (host === undefined || one.hostId === host || one.hostName === host),
    );

  /** Calculates free capacity from the memory of the live hosts only. */
  override capacity = ({ memoryBytes = 256 * MiB, cluster = 'default' }: CapacityRequest = {}): CapacityResponse => {
    const hosts = this.allHosts.map(({ id, name, zone, status, capacity }) => {
      const { allocatableBytes, promisedBytes, heldBytes } = capacity;
      const isAlive = status === 'alive';
      const replicas = isAlive ? Math.floor((allocatableBytes - promisedBytes - heldBytes) / memoryBytes) : 0;
      const rule = isAlive ? ('insufficient-memory' as const) : ('not-alive' as const);
      const free = formatBytesRoundedDown(allocatableBytes - promisedBytes - heldBytes);
      const detail = isAlive
        ? `${free} free of ${formatBytesRoundedDown(allocatableBytes)} of memory`
        : `the host is ${status}`;
      return { hostId: id, hostName: name, zone, replicas, rule, detail, allocatableBytes, promisedBytes, heldBytes };
    });
    return { memoryBytes, cpuMilli: 0, cluster, total: hosts.reduce((sum, { replicas }) => sum + replicas, 0), hosts };
  };

  /** Toggles one container between healthy and unhealthy. */
  flip(index: number): void {
    const at = index % this.allContainers.length;
    const one = this.allContainers[at];
    if (one === undefined) return;
    const isReady = !one.ready;
    this.allContainers[at] = { ...one, ready: isReady, health: isReady ? 'healthy' : 'unhealthy' };
    this.change('containers');
  }

  override host = (idOrName: string) => {
    const host = this.allHosts.find(({ id, name }) => id === idOrName || name === idOrName);
    const images = ['127.0.0.1:5000/shop/web:1', `127.0.0.1:5000/shop/web@sha256:${'5'.repeat(64)}`, 'nginx:alpine'];
    return host && { ...host, images };
  };

  /** Returns the same initial lines for every log, then one line every 200 ms while the log is followed. */
  override async *logs(...[of, options, signal]: Parameters<Platform['logs']>): AsyncIterable<readonly LogEntry[]> {
    const containers = this.allContainers.filter((one) =>
      'container' in of
        ? one.id === of.container
        : one.stack === of.stack &&
          ('apps' in of
            ? of.apps.includes(one.app)
            : one.app === of.app && (of.replica ?? one.replica) === one.replica),
    );
    const fits = (text: string): boolean => options.grep === undefined || text.includes(options.grep);
    const line = (index: number, atMs: number): LogEntry | undefined => {
      const container = containers[index % containers.length];
      const text = logTexts[index % logTexts.length] ?? '';
      return container === undefined || !fits(text) ? undefined : logLine(container, text, index, atMs);
    };
    const startMs = Date.now();
    const before = Array.from({ length: 300 }, (_, index) => line(index, startMs - (300 - index) * 1_000));
    yield before.flatMap((one) => one ?? []);
    for (let index = 300; options.follow && !signal.aborted; index++) {
      await sleep(200, undefined, { signal }).catch(() => undefined);
      yield [line(index, Date.now())].flatMap((one) => one ?? []);
    }
  }

  /** Returns three requests for every app, and a host that does not answer. A followed log then stays open. */
  override accessLog: Platform['accessLog'] = async function* ({ status, slowMs = 0, follow }, signal) {
    yield sampleAccessLog().filter(
      (entry) =>
        entry.type === 'notice' ||
        (entry.durationMs >= slowMs && (status ?? `${entry.status}`).includes(`${entry.status}`[0] ?? '')),
    );
    if (follow && !signal.aborted) await once(signal, 'abort');
  };

  override usage: Platform['usage'] = async () => ({
    hosts: this.allHosts
      .filter(({ status }) => status === 'alive')
      .map(({ id, name }) => ({ ...this.#usagePoint(8_000, 9 * GiB), hostId: id, hostName: name })),
    containers: this.allContainers.map(({ id, name, stack, app, hostId, hostName, memoryBytes, cpuMilli }) => ({
      ...this.#usagePoint(cpuMilli, memoryBytes * 0.7),
      containerId: id,
      container: name,
      stack,
      app,
      hostId,
      hostName,
      memoryLimitBytes: memoryBytes,
    })),
    missing: [],
  });

  /** Returns history for the whole requested range, with a gap that covers a tenth of it. */
  override usageHistory: Platform['usageHistory'] = async (_, range) => {
    const { sinceMs, untilMs, stepMs } = fitRange(range, Date.now());
    const spanMs = untilMs - sinceMs;
    const all = Array.from({ length: Math.floor(spanMs / stepMs) }, (_, index) => sinceMs + index * stepMs);
    const atMs = all.filter((at) => at < sinceMs + spanMs * 0.6 || at > sinceMs + spanMs * 0.7);
    const wave = (most: number, phase: number): number[] =>
      atMs.map((at) => most * (0.5 + 0.3 * Math.sin(at / (spanMs / 17) + phase) + 0.2 * this.#random()));
    return {
      stepMs,
      atMs,
      cpuMilli: wave(900, 0),
      memoryBytes: wave(200 * MiB, 1),
      memoryPeakBytes: wave(300 * MiB, 1),
      receivedBytesPerS: wave(4 * MiB, 2),
      sentBytesPerS: wave(MiB, 3),
      readBytesPerS: wave(300_000, 4),
      writtenBytesPerS: wave(9_000_000, 5),
    };
  };

  override trafficHistory: Platform['trafficHistory'] = async (range) => {
    // The sample apps have only just been created, so the range starts too late.
    const sinceMs = range.untilMs - 120 * range.stepMs;
    const { atMs, cpuMilli } = await this.usageHistory({ host: this.hostId }, { ...range, sinceMs });
    const points = atMs.map((at, index) => {
      const load = Math.round(cpuMilli[index] ?? 0);
      const slow = Math.max(0, load - 650);
      return [at, 10_000, slow >> 1, 0, load, load, load >> 1, load >> 3, slow, slow >> 2, 0, 0, 0, 0, 0];
    });
    const paths = [
      ['/orders/*', 5_200, 31, 2_140_000, 4_800],
      ['/', 91_000, 0, 820_000, 160],
    ] as const;
    const routes = [{ routeId: range.routeId ?? '0'.repeat(12), paths }];
    return { ...mergeTraffic([{ name: 'h001', points, routes }], range), missing: [] };
  };

  override recentTraffic: Platform['recentTraffic'] = async (apps) => {
    const requests = Array.from({ length: 24 }, (_, hour) => 10 * hour);
    const items = apps.map(({ stack, name }) => ({ stack, app: name, requests, errors: requests.map(() => 0) }));
    return { sinceMs: Date.now() - 24 * 3_600_000, items, missing: [] };
  };

  override shells = {
    ticket: async (container: string, sessionId: string) => ({
      sessionId,
      ticket: 't'.repeat(32),
      url: `/v1/containers/${container}/shells/${sessionId}/stream?ticket=${'t'.repeat(32)}`,
      expiresAt: new Date(Date.now() + 30_000).toISOString(),
    }),
    attach: async () => staticShell(),
    list: async (container: string) => [
      {
        id: `sh_${'0'.repeat(26)}`,
        containerId: container,
        container: 'one',
        hostId: this.hostId,
        hostName: this.hostName,
        command: ['/bin/sh', '-c', 'exec bash || exec sh'],
        tty: true,
        openedAt: new Date(Date.now() - 90_000).toISOString(),
        openedBy: 'admin',
        viewers: 2,
        state: 'open',
      },
    ],
  } as unknown as ShellPlatform;

  #usagePoint(cpuMilli: number, memoryBytes: number) {
    return {
      at: new Date().toISOString(),
      cpuMilli: Math.round(cpuMilli * (0.2 + 0.6 * this.#random())),
      memoryBytes: Math.round(memoryBytes * (0.6 + 0.3 * this.#random())),
      receivedBytesPerS: 1_000,
      sentBytesPerS: 2_000,
      readBytesPerS: 0,
      writtenBytesPerS: 4_000,
    };
  }

  /** Builds the apps. Replica counts match the containers, and every deployment but one is complete. */
  #settle(
    all: readonly { stack: string; app: string }[],
    replicas: ReadonlyMap<string, number>,
    startMs: number,
  ): void {
    for (const [index, { stack, app }] of all.entries()) {
      const found = this.app(stack, app)?.item;
      const [deployment] = found?.deployments ?? [];
      if (found === undefined || deployment === undefined) continue;
      const wanted = replicas.get(`${stack}/${app}`) ?? 0;
      this.world.change(`apps/${stack}/${app}`, { deployments: [{ ...deployment, replicas: wanted }] });
      const isOver = index > 0;
      this.world.change<AppOperationRecord>(`operations/${deployment.operationId}`, {
        createdAt: new Date(startMs + index * 60_000).toISOString(),
        replicas: wanted,
        ...(isOver ? { state: 'succeeded', finishedAt: new Date(startMs + index * 60_000 + 4_000).toISOString() } : {}),
      });
      this.allEvents.push({
        id: `ev_${ulid(startMs + index * 60_000, () => this.#random())}`,
        at: new Date(startMs + index * 60_000).toISOString(),
        kind: 'app.deployed',
        message: `deploying ${stack}/${app} to cluster default: ${wanted} replicas of v1`,
        source: this.hostId,
        actor: 'admin',
        stack,
        app,
        operation: deployment.operationId,
      });
    }
  }

  #host(index: number, startMs: number): Host {
    const number = String(index + 1).padStart(3, '0');
    return {
      id: `12D3KooW${'Host'.padEnd(38, 'x')}${number.replaceAll('0', 'A')}${String.fromCharCode(65 + (index % 8))}` as HostId,
      name: `h${number}`,
      status: 'alive',
      health: 'healthy',
      ...(index % 53 === 52 && { status: 'dead', health: 'down', fault: 'lost' }),
      ...(index % 37 === 36 && { status: 'suspect', health: 'unknown', fault: 'silent' }),
      since: new Date(startMs).toISOString(),
      incarnation: 1,
      isSelf: index === 0,
      cordoned: index % 23 === 22,
      zone: `zone-${String.fromCharCode(97 + (index % 3))}`,
      labels: { arch: 'amd64', os: 'linux', zone: `zone-${String.fromCharCode(97 + (index % 3))}`, disk: 'ssd' },
      addresses: [`/ip4/10.0.${Math.floor(index / 250)}.${(index % 250) + 1}/tcp/7421`],
      agentVersion: '0.1.0',
      engine: { state: 'ready', version: '28.5.2' },
      capacity: {
        memoryBytes: 16 * GiB,
        reserveBytes: GiB,
        unmanagedBytes: index % 5 === 0 ? 512 * MiB : 0,
        allocatableBytes: index % 5 === 0 ? 14.5 * GiB : 15 * GiB,
        promisedBytes: 0,
        heldBytes: index % 7 === 3 ? GiB : 0,
        cpuMilli: CPU_MILLI,
        promisedCpuMilli: 0,
      },
      containers: 0,
      unmanaged: [],
    };
  }

  #container(host: Host, app: { stack: string; app: string }, replica: number, startMs: number): Container {
    const id = `ct_${ulid(startMs + replica, () => this.#random())}` as ContainerId;
    const isDown = this.#random() < 0.02;
    return {
      id,
      name: `${app.stack}-${app.app}-${replica}-${id.slice(-4).toLowerCase()}`,
      ...app,
      appUid: `ap_${app.app}`,
      cluster: 'default',
      version: 1,
      replica,
      specHash: 'f'.repeat(16),
      operationId: `op_${'0'.repeat(26)}` as OperationId,
      image: `127.0.0.1:5000/${app.stack}/${app.app}:1`,
      memoryBytes: 256 * MiB * 2 ** Math.floor(this.#random() * 3),
      cpuMilli: 250 * (1 + Math.floor(this.#random() * 4)),
      ports: [{ container: 80, host: 20_000 + Math.floor(this.#random() * 9_000), protocol: 'tcp' }],
      phase: isDown ? 'backoff' : 'running',
      wanted: 'running',
      health: isDown ? 'none' : 'healthy',
      ready: !isDown,
      restarts: isDown ? 4 : 0,
      ...(isDown
        ? { exitCode: 1, reason: { code: 'container-exited', detail: 'It exits with code 1 after 2 s.' } }
        : {}),
      createdAt: new Date(startMs).toISOString(),
      startedAt: new Date(startMs + 2_000).toISOString(),
      hostId: host.id,
      hostName: host.name,
      hostStatus: host.status,
    };
  }

  #random(): number {
    this.#seed = (this.#seed * 16_807) % 2_147_483_647;
    return this.#seed / 2_147_483_647;
  }
}
