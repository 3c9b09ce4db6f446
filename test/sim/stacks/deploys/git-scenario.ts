import { stringify } from 'yaml';
import { catalogViewOf } from '../../../../agent/foundation/catalog/catalog.ts';
import type { FakeRepository } from '../../../../agent/stacks/builds/source/git-fake.ts';
import { retainedDeploysOf } from '../../../../agent/stacks/deploys/core/history.ts';
import { stackRecords } from '../../../../agent/workloads/apps/records.ts';
import { labelKeys } from '../../../../agent/workloads/runtime/labels.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { Push } from '../../../../protocol/schemas/stacks/git-stack.ts';
import type { GitStackRequest } from '../../../../protocol/schemas/stacks/git-stack-requests.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, onMesh } from '../../framework/agent-scenario.ts';
import { asAdmin } from '../../images/registry/image-scenario.ts';

// Virtual time would run on while an agent imports these.
await Promise.all([
  import('../../../../agent/stacks/builds/git-stacks/plan-commit.ts'),
  import('../../../../agent/stacks/deploys/source/load-request.ts'),
  import('ssh2'),
  import('tar-stream'),
]);

export const url = 'https://git.test/shop.git';
export const Dockerfile = 'FROM scratch\nARG MODE\nCOPY . /app\n';
export type Files = NonNullable<Parameters<FakeRepository['commit']>[0]>;

/** Returns a Compose file in which `web` and `worker` share a build, and `api` has its own. Null leaves a service out. */
export function composeWith(changes: Record<string, object | null> = {}, top: object = {}): Files {
  const builds: Record<string, string> = { web: 'web', worker: 'web', api: 'api' };
  const services = Object.keys({ ...builds, ...changes })
    .filter((name) => changes[name] !== null)
    .map((name) => [name, { build: builds[name] ?? 'api', mem_limit: '16m', restart: 'always', ...changes[name] }]);
  return { 'compose.yaml': stringify({ services: Object.fromEntries(services), ...top }) };
}

/** A fake engine pulls only the images that it is told about. */
export function pullBuiltImages(mesh: MemoryMesh, pullable: string[], hosts = mesh.hosts): void {
  for (const host of hosts)
    host.services.catalog.onChange((keys) => {
      for (const key of keys)
        if (key.startsWith('manifests/'))
          pullable.push(key.replace('manifests', '127.0.0.1:5000').replace('/sha256', '@sha256'));
    });
}

/** Drives the stack `shop` through a host that is not its steward. */
function shopOn(mesh: MemoryMesh, pullable: string[]) {
  const steward = mesh.stewardOf(stackRecords.key('shop'));
  const via = (steward % mesh.hosts.length) + 1;
  const { platform } = mesh.host(via);
  const repository = mesh.git.repository(url);
  pullBuiltImages(mesh, pullable);
  let secret = '';
  let sent = 0;
  const shop = {
    mesh,
    steward,
    via,
    platform,
    repository,
    first: repository.commit(
      {
        ...composeWith(),
        'web/Dockerfile': Dockerfile,
        'web/code': 'web',
        'api/Dockerfile': Dockerfile,
        'api/code': 'api',
      },
      { subject: 'Open the shop' },
    ),
    git: () => platform.gitStacks.get('shop'),
    stack: () => platform.stacks.list().find(({ name }) => name === 'shop'),
    /** Newest first. */
    deploys: () => platform.stacks.get('shop')?.item.deploys ?? [],
    commits: () =>
      retainedDeploysOf(catalogViewOf(mesh.host(via).services.catalog), 'shop').map(({ commit }) => commit),
    builds: () => platform.builds.list('shop'),
    run: (command: Command) => mesh.run(via, command),
    perform: async (command: Command) => (await mesh.finished(via, await begin(mesh, via, command))).state,
    /** Returns the ids of the running containers, of one service or of all. */
    containers: (app?: string) =>
      mesh.hosts
        .flatMap(({ engine }) => engine.containers)
        .filter(({ labels, state }) => state === 'running' && (app === undefined || labels[labelKeys.app] === app))
        .map(({ engineId }) => engineId),
    spec(app: string) {
      const number = platform.app('shop', app)?.item.deployments[0]?.version;
      return platform.versions('shop', app).find((version) => version.number === number)?.spec;
    },
    async save(request: GitStackRequest) {
      for (const command of await mesh.settle(platform.gitStacks.connectCommands('shop', request, asAdmin)))
        await shop.run(command);
    },
    async connect(request: GitStackRequest = { url, head: true }) {
      await shop.save(request);
      return shop.reached();
    },
    /** Waits until the latest push is in one of some states, by default until it has ended or waits for a member. */
    async reached(commit?: string, states: Push['state'][] = ['succeeded', 'failed', 'waiting']): Promise<Push> {
      const latest = () => shop.git().push as Push;
      await mesh.until(
        `a push that is ${states}`,
        () => latest().commit === (commit ?? latest().commit) && states.includes(latest().state),
        300_000,
      );
      return latest();
    },
    async deliver(ref = 'refs/heads/main', id = `d${++sent}`, token?: string) {
      if (secret === '') {
        const generated = platform.webhooks.generate({ stack: 'shop' });
        await shop.run(generated.command);
        secret = generated.secret;
      }
      const headers = { 'x-gitlab-token': token ?? secret, 'idempotency-key': id };
      const request = { headers, body: Buffer.from(JSON.stringify({ ref })) };
      return (await mesh.settle(platform.webhooks.receive('shop', request, asAdmin.signal))).status;
    },
    async push(files: Files, states?: Push['state'][]) {
      const commit = repository.commit(files);
      await shop.deliver();
      return shop.reached(commit, states);
    },
    async confirm({ id, planDigest = '' }: Pick<Push, 'id' | 'planDigest'>) {
      await shop.run({ kind: 'git-stack.confirm', stack: 'shop', id, planDigest });
      return shop.reached();
    },
    /** Makes builds wait until the returned function is called. */
    holdBuilds() {
      const { promise, resolve } = Promise.withResolvers<void>();
      mesh.buildSteps = () => promise;
      return resolve;
    },
  };
  return shop;
}

export function onShop(play: (shop: ReturnType<typeof shopOn>) => Promise<void>, hosts = 2): Promise<void> {
  const registry: string[] = [];
  return onMesh({ hosts, registry, latencyMs: 2, memoryBytes: 2 ** 33 }, (mesh) => play(shopOn(mesh, registry)));
}
