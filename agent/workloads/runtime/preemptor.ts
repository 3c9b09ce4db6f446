import { ShoalError } from '../../../protocol/errors.ts';
import type { ContainerId } from '../../../protocol/ids.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import { type Ledger, victimsOf } from '../placement/core/ledger.ts';
import type { Displaceable } from '../placement/core/victims.ts';
import type { ContainerIdentity } from './core/container.ts';
import { canBeDisplaced } from './core/displacement.ts';
import type { TimelineKind } from './core/messages.ts';
import type { HostAgentOptions } from './options.ts';
import type { Supervisor } from './supervisor.ts';

const VICTIMS_NAMED_MAX = 8;

export interface PreemptorDeps extends Pick<HostAgentOptions, 'identity' | 'teamOf' | 'containerVolumes'> {
  readonly ledger: Ledger;
  readonly supervisor: () => Pick<Supervisor, 'containers' | 'get' | 'apply'>;
  readonly timelineEvent: (identity: ContainerIdentity, kind: TimelineKind, message: Message) => void;
}

/** Stops the containers whose room the ledger has awarded to replicas with a higher priority. */
export class Preemptor {
  readonly #deps: PreemptorDeps;
  /** Wakes each container that waits for its victims. */
  readonly #waiting = new Map<ContainerId, () => void>();

  constructor(deps: PreemptorDeps) {
    this.#deps = deps;
  }

  /** Lists the containers that this host can stop, or that it is removing anyway. */
  displaceable(): Displaceable[] {
    const { supervisor, teamOf, containerVolumes } = this.#deps;
    return supervisor().containers.flatMap((container) => {
      const { identity, lifecycle } = container;
      const isLeaving = lifecycle.phase === 'removing' || container.displacement !== undefined;
      if (!isLeaving && (!canBeDisplaced(container) || containerVolumes?.().hasLocalData(identity))) return [];
      const { containerId, stack, spec } = identity;
      return { containerId, isLeaving, priority: spec.priority, team: teamOf?.(stack) };
    });
  }

  /**
   * Stops the victims of a container that is about to be created, and resolves when they have stopped.
   *
   * @throws ShoalError cancelled if the container is removed first
   */
  async makeRoom(successor: ContainerIdentity): Promise<void> {
    const { ledger, supervisor } = this.#deps;
    const { containerId } = successor;
    while (victimsOf(ledger, containerId).length > 0) {
      if (supervisor().get(containerId)?.lifecycle.phase !== 'creating')
        throw new ShoalError('interrupted', msg('operations.no-longer-needed'));
      const changed = new Promise<void>((resolve) => this.#waiting.set(containerId, resolve));
      this.#displaceFor(successor);
      await changed;
    }
  }

  /** Call this after each step of a container. */
  wake(): void {
    for (const resolve of this.#waiting.values()) resolve();
    this.#waiting.clear();
  }

  /** Explains the preemption to both sides. Neither learns the names of another team. */
  #displaceFor(successor: ContainerIdentity): void {
    const { ledger, supervisor, teamOf, timelineEvent } = this.#deps;
    const host = this.#deps.identity.hostName;
    const victims = victimsOf(ledger, successor.containerId)
      .flatMap((id) => supervisor().get(id) ?? [])
      .filter(({ lifecycle, displacement }) => lifecycle.phase !== 'removing' && displacement === undefined)
      .map(({ identity }) => identity);
    if (victims.length === 0) return;
    const { stack, app, spec } = successor;
    const own = victims.filter((victim) => teamOf?.(victim.stack) === teamOf?.(stack));
    const count = victims.length - own.length;
    const names = [
      ...own.slice(0, VICTIMS_NAMED_MAX).map(({ name }) => name),
      ...(own.length > VICTIMS_NAMED_MAX ? ['...'] : []),
      ...(count > 0 ? [msg('priorities.of-other-teams', { count })] : []),
    ];
    timelineEvent(
      successor,
      'container.displacing',
      msg('priorities.displacing', { name: successor.name, victims: names, host }),
    );
    for (const victim of victims) {
      const by = own.includes(victim)
        ? msg('priorities.replica-of', { priority: spec.priority ?? 'normal', app: `${stack}/${app}` })
        : msg('priorities.critical-of-other-team');
      const why = msg('priorities.displaced', { name: victim.name, host, by });
      supervisor().apply(victim.containerId, { type: 'displace', why });
    }
  }
}
