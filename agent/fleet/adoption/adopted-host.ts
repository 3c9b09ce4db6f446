import { isDeepStrictEqual } from 'node:util';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { AdoptedProject, AdoptionHost, OldContainer } from '../../../protocol/schemas/fleet/adoption.ts';
import { stackIdOf } from '../../foundation/catalog/core/stack-id.ts';
import { timestamp } from '../../foundation/catalog/core/verdict.ts';
import { directoryVolume } from '../../foundation/docker/directory-volume.ts';
import type { EngineContainer } from '../../foundation/docker/engine.ts';
import { KeyedQueue } from '../../foundation/lib/keyed-queue.ts';
import { failureOf } from '../../foundation/operations/steps.ts';
import { labelKeys } from '../../workloads/runtime/labels.ts';
import { lostVolumesOf } from './core/adopted-volumes.ts';
import { adoptionsOn, hasApps, isInstanceOf, isKept, isOfProject, readAdoptionHost } from './core/adoptions.ts';
import type { AdoptionDeps } from './deps.ts';
import { isUp, listUnmanaged, removeOld, startOld, stopOld } from './old-containers.ts';
import { adoptionHostRecords } from './records.ts';

/** How long the host waits for records, and for the stack's containers to stop. */
const WAIT_MS = 11 * 60_000;
const RESTARTS_MAX = 16;
const WAITING_MAX = 64;

const hasWebPort = ({ ports }: OldContainer): boolean => ports.includes('tcp/80') || ports.includes('tcp/443');

/** Groups containers so that each group needs only those before it. */
const inStartOrder = (containers: readonly OldContainer[]): OldContainer[][] =>
  [...Map.groupBy(containers, ({ depth = 0 }) => depth)].sort(([a], [b]) => a - b).map(([, group]) => group);

/** Does this host's part of adoptions: it stops the old containers, keeps them stopped, and starts or removes them. */
export class AdoptedHost {
  readonly #deps: AdoptionDeps;
  readonly #queue = new KeyedQueue(WAITING_MAX);
  /** The running unmanaged containers that belong to no project in `stopped`. */
  readonly #unrelated = new Set<string>();

  constructor(deps: AdoptionDeps) {
    this.#deps = deps;
  }

  get state(): AdoptionHost {
    return readAdoptionHost(this.#deps.records, this.#deps.hostId);
  }

  /** Changes this host's record. */
  change(changeOf: (state: AdoptionHost) => Partial<Record<keyof AdoptionHost, unknown>>): Promise<void> {
    const { hostId, volumeHost, network } = this.#deps;
    return this.#queue.run('record', async () => {
      const value: object = JSON.parse(JSON.stringify({ ...this.state, ...changeOf(this.state) }));
      if (isDeepStrictEqual(value, this.state)) return;
      await volumeHost.write([{ key: adoptionHostRecords.key(hostId), value }]);
      this.#unrelated.clear();
      network.wake();
    });
  }

  /** Checks the old containers and volumes, and makes a Docker volume of each directory. It stops nothing. */
  async prepare({ containers, volumes, hostName: host }: AdoptedProject, signal: AbortSignal): Promise<void> {
    const { engine } = this.#deps;
    for (const { id, name } of containers.filter(({ service }) => service === undefined))
      if ((await engine.inspect(id, signal))?.name !== name)
        throw new ShoalError('conflict', msg('adoption.container-gone', { name }));
    for (const { dockerName: name, directory } of volumes) {
      if (directory !== undefined) await engine.createVolume(directoryVolume(name, directory), signal);
      else if (!(await engine.findVolume(name, signal))?.isPlain)
        throw new ShoalError('not-found', msg('volumes.adopt-not-found', { name, host }));
    }
  }

  /** Stops the old containers, and the proxy if the ingress replaces it. */
  async takeOver(adoption: AdoptedProject, signal: AbortSignal): Promise<void> {
    const { records, volumeHost } = this.#deps;
    const { id, containers, proxy, sharedNetworks } = adoption;
    // Without their records, this host would offer empty volumes to the new containers.
    if (!(await volumeHost.waitUntil(() => lostVolumesOf(records, adoption).length === 0, WAIT_MS, signal)))
      throw new ShoalError('not-ready', msg('catalog.not-synced'));
    await this.#queue.run('containers', async () => {
      const shared = sharedNetworks.flatMap(({ networks }) => networks.map(({ name }) => name));
      await this.change((state) => ({
        networks: [...new Set([...state.networks, ...shared])].sort(),
        ...(proxy && { proxy: { container: proxy.container, isStopped: false } }),
      }));
      const others =
        proxy?.stops && containers.every(({ name }) => name !== proxy.container.name) ? [proxy.container] : [];
      // A server that loses its database during a request can take its whole grace period to stop.
      for (const group of inStartOrder([...containers, ...others]).reverse()) {
        // All must have ended before a failure leads to their start.
        const failures = await Promise.all(group.map((old) => failureOf(stopOld(this.#deps, old, signal))));
        for (const failure of failures) if (failure) throw failure;
      }
      await this.change((state) => ({
        stopped: [...new Set([...state.stopped, id])],
        ...(proxy?.stops && { proxy: { container: proxy.container, isStopped: true } }),
      }));
    });
  }

  /** Starts the old containers once the stack's are gone, and their proxy too. Returns the names of those that no longer exist. */
  async giveBack(adoption: AdoptedProject, signal: AbortSignal): Promise<string[]> {
    const { engine, records, volumeHost } = this.#deps;
    const { stack, id, containers, volumes } = adoption;
    const stackId = stackIdOf(records, stack);
    const isFree = async () =>
      !hasApps(records, stack) &&
      (await engine.list(signal)).every(({ labels }) => labels[labelKeys.stackId] !== stackId);
    if (!(await volumeHost.waitUntil(isFree, WAIT_MS, signal)))
      throw new ShoalError('timeout', msg('adoption.stack-runs', { stack }));
    return this.#queue.run('containers', async () => {
      const wanted = containers.find(hasWebPort) ?? adoption.proxy?.container;
      const proxy = wanted && (wanted.service || (await engine.inspect(wanted.name, signal))) ? wanted : undefined;
      await this.change((state) => ({
        stopped: state.stopped.filter((each) => each !== id),
        ...(proxy && { proxy: { container: proxy, isStopped: false } }),
      }));
      for (const { dockerName, directory } of volumes)
        if (directory) await failureOf(engine.removeVolume(dockerName, signal));
      const missing: string[] = [];
      const errors: ShoalError[] = [];
      for (const old of new Set([...inStartOrder(containers).flat(), ...(wanted ? [wanted] : [])])) {
        const failure = await failureOf(startOld(this.#deps, old, signal));
        if (failure?.code === 'not-found') missing.push(old.name);
        else if (failure) errors.push(failure);
      }
      if (errors[0]) throw errors[0];
      return missing;
    });
  }

  /** Removes the old containers, and a stopped proxy that no other adoption could need again. */
  removeContainers(adoption: AdoptedProject, signal: AbortSignal): Promise<void> {
    const { engine, records, hostId } = this.#deps;
    return this.#queue.run('containers', async () => {
      const { proxy } = this.state;
      const isNeeded = adoptionsOn(records, hostId).some(
        (each) => each.id !== adoption.id && isKept(each) && each.proxy,
      );
      const endsProxy = proxy?.isStopped === true && !isNeeded;
      for (const old of [...adoption.containers, ...(endsProxy ? [proxy.container] : [])])
        await removeOld(this.#deps, old, signal);
      for (const container of await listUnmanaged(engine, signal))
        if (isOfProject(adoption, container)) await engine.removeKeepingVolumes(container.engineId, signal);
      await this.change((state) => ({
        stopped: state.stopped.filter((each) => each !== adoption.id),
        ...(endsProxy && { proxy: undefined }),
      }));
    });
  }

  /** Kills the old containers that run again. A graceful stop would let a database write its checkpoint over the new one's data. */
  async keepStopped(signal: AbortSignal): Promise<void> {
    const { engine, view, hostId } = this.#deps;
    if (this.state.stopped.length === 0) return;
    const running = (view.recordOf(hostId)?.unmanaged ?? []).filter((each) => each.running);
    for (const id of this.#unrelated) if (running.every(({ engineId }) => engineId !== id)) this.#unrelated.delete(id);
    for (const { engineId } of running.filter((each) => !this.#unrelated.has(each.engineId))) {
      const container = await engine.inspect(engineId, signal);
      const adoption = container && this.#stoppedAdoptionOf(container);
      if (adoption === undefined) this.#unrelated.add(engineId);
      else if (container && isUp(container)) await this.#kill(adoption, container, signal);
    }
  }

  #stoppedAdoptionOf(container: EngineContainer): AdoptedProject | undefined {
    const { stopped } = this.state;
    return adoptionsOn(this.#deps.records, this.#deps.hostId).find(
      (each) => stopped.includes(each.id) && isOfProject(each, container),
    );
  }

  async #kill(adoption: AdoptedProject, container: EngineContainer, signal: AbortSignal): Promise<void> {
    const { engine, events, clock, hostId } = this.#deps;
    const { id, stack, hostName: host } = adoption;
    const { engineId, name } = container;
    const service = adoption.containers.find((old) => old.service && isInstanceOf(old, container));
    // Neither Docker nor Swarm restarts a container that they were told to kill, but both do after a reboot.
    await failureOf(engine.kill(engineId, 'SIGKILL', signal));
    if (service) await engine.updateService(service.name, { replicas: 0, ports: [] }, signal);
    else await engine.setRestartPolicy(engineId, 'no', signal);
    await engine.stop(engineId, 0, signal);
    const message = msg('adoption.restarted', { container: name, host, stack });
    events.record({ kind: 'adoption.old-container', message, stack, host: hostId });
    const restart = { id, container: name, at: timestamp({ nowMs: clock.nowMs() }) };
    await this.change(({ restarts }) => ({
      restarts: [...restarts.filter((each) => each.container !== name), restart].slice(-RESTARTS_MAX),
    }));
  }
}
