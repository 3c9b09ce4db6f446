import { expect } from 'vitest';
import type { Mail } from '../../../../agent/health/notifications/send-mail.ts';
import { labelKeys } from '../../../../agent/workloads/runtime/labels.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import { notificationChannels } from '../../../../protocol/schemas/health/notification.ts';
import { smtp } from '../../../../protocol/schemas/health/notification-settings.ts';
import { LETS_ENCRYPT_DIRECTORY } from '../../../../protocol/schemas/traffic/certificate.ts';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { putCommand } from '../../../framework/put-command.ts';
import { putTarget } from '../../data/backups/scenario.ts';
import { Databases } from '../../data/databases/scenario.ts';
import { CHECK, Publisher } from '../../data/updates/update-scenario.ts';
import { deployed, deployOf } from '../../framework/agent-scenario.ts';
import { DAY_MS } from '../../framework/passing-time.ts';
import { context, stackOn } from '../../stacks/deploys/stack-scenario.ts';

export const IMAGE = 'acme/shop:1';
const DOMAIN = 'shop.example.com';
/** All schedules are due at this hour. The agents wake just before it. */
const HOUR = 3;
const WAKE_EARLY_MS = 5_000;
const AWAKE_MS = 20_000;
/** The agents stay awake this long after a problem has begun or ended, so that it is mailed as it would be on a real day. */
const MAIL_MS = 200_000;
const ORDER_EVERY_MS = 2_000;

const services = {
  web: `image: "${IMAGE}", pull_policy: daily, volumes: ["one:/data"],
    x-shoal: { routes: ["${DOMAIN}:80"], updateCheck: ${JSON.stringify(CHECK)} }`,
};

/** A shop on a simulated mesh, with its visitors and its owner's mailbox. It lives one day at a time. */
export class Year {
  readonly mesh: MemoryMesh;
  readonly hub: Publisher;
  readonly mails: (Mail & { readonly day: number })[] = [];
  /** Each pause of a container, as `STACK/APP on day N`. */
  readonly paused = new Set<string>();
  day = 0;
  /** The host to which the owner sends commands. */
  via = 1;
  /** The acknowledged orders, by the app that has stored them. */
  readonly #orders = { web: [] as string[], db: [] as string[] };
  readonly #startMs: number;
  #problemsOnLastDay = '';

  constructor(mesh: MemoryMesh) {
    this.mesh = mesh;
    this.#startMs = mesh.clock.nowMs();
    const plain = mesh.hosts.map(({ engine }) => engine.create.bind(engine));
    new Databases(mesh);
    for (const [index, { engine }] of mesh.hosts.entries()) {
      // `Databases` turns every container into a server.
      const asServer = engine.create;
      const asItIs = plain[index] ?? asServer;
      engine.create = (request, signal) => (request.image.includes('postgres') ? asServer : asItIs)(request, signal);
      const pause = engine.pause.bind(engine);
      engine.pause = (engineId, signal) => {
        const { labels = {} } = engine.containers.find((each) => each.engineId === engineId) ?? {};
        this.paused.add(`${labels[labelKeys.stack]}/${labels[labelKeys.app]} on day ${this.day}`);
        return pause(engineId, signal);
      };
    }
    this.hub = new Publisher(mesh);
    mesh.sendMail = async (_server, mail) => void this.mails.push({ ...mail, day: this.day });
  }

  get platform() {
    return this.mesh.host(this.via).platform;
  }

  run(command: Command) {
    return this.mesh.run(this.via, command);
  }

  /** Sets up what the guide "Going to production" does, and turns on updates. */
  async setUp(): Promise<void> {
    const { mesh, platform } = this;
    await this.run(
      putCommand(
        platform,
        smtp,
        {},
        {
          host: 'smtp.test',
          security: 'starttls',
          port: 587,
          isClearTextLoginAllowed: false,
          from: 'shoal@example.com',
        },
      ),
    );
    await this.run(
      putCommand(
        platform,
        notificationChannels,
        { name: 'ops' },
        { format: 'email', host: '', recipients: ['ann@example.com'] },
      ),
    );
    await this.run({ kind: 'acme.put', email: 'ops@example.com', directory: LETS_ENCRYPT_DIRECTORY });
    await putTarget(mesh, mesh.host(1));
    this.hub.publish(IMAGE, 'v0');
    await stackOn(mesh).up(services);
    const request = { name: 'db', engine: 'postgres', version: '17' } as const;
    const { operationId = '' } = await mesh.settle(platform.databases.create('shop', request, context));
    expect((await mesh.finished(1, operationId)).problem).toBeUndefined();
    await stackOn(mesh, 'blog').up({ blog: 'volumes: ["one:/data"]' });
    const { replicas: _, ...job } = deployOf('report', 1, { command: ['true'] });
    await deployed(mesh, 1, { ...job, schedule: `0 ${HOUR} * * *` });
    const schedule = { expression: `0 ${HOUR} * * *` };
    const drill = { schedule: { expression: `0 ${HOUR} 1 * *` } };
    await this.run({ kind: 'backup.schedule', schedule, places: ['mesh', 'main'] });
    await this.run({ kind: 'backup.schedule', stack: 'shop', drill });
    await this.run({ kind: 'updates.set', stack: 'shop', healthyForMs: 5_000 });
    mesh.clock.every(ORDER_EVERY_MS, () => this.#order());
    await this.#stayAwake();
  }

  /** Lives until a day. `onMorning` runs at the start of each. */
  async until(day: number, onMorning = (_day: number) => {}): Promise<void> {
    const { clock } = this.mesh;
    while (this.day < day) {
      this.day += 1;
      onMorning(this.day);
      clock.sleep(this.#startMs + this.day * DAY_MS + HOUR * 3_600_000 - WAKE_EARLY_MS - clock.nowMs());
      await this.#stayAwake();
      this.#checkCertificate();
    }
  }

  /** Returns the volumes of the running replicas of one of the shop's apps. A partition can cause a second one. */
  replicasOf(app: string): { readonly host: MemoryHost; readonly files: Map<string, string> }[] {
    return this.mesh.running.flatMap((host) =>
      host.engine.containers.flatMap(({ labels, state, volumes = {} }) => {
        const isOwn = state === 'running' && labels[labelKeys.stack] === 'shop' && labels[labelKeys.app] === app;
        const files = host.engine.volumes.get(Object.values(volumes)[0] ?? '')?.files;
        return isOwn && files ? { host, files } : [];
      }),
    );
  }

  /** Returns the acknowledged orders that an app does not serve. */
  missingOrders(app: 'web' | 'db'): string[] {
    const [replica, ...others] = this.replicasOf(app);
    expect(others).toEqual([]);
    const served = new Set(ordersIn(replica?.files));
    return this.#orders[app].filter((order) => !served.has(order));
  }

  problems(): string[] {
    return this.platform.problems.find().map(({ kind, subject }) => `${kind} ${subject}`);
  }

  /** Runs the agents until their work is done, and until a change of the problems has been mailed. */
  async #stayAwake(): Promise<void> {
    const { mesh } = this;
    const before = this.#problemsOnLastDay;
    const isIdle = () => mesh.running.every(({ services }) => services.catalog.runningOperations().length === 0);
    await mesh.advance(AWAKE_MS);
    // An operation may wait for a host that is away.
    for (let seconds = 0; !isIdle() && seconds < 120; seconds += 2) await mesh.advance(2_000);
    if (this.problems().join() !== before) await mesh.advance(MAIL_MS);
    this.#problemsOnLastDay = this.problems().join();
  }

  #order(): void {
    for (const app of ['web', 'db'] as const)
      for (const { files } of this.replicasOf(app)) {
        const order = `${this.day}.${this.#orders[app].length}`;
        addOrders(files, [order]);
        this.#orders[app].push(order);
      }
  }

  #checkCertificate(): void {
    const { notAfter = '' } = this.platform.certificates.list().find(({ source }) => source === 'acme') ?? {};
    expect(Date.parse(notAfter) - this.mesh.clock.nowMs(), `day ${this.day}`).toBeGreaterThan(14 * DAY_MS);
  }
}

/** The simulated PostgreSQL keeps its rows in this file too. */
export const ordersIn = (files: Map<string, string> | undefined): string[] =>
  (files?.get('rows') ?? '').split(' ').slice(1);

export function addOrders(files: Map<string, string> | undefined, orders: readonly string[]): void {
  files?.set('rows', [files.get('rows') ?? '', ...orders].join(' '));
}
