import assert from 'node:assert';
import { assemble } from '../../../agent/daemon/assemble.ts';
import { recordKinds } from '../../../agent/daemon/modules.ts';
import type { Log } from '../../../agent/foundation/lib/log.ts';
import { inRole } from '../../../agent/traffic/network/core/network-state.ts';
import { labelKeys } from '../../../agent/workloads/runtime/labels.ts';
import { FakeMachine } from '../../../agent/workloads/runtime/machine-fake.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { FakePatroni } from '../../framework/fake-patroni.ts';
import type { MemoryHost } from '../../framework/memory-host.ts';
import { MemoryMesh } from '../../framework/memory-mesh.ts';
import { createMeshRobot } from '../../framework/mesh-robot.ts';
import {
  descriptorOf,
  MANIFEST_TYPE,
  namedBy,
  pushing,
  putUpstream,
  type TestImage,
  testImage,
} from '../../sim/images/registry/image-scenario.ts';
import { armHostOf, type Layout, newcomersOf } from '../layout.ts';
import { SECRET_MARK } from '../test-app.ts';
import type {
  Answer,
  Fault,
  HttpRequest,
  ImageVariant,
  OldProjects,
  PullRequest,
  Target,
  Witness,
  World,
} from '../world.ts';
import { HostFaults, withFaults } from './faulty-adapters.ts';
import { oldProjectsOn, projectOf } from './old-projects.ts';
import { virtualizeRuntime } from './runtime.ts';
import type { SendToAgent } from './shared-api.ts';
import { filesOf, simulateDocker } from './simulated-docker.ts';

/** How long a client waits for a response. */
const CLIENT_TIMEOUT_MS = 120_000;
const BUILD_MS = 2_000;
/** Once all agents have been down for this long, time passes in steps of this size. No seed has such a long blackout. */
const SKIP_MS = 10 * 60_000;
const PAUSE_MS_MAX = 15_000;
/** The keys of the records that change although a request has changed nothing. */
const TRACES = /^(events|surplusevents|idempotency|usage|problems|reachability)\//;
const REBOOT_MS = 8_000;

/** Whole agents in this process, on a virtual clock that runs until the world is disposed of. */
export class SimulatedWorld implements World {
  adminToken = '';
  catalogChanges = 0;
  readonly backupTarget = {
    address: 's3:https://s3.test/backups',
    accessKeyId: 'id',
    secretAccessKey: `${SECRET_MARK}-of-the-bucket`,
    passphrase: `${SECRET_MARK}-of-the-backups`,
    isPassphraseStored: true,
  };
  readonly oldProjects: OldProjects;
  readonly #mesh: MemoryMesh;
  #patroni: FakePatroni | undefined;
  readonly #witness: Witness;
  readonly #api: SendToAgent;
  readonly #faults = new Map<HostId, HostFaults>();
  /** Ends the requests that an agent is serving. */
  readonly #onKill = new Map<MemoryHost, Set<() => void>>();
  /** The hosts that reboot, or whose agent is stopping or starting. */
  readonly #changing = new Map<MemoryHost, Promise<void>>();
  readonly #resources = new AsyncDisposableStack();
  /** The jumps of the clock that wait for the end of its current step. */
  readonly #jumps: (() => void)[] = [];

  private constructor(layout: Layout, witness: Witness, api: SendToAgent) {
    const { seed, hosts, workers, zones, latencyMs } = layout;
    const newcomers = newcomersOf(layout).map((name) => Number(name.slice(1)));
    this.#witness = witness;
    this.#api = api;
    this.#mesh = new MemoryMesh({
      seed,
      hosts: hosts + newcomers.length,
      newcomers,
      latencyMs,
      memoryBytes: 4 * 1024 ** 3,
      hasDiskMeters: true,
      workers: Array.from({ length: workers }, (_, index) => hosts - index),
      zones: zones > 1 ? Array.from({ length: hosts + newcomers.length }, (_, index) => `zone-${index % zones}`) : [],
      build: async (adapters) => {
        const services = await assemble({
          ...withFaults(adapters, (id) => this.#faultsOf(id), witness),
          ...(adapters.name === armHostOf(layout) && { machine: new FakeMachine({ arch: 'arm64' }) }),
          log: this.#logOf(adapters.name),
        });
        services.catalog.onChange((keys) => {
          if (keys.some((key) => !TRACES.test(key))) this.catalogChanges += 1;
        });
        return services;
      },
    });
    this.oldProjects = oldProjectsOn(this.#mesh);
  }

  static async start(layout: Layout, witness: Witness, api: SendToAgent): Promise<SimulatedWorld> {
    const world = new SimulatedWorld(layout, witness, api);
    await world.#start();
    return world;
  }

  async #start(): Promise<void> {
    const mesh = this.#mesh;
    const { clock } = mesh;
    const report = (error: unknown) =>
      this.#witness.defect(kindOfError(error), String((error as Error)?.stack ?? error));
    this.#resources.use(virtualizeRuntime(clock));
    for (const event of ['unhandledRejection', 'uncaughtException'] as const) {
      process.on(event, report);
      this.#resources.defer(() => void process.off(event, report));
    }
    for (const host of mesh.hosts) {
      simulateDocker(host, clock);
      host.volumeFiles.cloneMs = { live: 100, final: 100 };
      host.volumeFiles.closeMs = 400;
    }
    this.#patroni = new FakePatroni(mesh);
    for (const { engine } of mesh.hosts) reportUnknownCommands(engine, report);
    this.publishPostgres('');
    mesh.buildSteps = ({ target, secrets }) => {
      assert(secrets.size === 0 || !target.name.includes('-pr-'), 'the build of a preview got a secret');
      return this.sleep(BUILD_MS);
    };
    await mesh.startAgents();
    this.adminToken = await createMeshRobot(mesh, 'admin', 'admin');
    clock.every(500, () => this.#followOrders());
    let isRunning = true;
    const running = (async () => {
      let lastUpMs = clock.nowMs();
      while (isRunning) {
        await mesh.advance(50).catch(report);
        this.#jumps.shift()?.();
        if (mesh.running.length + this.#changing.size > 0) lastUpMs = clock.nowMs();
        else if (clock.nowMs() - lastUpMs > SKIP_MS) clock.sleep(SKIP_MS);
      }
    })();
    this.#resources.defer(async () => {
      isRunning = false;
      await running;
      mesh.stop();
    });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#resources.disposeAsync();
  }

  /** The hosts behind the world, for a test that must reach into them. */
  get mesh(): MemoryMesh {
    return this.#mesh;
  }

  nowMs(): number {
    return this.#mesh.clock.nowMs();
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.#mesh.clock.after(ms, resolve));
  }

  /** Lets time pass at once, as if all hosts were suspended. Each timer that has become due then fires once. */
  async jump(ms: number): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#jumps.push(() => resolve(this.#mesh.clock.sleep(ms)));
    await promise;
  }

  /** Lets Patroni treat the replicas on these hosts, and no others, as cut off from the majority of their cluster. */
  isolateReplicas(hosts: readonly string[]): void {
    this.#patroni?.lost.clear();
    for (const name of hosts) this.#patroni?.lost.add(this.#host(name));
  }

  send(name: string, request: HttpRequest) {
    return this.#onAgent(name, ({ platform }) => this.#api({ platform, log: this.#logOf(name) }, request));
  }

  async pushImage(
    name: string,
    token: string,
    repository: string,
    tag: string,
    variant?: ImageVariant,
  ): Promise<boolean> {
    const push = async (host: MemoryHost) => {
      const caller = await host.services.registry.authorize(
        { token, address: '127.0.0.1', isMirrored: false },
        'image.push',
        repository,
      );
      await pushing(host, imageOf(variant ?? { name: tag }), repository, tag, caller);
      return true;
    };
    return (await this.#onAgent(name, push).catch(() => false)) === true;
  }

  publishPostgres(build: string): void {
    for (const tag of ['17', '17.2', '18'])
      putUpstream(
        this.#mesh,
        testImage(`postgres:${tag}${build}`, 100),
        'library/postgres',
        tag,
        'https://registry-1.docker.io',
      );
  }

  digestOf(variant: ImageVariant): string {
    return imageOf(variant).digest;
  }

  pushesTo(url: string): number {
    return this.#mesh.upstream.requests.filter(({ kind, name }) => kind === 'push' && name.startsWith(url)).length;
  }

  /** Runs a client's request. It gets no response if the agent is down, dies or takes too long. */
  async #onAgent<T>(name: string, work: (host: MemoryHost) => Promise<T>): Promise<T | undefined> {
    const host = this.#host(name);
    if (host.agent === undefined || this.#changing.has(host)) return undefined;
    const { promise: ended, resolve } = Promise.withResolvers<undefined>();
    const end = () => resolve(undefined);
    const waiting = this.#onKill.get(host) ?? new Set();
    this.#onKill.set(host, waiting.add(end));
    const cancel = this.#mesh.clock.after(CLIENT_TIMEOUT_MS, end);
    const frozen = this.#faultsOf(host.id).awake();
    try {
      return await Promise.race([frozen ? frozen.then(() => work(host)) : work(host), ended]);
    } finally {
      cancel();
      waiting.delete(end);
    }
  }

  async write(name: string, target: Target, row: string): Promise<Answer | undefined> {
    const via = this.#host(name);
    const answer = await this.#forward(via, target, row);
    const route = via.proxy.state?.routes.find(({ host }) => host !== undefined && host === target.domain);
    if (route !== undefined && !via.dataplane.isDown && !this.#faultsOf(via.id).isFrozen) {
      const reason = route.backend.endpoints.length === 0 ? 'no-replica' : 'refused';
      via.proxy.serve(route.id, { requests: 1, errors: answer ? 0 : 1, latencyMs: 1, reason });
    }
    return answer;
  }

  async #forward(via: MemoryHost, { stack, app, domain }: Target, row: string): Promise<Answer | undefined> {
    const { clock, hosts, network } = this.#mesh;
    const endpoints =
      domain === undefined
        ? inRole(via.dataplane.state?.apps.find((each) => each.stack === stack && each.app === app))?.endpoints
        : via.proxy.state?.routes.find((route) => route.host === domain && !route.skipReason)?.backend.endpoints;
    const open = endpoints?.filter(({ weight }) => weight > 0) ?? [];
    const { address } = open[Math.floor(clock.random() * open.length)] ?? {};
    const isUp = (host: MemoryHost) => !host.dataplane.isDown && !this.#faultsOf(host.id).isFrozen;
    const isCut = (a: MemoryHost, b: MemoryHost) =>
      network.isCut(a.id, b.id) || this.#faultsOf(a.id).unreachable.includes(b.id);
    for (const host of hosts) {
      if (!isUp(via) || !isUp(host) || isCut(via, host) || isCut(host, via)) continue;
      const find = (wanted: string) =>
        host.engine.containers.find(({ labels, state }) => labels[labelKeys.address] === address && state === wanted);
      // A request waits while a backup pauses the container.
      for (let waitedMs = 0; find('paused') && waitedMs < PAUSE_MS_MAX; waitedMs += 100) await this.sleep(100);
      const container = find('running');
      if (container === undefined || !isUp(host)) continue;
      if (container.health === 'starting') return undefined;
      const files = filesOf(host, container);
      if (files !== undefined && host.disk.isFull) return undefined;
      const append = () => files?.set('rows', `${files.get('rows') ?? ''}${row}\n`);
      if (!this.#patroni?.commit(host, container, append)) return undefined;
      const { labels, engineId } = container;
      return {
        stack: labels[labelKeys.stack] ?? '',
        app: labels[labelKeys.app] ?? '',
        replica: Number(labels[labelKeys.replica]),
        release: host.engine.startedWith(engineId).env.RELEASE ?? '',
        rows: files?.get('rows'),
      };
    }
    return undefined;
  }

  gitUrlOf(repository: string): string {
    return `https://git.test/acme/${repository}.git`;
  }

  commit(name: string, files: Readonly<Record<string, string>>, pullRequest?: PullRequest): string {
    const { git, forges } = this.#mesh;
    const repository = git.repository(this.gitUrlOf(name));
    if (pullRequest === undefined) return repository.commit(files);
    const { number } = pullRequest;
    const commit = repository.commit(files, { branch: `change-${number}` });
    repository.refs.set(`refs/pull/${number}/head`, commit);
    forges.pullRequests.set(number, {
      ...pullRequest,
      commit,
      isOpen: true,
      branch: 'main',
      title: 'Fix',
      author: 'al',
    });
    return commit;
  }

  tag(repository: string, name: string, commit: string): void {
    this.#mesh.git.repository(this.gitUrlOf(repository)).tag(name, commit);
  }

  closePullRequest(number: number): void {
    const { pullRequests } = this.#mesh.forges;
    const found = pullRequests.get(number);
    if (found !== undefined) pullRequests.set(number, { ...found, isOpen: false });
  }

  async containers() {
    return this.#mesh.hosts.flatMap(({ name: host, engine }) =>
      engine.containers
        .filter((each) => !projectOf(each))
        .map(({ engineId, image, labels, state, health, startedAt, volumes = {} }) => ({
          host,
          engineId,
          image,
          labels,
          isRunning: state === 'running' || state === 'paused',
          isStarting: health === 'starting',
          startedAt,
          release: engine.startedWith(engineId).env.RELEASE ?? '',
          volume: Object.values(volumes)[0],
          mounts: volumes,
          request: engine.requestOf(engineId),
        })),
    );
  }

  async volumes() {
    return this.#mesh.hosts.flatMap(({ name: host, engine }) =>
      [...engine.volumes].map(([name, { files }]) => ({ host, name, files, rows: files.get('rows') ?? '' })),
    );
  }

  catalogKeys(name: string): readonly string[] {
    const { agent } = this.#host(name);
    return recordKinds.flatMap((kind) => agent?.services.catalog.keys(`${kind.name}/` as never) ?? []);
  }

  proxyRoutes(name: string) {
    return this.#host(name).proxy.state?.routes ?? [];
  }

  async join(name: string, via: string, token: string): Promise<boolean> {
    const host = this.#host(name);
    const admit = ({ number }: MemoryHost) => this.#mesh.join(host.number, number, token).then(() => true);
    if (!(await this.#onAgent(via, admit).catch(() => false))) return false;
    await this.#change(host, () => this.#boot(host));
    return true;
  }

  async inject(fault: Fault): Promise<() => Promise<void>> {
    if ('from' in fault) return this.#cut(fault);
    const host = this.#host(fault.host);
    await this.#changing.get(host);
    const own = this.#faultsOf(host.id);
    const { engine, disk, diskMeter, volumeFiles } = host;
    const boot = () => this.#change(host, () => this.#boot(host));
    switch (fault.kind) {
      case 'power-cut':
        this.#powerOff(host);
        return boot;
      case 'kill-agent':
        this.#kill(host);
        return boot;
      case 'stop-agent':
        await this.#change(host, () => this.#stop(host));
        return boot;
      case 'crash-after':
        own.fuse = { left: fault.count, of: fault.of, kill: () => this.#kill(host) };
        return async () => {
          own.fuse = undefined;
          if (host.agent === undefined) await boot();
        };
      case 'kill-engine':
        engine.crash();
        return async () => engine.recover();
      case 'freeze':
        own.freeze();
        return async () => own.thaw();
      case 'full-disk':
        [disk.isFull, volumeFiles.freeBytes] = [true, 0];
        diskMeter.uses.set('filler', { bytes: diskMeter.total.bytes });
        return async () => {
          diskMeter.uses.delete('filler');
          [disk.isFull, volumeFiles.freeBytes] = [false, Number.POSITIVE_INFINITY];
        };
      case 'lose-messages':
        return setting(own, 'lossPercent', fault.percent);
      case 'delay-messages':
        return setting(own, 'delayMs', fault.ms);
      case 'step-clock':
        return setting(host, 'skewMs', fault.ms);
    }
  }

  /** A cut drops packets silently. In a partition, connections also break, as they do after their timeout. */
  #cut({ kind, from, to }: Extract<Fault, { from: unknown }>): () => Promise<void> {
    const { network, pieces } = this.#mesh;
    const pairs = from.flatMap((a) => to.map((b) => [this.#host(a).id, this.#host(b).id] as const));
    const directions = kind === 'partition' ? [...pairs, ...pairs.map(([a, b]) => [b, a] as const)] : pairs;
    const isCut = (a: HostId, b: HostId) => this.#faultsOf(a).unreachable.includes(b);
    const apply = () => {
      for (const [a, b] of pairs) {
        network[isCut(a, b) && isCut(b, a) ? 'cut' : 'heal'](a, b);
        pieces[isCut(a, b) || isCut(b, a) ? 'cut' : 'heal'](a, b);
      }
    };
    for (const [a, b] of directions) this.#faultsOf(a).unreachable.push(b);
    apply();
    return async () => {
      for (const [a, b] of directions) {
        const { unreachable } = this.#faultsOf(a);
        unreachable.splice(unreachable.indexOf(b), 1);
      }
      apply();
    };
  }

  /** Does what the reboot service of each machine does. */
  #followOrders(): void {
    for (const host of this.#mesh.running) {
      const { maintainer, name } = host;
      const own = this.#faultsOf(host.id);
      if (maintainer.pending === undefined || this.#changing.has(host) || own.isFrozen || own.fuse || host.disk.isFull)
        continue;
      maintainer.finish();
      const isBack = this.#witness.reboots(name);
      void this.#change(host, async () => {
        await host.services.shutDown();
        await this.#stop(host);
        this.#powerOff(host);
        await this.sleep(REBOOT_MS);
        await this.#boot(host);
      }).then(isBack);
    }
  }

  async #change(host: MemoryHost, work: () => Promise<void>): Promise<void> {
    const changed = Promise.resolve(this.#changing.get(host)).then(work);
    this.#changing.set(host, changed);
    await changed;
    if (this.#changing.get(host) === changed) this.#changing.delete(host);
  }

  async #stop(host: MemoryHost): Promise<void> {
    await host.agent?.services.stop();
    this.#kill(host);
  }

  #kill(host: MemoryHost): void {
    this.#mesh.kill(host.number);
    for (const end of this.#onKill.get(host) ?? []) end();
  }

  #powerOff(host: MemoryHost): void {
    this.#kill(host);
    host.engine.crash();
    host.dataplane.isDown = true;
    host.secretFiles.files.clear();
    host.maintainer.boots += 1;
  }

  async #boot(host: MemoryHost): Promise<void> {
    if (host.dataplane.isDown) host.engine.recover();
    host.dataplane.isDown = false;
    if (host.agent === undefined) await this.#mesh.boot(host.number);
  }

  #host(name: string): MemoryHost {
    return this.#mesh.host(Number(name.slice(1)));
  }

  #faultsOf(hostId: HostId): HostFaults {
    const faults = this.#faults.get(hostId) ?? new HostFaults();
    this.#faults.set(hostId, faults);
    return faults;
  }

  #logOf(host: string, context: object = {}): Log {
    const at = (level: string) => (fields: object, message: string) =>
      this.#witness.log(host, level, `${message} ${JSON.stringify({ ...context, ...fields }, describeErrors)}`);
    const child = (fields: object) => this.#logOf(host, { ...context, ...fields });
    return { debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error'), child };
  }
}

function imageOf({ name, architecture }: ImageVariant): TestImage {
  const image = testImage(`app:${name}`, 100);
  if (architecture === undefined) return image;
  const config = Buffer.from(JSON.stringify({ os: 'linux', architecture }));
  const content = {
    config: descriptorOf(config, 'application/vnd.oci.image.config.v1+json'),
    layers: image.layers.map((bytes) => descriptorOf(bytes)),
  };
  return namedBy(MANIFEST_TYPE, content, { config, layers: image.layers });
}

/** An agent would retry a command that a fake does not know, or take its failure for that of a container. */
function reportUnknownCommands(engine: MemoryHost['engine'], report: (error: unknown) => void): void {
  const exec = engine.exec.bind(engine);
  engine.exec = (...args) =>
    exec(...args).catch((error: unknown) => {
      if (error instanceof assert.AssertionError) report(error);
      throw error;
    });
}

function setting<Name extends string>(target: Record<Name, number>, name: Name, value: number): () => Promise<void> {
  target[name] = value;
  return async () => {
    target[name] = 0;
  };
}

const describeErrors = (_key: string, value: unknown) =>
  value instanceof Error
    ? value.name === 'ShoalError'
      ? value.message
      : value.stack?.split('\n', 4).join(' ')
    : value;

const kindOfError = (error: unknown) =>
  String(error)
    .replace(/seed \d+, [\d.]+ s after the start: /, '')
    .replaceAll(/\d+/g, 'N')
    .slice(0, 80);
