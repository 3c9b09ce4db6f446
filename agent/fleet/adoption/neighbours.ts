import { isDeepStrictEqual } from 'node:util';
import type { AdoptedProject, SharedNetworks } from '../../../protocol/schemas/fleet/adoption.ts';
import { extraName, PAUSE } from '../../../protocol/workloads/extra-containers.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import type { ContainerNames, EngineContainer } from '../../foundation/docker/engine.ts';
import { type Result, watch } from '../../foundation/lib/controllers/controller.ts';
import { runningOperationOf } from '../../stacks/deploys/core/stacks.ts';
import { adoptedProjectRecords } from '../../stacks/deploys/records.ts';
import type { OutsideNetworks } from '../../traffic/network/extension-points.ts';
import type { AdoptedHost } from './adopted-host.ts';
import { adoptionsOn, hasApps, isInstanceOf, readAdoption } from './core/adoptions.ts';
import type { AdoptionDeps } from './deps.ts';
import { isUp, listUnmanaged } from './old-containers.ts';
import { adoptionHostRecords } from './records.ts';

/** The ingress takes the ports of a proxy that has been down for this long. A restart or an upgrade is shorter. */
const PROXY_DOWN_MS = 30_000;
/** A container can get another address between two host records. */
const RECHECK_MS = 15_000;

type AppId = { readonly stack: string; readonly app: string };

/** Follows the containers that run beside this host's adopted stacks: their old ones, their neighbours and their proxy. */
export class Neighbours implements OutsideNetworks {
  readonly #deps: AdoptionDeps;
  readonly #host: AdoptedHost;
  /** The address of each name, by Docker network. */
  #names = new Map<string, Record<string, string>>();
  #proxyDownSinceMs: number | undefined;

  constructor(deps: AdoptionDeps, host: AdoptedHost) {
    this.#deps = deps;
    this.#host = host;
    const { catalog, controllers, hostChanges, hostId } = deps;
    let seen: unknown;
    const onContainers = () =>
      watch(hostChanges.record, (record) =>
        record.hostId !== hostId || isDeepStrictEqual(record.unmanaged, seen) ? [] : 'all',
      );
    // A second writer must not wait for the other work.
    controllers.define({
      name: 'adoption',
      watches: [watchRecords(catalog, [adoptedProjectRecords, adoptionHostRecords]), onContainers()],
      keys: () => (catalog.get(adoptionHostRecords.key(hostId)) ? ['old-containers', 'neighbours'] : []),
      requires: ['synced'],
      reconcile: (part, signal) => {
        seen = deps.view.recordOf(hostId)?.unmanaged;
        return part === 'neighbours' ? this.refresh(signal) : host.keepStopped(signal);
      },
    });
  }

  sharedBy({ stack, app }: AppId): SharedNetworks | undefined {
    const adoption = readAdoption(this.#deps.records, stack);
    return adoption?.hostId === this.#deps.hostId
      ? adoption.sharedNetworks.find((each) => each.app === app)
      : undefined;
  }

  networksOf(app: AppId): SharedNetworks['networks'] {
    return this.sharedBy(app)?.networks ?? [];
  }

  namesFor(app: AppId): Record<string, string> {
    return Object.assign({}, ...this.networksOf(app).map(({ name }) => this.#names.get(name)));
  }

  /** Reads who is on the shared networks, and ends what no longer has a purpose. */
  async refresh(signal: AbortSignal): Promise<Result> {
    const { engine, records, hostId, network } = this.#deps;
    const adoptions = adoptionsOn(records, hostId);
    const wanted = new Set(adoptions.flatMap(networkNamesOf));
    const isProxyFollowed = this.#host.state.proxy?.isStopped === false;
    const containers = wanted.size > 0 || isProxyFollowed ? await listUnmanaged(engine, signal) : [];
    const attached: (ContainerNames & { readonly container: EngineContainer })[] = [];
    for (const container of wanted.size > 0 ? containers : [])
      for (const each of await engine.networksOf(container.engineId, signal))
        if (wanted.has(each.network)) attached.push({ ...each, container });
    const running = attached.filter(({ container, address }) => isUp(container) && address !== '');
    const names = new Map(
      [...Map.groupBy(running, (each) => each.network)].map(([name, all]) => [
        name,
        Object.fromEntries(all.flatMap(({ names, address }) => names.map((each) => [each.toLowerCase(), address]))),
      ]),
    );
    if (!isDeepStrictEqual(names, this.#names)) network.wake();
    this.#names = names;
    const isProxyGone = isProxyFollowed && this.#isProxyGone(containers);
    await this.#host.change(({ stopped, restarts }) => ({
      networks: [...names.keys()].sort(),
      restarts: restarts.filter(({ id }) => stopped.includes(id)),
      ...(isProxyGone && { proxy: undefined }),
    }));
    for (const adoption of adoptions) {
      const hasNeighbours = attached.some((each) => networkNamesOf(adoption).includes(each.network));
      if (adoption.containers.length === 0 && !(hasNeighbours && hasApps(records, adoption.stack)))
        await this.#end(adoption, signal);
    }
    return wanted.size > 0 || isProxyFollowed ? { requeueAfterMs: RECHECK_MS } : undefined;
  }

  #isProxyGone(containers: readonly EngineContainer[]): boolean {
    const { clock, records, hostId } = this.#deps;
    const { proxy } = this.#host.state;
    const isExpected =
      containers.some((each) => isUp(each) && proxy && isInstanceOf(proxy.container, each)) ||
      adoptionsOn(records, hostId).some(({ stack }) => runningOperationOf(records, stack)?.kind === 'stack-adopt');
    this.#proxyDownSinceMs = isExpected ? undefined : (this.#proxyDownSinceMs ?? clock.monotonicMs());
    return clock.monotonicMs() - (this.#proxyDownSinceMs ?? Number.POSITIVE_INFINITY) >= PROXY_DOWN_MS;
  }

  /** Takes a stack's containers off the Docker networks, because they would restart there without their route to the mesh. */
  async #end(adoption: AdoptedProject, signal: AbortSignal): Promise<void> {
    const { engine, view, hostId, volumeHost } = this.#deps;
    const own = (view.recordOf(hostId)?.containers ?? []).filter(({ stack }) => stack === adoption.stack);
    for (const { app, name, extras } of own)
      for (const network of this.networksOf({ ...adoption, app }))
        await engine.disconnect(extras ? extraName(name, PAUSE) : name, network.name, signal);
    await volumeHost.write([{ key: adoptedProjectRecords.key(adoption.stack), value: undefined }]);
  }
}

const networkNamesOf = ({ sharedNetworks }: AdoptedProject): string[] =>
  sharedNetworks.flatMap(({ networks }) => networks.map(({ name }) => name));
