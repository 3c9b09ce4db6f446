import { expect } from 'vitest';
import type { UpdatePolicyChange, UpdateRequest } from '../../../../protocol/schemas/data/update.ts';
import type { MemoryMesh, MemoryMeshOptions } from '../../../framework/memory-mesh.ts';
import { begin, onMesh } from '../../framework/agent-scenario.ts';
import { stackOn } from '../../stacks/deploys/stack-scenario.ts';
import { filesOf } from '../forks/fork-scenario.ts';
import { CHECK, type Flaw, Publisher } from './update-scenario.ts';

export const IMAGE = 'acme/shop:1';
/** The mesh asks a registry for a tag at most once in this time. */
export const TAG_CACHE_MS = 5_000;
export const WEB = `image: "${IMAGE}", volumes: ["one:/data"]`;
export const CHECKED = `x-shoal: { updateCheck: ${JSON.stringify(CHECK)} }`;

function shopOn(mesh: MemoryMesh) {
  const hub = new Publisher(mesh);
  const shop = {
    mesh,
    hub,
    stack: stackOn(mesh),
    /** The host that takes the requests. */
    via: 1,
    platform: () => mesh.host(shop.via).platform,
    publish: (name: string, flaw?: Flaw) => hub.publish(IMAGE, name, flaw),
    set: (change: UpdatePolicyChange) => mesh.run(shop.via, { kind: 'updates.set', stack: 'shop', ...change }),
    status: () => shop.platform().updates.of('shop') ?? expect.unreachable('the stack is gone'),
    states: () => Object.fromEntries(shop.status().images.map(({ app, state }) => [app, state])),
    start: (request: UpdateRequest = {}) => begin(mesh, shop.via, { kind: 'updates.start', stack: 'shop', ...request }),
    /** Waits for an update, and returns why it has failed. */
    async ended(id: string): Promise<string | undefined> {
      const { problem } = await mesh.finished(shop.via, id, 900_000);
      await mesh.advance(2_000);
      return problem?.detail;
    },
    async update(request?: UpdateRequest): Promise<string | undefined> {
      await mesh.advance(TAG_CACHE_MS);
      return shop.ended(await shop.start(request));
    },
    problems: () =>
      shop
        .platform()
        .problems.find()
        .filter(({ stack }) => stack === 'shop'),
    problemKinds: () => shop.problems().map(({ kind }) => kind),
    causes: () =>
      shop
        .platform()
        .stacks.get('shop')
        ?.item.deploys?.map(({ cause }) => cause)
        .reverse(),
    /** Lists the records, containers and Docker volumes of trials. */
    leftovers: () =>
      [
        ...['stacks/', 'apps/', 'volumes/', 'routes/'].flatMap((prefix) =>
          mesh.host(shop.via).services.catalog.keys(prefix as never),
        ),
        ...mesh.running.flatMap(({ engine }) => [
          ...engine.volumes.keys(),
          ...engine.containers.map(({ name }) => name),
        ]),
      ].filter((key) => key.includes('-trial-')),
    reaches: (id: string, step: string) =>
      mesh.until(
        step,
        () =>
          shop
            .platform()
            .operation(id)
            ?.steps.some(({ name, since }) => name === step && since) === true,
        300_000,
      ),
  };
  return shop;
}

export type Shop = ReturnType<typeof shopOn>;

interface ShopOptions extends Partial<MemoryMeshOptions> {
  /** Default: `web`, with a volume. */
  readonly services?: Record<string, string>;
  readonly team?: string;
}

/** Runs a scenario with the stack `shop`, whose app `web` runs the version `v1`. Its trials are short. */
export const withShop = (
  { services = { web: WEB }, team, ...options }: ShopOptions,
  play: (shop: Shop) => Promise<void>,
) =>
  onMesh({ hosts: 1, latencyMs: 2, memoryBytes: 2 ** 33, ...options }, async (mesh) => {
    const shop = shopOn(mesh);
    await mesh.run(1, { kind: 'stack.put', stack: 'shop' });
    if (team !== undefined) {
      await mesh.addTeam(team);
      await mesh.run(1, { kind: 'owner.set', type: 'stack', name: 'shop', team, from: null });
    }
    shop.publish('v1');
    await shop.stack.up(services);
    if (services.web?.includes('one:')) filesOf(mesh, 'shop/web').set('orders', '3');
    await shop.set({ healthyForMs: 5_000 });
    await mesh.advance(TAG_CACHE_MS);
    await play(shop);
  });
