import { describe, expect, it } from 'vitest';
import { hostIntentRecords } from '../../agent/foundation/hosts/records.ts';
import { type Log, silentLog } from '../../agent/foundation/lib/log.ts';
import { stewardKeyOf } from '../../agent/storage/volumes/records.ts';
import { stackRecords } from '../../agent/workloads/apps/records.ts';
import { labelKeys } from '../../agent/workloads/runtime/labels.ts';
import type { MemoryMesh } from '../framework/memory-mesh.ts';
import { newerBuild } from '../framework/newer-build.ts';
import { webhookChannel } from '../framework/put-command.ts';
import {
  begin,
  deployed,
  deployOf,
  drain,
  onEngines,
  onMesh,
  seeds,
  settledAt,
} from '../sim/framework/agent-scenario.ts';
import { watching } from '../sim/framework/watch-app.ts';
import { onHost, powerOff, reached, runOf, starts } from '../sim/inspection/jobs/job-scenario.ts';
import { data, insertRows, onData, onlyReplica } from '../sim/storage/volumes/scenario.ts';

const newer = await newerBuild();

const WEB = 'apps/team/web';
const context = { actor: { id: 'admin', role: 'admin' as const }, signal: new AbortController().signal };

/** Host numbers. `twin` runs the same build as the steward. `successor`, the next steward, and `other` run the other build. */
type Roles = Record<'steward' | 'successor' | 'twin' | 'other', number>;

function rolesOf(mesh: MemoryMesh, key: string): Roles {
  const order: number[] = [];
  for (const _ of mesh.hosts)
    order.push(
      mesh.stewardOf(
        key,
        mesh.hosts.filter(({ number }) => !order.includes(number)),
      ),
    );
  const [steward = 0, successor = 0, twin = 0, other = 0] = order;
  return { steward, successor, twin, other };
}

async function upgrade(mesh: MemoryMesh, number: number): Promise<void> {
  await mesh.stopAgent(number);
  await mesh.restart(number, newer);
}

async function succeeded(mesh: MemoryMesh, id: string): Promise<void> {
  for (const { number } of mesh.running) {
    const { state, problem } = await mesh.finished(number, id, 180_000);
    expect(state, problem?.detail).toBe('succeeded');
  }
}

const versionsOf = (mesh: MemoryMesh, app: string) => onEngines(mesh, app).map((line) => line.split(' ')[1]);

/** Collects the hosts that send traffic to a container which no longer runs. */
function watchStaleRoutes(mesh: MemoryMesh): Set<string> {
  const stale = new Set<string>();
  mesh.clock.every(10, () => {
    const running = mesh.hosts.flatMap(({ engine }) => engine.containers.filter(({ state }) => state === 'running'));
    for (const { name, dataplane } of mesh.hosts)
      for (const { address } of dataplane.state?.apps.flatMap(({ endpoints }) => endpoints) ?? [])
        if (!running.some(({ labels }) => labels[labelKeys.address] === address)) stale.add(`${name} to ${address}`);
  });
  return stale;
}

describe.each(['older', 'newer'])('a simulated mesh of both builds, with a steward of the %s one', (build) => {
  const oldHosts = ({ steward, twin, successor, other }: Roles) =>
    build === 'older' ? ([steward, twin] as const) : ([successor, other] as const);

  /** Starts four hosts of the older build, and upgrades two. In the end, all must have the same catalog, and none may have logged a problem. */
  const scenario =
    (key: string | ((mesh: MemoryMesh) => string), play: (mesh: MemoryMesh, roles: Roles) => Promise<void>) =>
    async () => {
      for (const seed of seeds(3)) {
        const problems: unknown[] = [];
        const note = (...entry: unknown[]) => void problems.push(entry);
        const log: Log = { ...silentLog, warn: note, error: note, child: () => log };
        await onMesh({ hosts: 4, latencyMs: 10, seed, log }, async (mesh) => {
          const roles = rolesOf(mesh, typeof key === 'string' ? key : key(mesh));
          for (const { number } of mesh.hosts) if (!oldHosts(roles).includes(number)) await upgrade(mesh, number);
          await mesh.advance(5_000);
          for (const { platform } of mesh.hosts)
            expect(mesh.hosts.filter(({ name }) => platform.host(name)?.features?.includes('colours'))).toHaveLength(2);
          await play(mesh, roles);
          await mesh.until(
            'one catalog',
            () => new Set(mesh.running.map(({ disk }) => JSON.stringify(disk.catalog))).size === 1,
          );
          expect(problems, `seed ${seed}`).toEqual([]);
        });
      }
    };

  it(
    'deploys and updates an app, and stops no replica that still gets traffic',
    scenario(WEB, async (mesh, { other }) => {
      await deployed(mesh, other, deployOf('web', 4));
      await mesh.until('all endpoints', () =>
        mesh.hosts.every(({ dataplane }) => dataplane.state?.apps[0]?.endpoints.length === 4),
      );
      const stale = watchStaleRoutes(mesh);
      const id = await begin(mesh, other, deployOf('web', 4, { image: 'test:2' }));
      const hasEnded = () => mesh.host(other).platform.operation(id)?.state !== 'running';
      expect(await watching(mesh, 'web', 'the update', hasEnded)).toMatchObject({ minReady: 4 });
      await succeeded(mesh, id);
      expect([versionsOf(mesh, 'web'), [...stale]]).toEqual([Array(4).fill('v2'), []]);
    }),
  );

  it(
    'reports a lost host once, while senders of both builds take turns and are upgraded',
    scenario('notifications', async (mesh, roles) => {
      const bodies: { readonly incidents: readonly { readonly kind: string }[] }[] = [];
      mesh.postWebhook = async (_url, body) => void bodies.push(JSON.parse(body));
      await mesh.run(roles.other, webhookChannel(mesh.host(roles.other).platform));
      const lost = () =>
        bodies.flatMap(({ incidents }) => incidents).filter(({ kind }) => kind === 'host.agent-down').length;
      await mesh.stopAgent(roles.other);
      await mesh.until('the first message', () => lost() === 1, 120_000);
      await mesh.stopAgent(roles.steward);
      await mesh.until('the message of the successor', () => lost() === 2, 120_000);
      await mesh.restart(roles.steward, newer);
      for (const number of [roles.successor, roles.twin]) await upgrade(mesh, number);
      await mesh.restart(roles.other, newer);
      await mesh.advance(200_000);
      expect(lost()).toBe(2);
      expect(bodies.at(-1)).toMatchObject({ state: 'resolved', incidents: [] });
    }),
  );

  it(
    'reverts an update that fails',
    scenario(WEB, async (mesh, { other }) => {
      await deployed(mesh, other, deployOf('web', 4));
      const id = await begin(mesh, other, deployOf('web', 4, { command: ['sh', '-c', 'exit 7'] }));
      for (const { number } of mesh.hosts) expect(await mesh.finished(number, id)).toMatchObject({ state: 'failed' });
      await settledAt(mesh, 'web', 4);
      expect(versionsOf(mesh, 'web')).toEqual(Array(4).fill('v1'));
    }),
  );

  it(
    'replaces the replicas of a lost host',
    scenario(WEB, async (mesh, { other }) => {
      await deployed(mesh, other, deployOf('web', 4));
      powerOff(mesh, other);
      await settledAt(mesh, 'web', 4, mesh.running, 15_000);
    }),
  );

  it(
    'lets the other build finish an update when the steward is lost',
    scenario(WEB, async (mesh, { steward, other }) => {
      await deployed(mesh, other, deployOf('web', 4));
      const id = await begin(mesh, other, deployOf('web', 4, { image: 'test:2' }));
      await mesh.until('the first new replica', () => versionsOf(mesh, 'web').includes('v2'));
      powerOff(mesh, steward);
      await succeeded(mesh, id);
      await settledAt(mesh, 'web', 4);
      expect(versionsOf(mesh, 'web')).toEqual(Array(4).fill('v2'));
    }),
  );

  it(
    'keeps working when all clocks are stepped',
    scenario(WEB, async (mesh) => {
      for (const host of mesh.hosts) host.skewMs = 3_600_000;
      await mesh.advance(1_000);
      for (const { number } of mesh.hosts) await deployed(mesh, number, deployOf('web', number));
    }),
  );

  for (const [of, key] of [
    ['app', WEB],
    ['drain', (mesh: MemoryMesh) => hostIntentRecords.key(mesh.host(1).id)],
  ] as const) {
    it(
      `drains hosts of both builds, as the steward of the ${of}`,
      scenario(key, async (mesh, roles) => {
        await deployed(mesh, 1, deployOf('web', 4));
        for (const number of new Set([1, roles.twin, roles.other])) {
          await succeeded(mesh, await drain(mesh, roles.other, number));
          expect(onEngines(mesh, 'web', [mesh.host(number)])).toEqual([]);
        }
        await settledAt(mesh, 'web', 4);
      }),
    );
  }

  describe.each(['stays mixed', 'is upgraded meanwhile'])('that %s', (fate) => {
    async function finish(mesh: MemoryMesh, roles: Roles, id: string): Promise<void> {
      expect(mesh.host(roles.other).platform.operation(id)?.state).toBe('running');
      if (fate !== 'stays mixed') for (const number of oldHosts(roles)) await upgrade(mesh, number);
      await succeeded(mesh, id);
    }

    it(
      'starts each replica of an update once',
      scenario(WEB, async (mesh, roles) => {
        await deployed(mesh, roles.twin, deployOf('web', 4));
        const id = await begin(mesh, roles.twin, deployOf('web', 4, { image: 'test:2' }));
        await mesh.until('the first new replica', () => versionsOf(mesh, 'web').includes('v2'));
        await finish(mesh, roles, id);
        expect([versionsOf(mesh, 'web'), starts(mesh)]).toEqual([Array(4).fill('v2'), 8]);
      }),
    );

    it(
      'moves a volume in both directions, with every row',
      scenario(stewardKeyOf('team'), async (mesh, roles) => {
        await deployed(mesh, roles.other, deployOf('db', 1, { volumes: [data] }));
        const checkRows = insertRows(mesh);
        const move = (to: number) =>
          begin(mesh, roles.other, { kind: 'volume.move', ...onData, toHostId: mesh.host(to).id });
        await mesh.advance(500);
        for (const to of [roles.twin, roles.other])
          if (onlyReplica(mesh).host.number !== to) await succeeded(mesh, await move(to));
        const id = await move(roles.twin);
        await mesh.advance(300);
        await finish(mesh, roles, id);
        expect(onlyReplica(mesh).host.number).toBe(roles.twin);
        checkRows();
      }),
    );

    it(
      'deploys, updates and removes a stack',
      scenario(stackRecords.key('shop'), async (mesh, roles) => {
        const up = async (via: number, image: string) => {
          const db = { image: 'test:1', volumes: ['data:/data'] };
          const web = { image, depends_on: ['db'], secrets: ['key'], ports: ['80:80'], deploy: { replicas: 4 } };
          const file = { services: { db, web }, volumes: { data: {} }, secrets: { key: { file: './key' } } };
          const compose = { files: { 'compose.yaml': JSON.stringify(file), key: 'secret' } };
          return begin(
            mesh,
            via,
            await mesh.settle(mesh.host(via).platform.stacks.deployCommand('shop', { compose }, context)),
          );
        };
        await succeeded(mesh, await up(roles.twin, 'test:1'));
        for (const { platform } of mesh.hosts) expect(platform.stacks.overrides('shop')).toEqual([]);
        const id = await up(roles.other, 'test:2');
        await mesh.until('the first new replica', () => versionsOf(mesh, 'web').includes('v2'));
        await finish(mesh, roles, id);
        expect([versionsOf(mesh, 'db'), versionsOf(mesh, 'web')]).toEqual([['v1'], Array(4).fill('v2')]);
        await succeeded(mesh, await begin(mesh, roles.other, { kind: 'stack.delete', stack: 'shop' }));
        expect([...onEngines(mesh, 'db'), ...onEngines(mesh, 'web')]).toEqual([]);
      }),
    );

    it(
      'runs a job once',
      scenario('apps/team/job', async (mesh, roles) => {
        await mesh.run(roles.other, runOf('sleep 10', onHost(roles.other)));
        await reached(mesh, roles.steward, 'running');
        if (fate !== 'stays mixed') for (const number of oldHosts(roles)) await upgrade(mesh, number);
        for (const { number } of mesh.hosts) expect(await reached(mesh, number)).toMatchObject({ state: 'succeeded' });
        expect(starts(mesh)).toBe(1);
      }),
    );
  });
});
