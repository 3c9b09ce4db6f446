import { messageOfError, ShoalError } from '../../../protocol/errors.ts';
import type { ContainerId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { extraName, extrasOf, PAUSE } from '../../../protocol/workloads/extra-containers.ts';
import type { Engine } from '../../foundation/docker/engine.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import type { Controller, Controllers } from '../../foundation/lib/controllers/controller.ts';
import { Limiter } from '../../foundation/lib/limiter.ts';
import type { Log } from '../../foundation/lib/log.ts';
import type { ContainerIdentity } from '../../workloads/runtime/core/container.ts';
import { canForge } from './core/can-forge.ts';
import { DOCKER_NETWORK } from './core/network-state.ts';
import type { ContainerLink } from './core/port-rules.ts';
import type { Dataplane } from './dataplane.ts';

/** A container that cannot forge packets is bound this much later, together with others, so that a deploy does not wait for it. */
const BATCH_MS = 2_000;
/** How long a start waits for others, on which the engine may hang. */
const TURN_WAIT_MS = 30_000;

export interface PortBinderDeps {
  readonly engine: Pick<Engine, 'endpointOf'>;
  readonly dataplane: Pick<Dataplane, 'bindPorts'>;
  readonly controllers: Controllers;
  readonly clock: Clock;
  readonly log: Log;
}

interface Port {
  readonly identity: ContainerIdentity;
  readonly address: string;
  /** `guarded` while a container that could forge packets starts, and `pending` from a start until the engine has been asked for the link. */
  readonly phase: 'guarded' | 'pending' | 'inspected';
  readonly link?: ContainerLink | undefined;
  readonly startedAt?: string;
}

/** The host record already reports a network service that is down. */
function waitForService(error: unknown) {
  if (messageOfError(error).code !== 'dataplane.service-down') throw error;
  return { requeueAfterMs: BATCH_MS };
}

/** Tells the network service which container is behind each port of the bridge. */
export class PortBinder {
  readonly #deps: PortBinderDeps;
  readonly #ports = new Map<ContainerId, Port>();
  readonly #controller: Controller;
  readonly #rounds = new Limiter(1);
  /** The starts that are running or waiting for their turn. */
  readonly #starts = new Set<{ readonly isGuarded: boolean; readonly ended: Promise<void> }>();
  readonly #stopped = new AbortController();
  /** While the service expects a guarded container, other new ports pass nothing until they are bound. */
  #isGuarding = false;
  /** A call before the containers are known would lift the guard that the previous agent has left. */
  #hasHadPorts = false;

  constructor(deps: PortBinderDeps) {
    this.#deps = deps;
    this.#controller = deps.controllers.define({
      name: 'bridge-ports',
      debounceMs: BATCH_MS,
      retry: { firstMs: 1_000, maxMs: 10_000 },
      reconcile: () => (this.#hasHadPorts ? this.#send().catch(waitForService) : undefined),
    });
  }

  stop(): void {
    this.#stopped.abort();
  }

  /** Registers a container. It is bound after its start, or after `observe` has seen that it runs already. */
  add(identity: ContainerIdentity, address: string): void {
    if (!this.#hasHadPorts) this.#controller.wake();
    this.#hasHadPorts = true;
    if (!this.#ports.has(identity.containerId))
      this.#ports.set(identity.containerId, { identity, address, phase: 'pending' });
  }

  remove(containerId: ContainerId): void {
    if (this.#ports.delete(containerId)) this.#controller.wake();
  }

  /** Notices containers that were started from outside, as with `docker restart`. */
  observe(containers: readonly { readonly id: ContainerId; readonly startedAt?: string }[]): void {
    for (const { id, startedAt } of containers) {
      const port = this.#ports.get(id);
      if (port === undefined || port.phase === 'guarded' || startedAt === undefined || startedAt === port.startedAt)
        continue;
      this.#change(id, { startedAt, phase: 'pending' });
      this.#controller.wake();
    }
  }

  /**
   * Starts a container. One that could forge packets is filtered from its first packet on.
   *
   * @throws ShoalError create-failed if that filter cannot be set up
   */
  async guardStart({ containerId, spec }: ContainerIdentity, start: () => Promise<void>): Promise<void> {
    if (!this.#ports.has(containerId)) return start();
    const isGuarded = canForge(spec);
    using _turn = await this.#takeTurn(isGuarded);
    try {
      if (isGuarded) await this.#guard(containerId);
      await start();
    } finally {
      this.#change(containerId, { phase: 'pending' });
      // After a failure the guard stays in place, and the controller tries again.
      if (this.#isGuarding) await this.#send().catch(() => undefined);
      this.#controller.wake();
    }
  }

  /**
   * Keeps guarded and ordinary starts apart, in the order of their arrival. A guard drops the packets of every other port that is not
   * bound yet, so an ordinary container would fail its first lookups and connections.
   */
  async #takeTurn(isGuarded: boolean): Promise<Disposable> {
    const earlier = [...this.#starts].flatMap((other) => (other.isGuarded === isGuarded ? [] : other.ended));
    const { promise: ended, resolve: end } = Promise.withResolvers<void>();
    const start = { isGuarded, ended };
    this.#starts.add(start);
    if (earlier.length > 0) {
      const late = Promise.withResolvers<void>();
      const cancel = this.#deps.clock.after(TURN_WAIT_MS, late.resolve);
      await Promise.race([Promise.all(earlier), late.promise]).finally(cancel);
    }
    return {
      [Symbol.dispose]: () => {
        this.#starts.delete(start);
        end();
      },
    };
  }

  async #guard(containerId: ContainerId): Promise<void> {
    this.#change(containerId, { phase: 'guarded', link: undefined });
    await this.#send().catch((cause: unknown) => {
      throw new ShoalError('create-failed', msg('network.not-ready', { reason: messageOfError(cause) }), { cause });
    });
  }

  #change(containerId: ContainerId, fields: Partial<Port>): void {
    const port = this.#ports.get(containerId);
    if (port !== undefined) this.#ports.set(containerId, { ...port, ...fields });
  }

  #send(): Promise<void> {
    return this.#rounds.run(async () => {
      const ports = [...this.#ports.values()];
      const starting = ports.flatMap(({ phase, address }) => (phase === 'guarded' ? address : []));
      this.#isGuarding ||= starting.length > 0;
      const links: ContainerLink[] = [];
      for (const port of ports) {
        try {
          const link = port.phase === 'pending' ? await this.#inspect(port) : port.link;
          if (link !== undefined) links.push(link);
        } catch (error) {
          // One container on which the engine hangs must not keep the others from being bound.
          this.#deps.log.debug(
            { error, container: port.identity.containerId },
            'could not read the link of a container',
          );
          if (canForge(port.identity.spec)) starting.push(port.address);
          this.#controller.wake();
        }
      }
      await this.#deps.dataplane.bindPorts(links, starting, this.#stopped.signal);
      this.#isGuarding = starting.length > 0;
    });
  }

  async #inspect(port: Port): Promise<ContainerLink | undefined> {
    const { containerId, name, spec } = port.identity;
    const owner = extrasOf(spec).length > 0 ? extraName(name, PAUSE) : name;
    const endpoint = await this.#deps.engine.endpointOf(owner, DOCKER_NETWORK, this.#stopped.signal);
    const link = endpoint && { ...endpoint, address: port.address };
    // A container that was started again meanwhile stays pending.
    if (this.#ports.get(containerId) === port) this.#change(containerId, { phase: 'inspected', link });
    return link;
  }
}
