import { ShoalError } from '../../../protocol/errors.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import type { ResolvedSpec } from '../../../protocol/schemas/workloads/version.ts';
import { isNamedPrivilege, type NamedPrivilege } from '../../../protocol/tenancy/team-values.ts';
import type { Engine } from '../../foundation/docker/engine.ts';
import type { Machine } from './machine.ts';

/** Checks on this host that the paths and devices of a replica's grants give no more access than they should. */
export class GrantChecker {
  readonly #engine: Engine;
  readonly #machine: Pick<Machine, 'inspectGrantedFile'>;
  /** Replicas that start together share one search of a directory. */
  readonly #running = new Map<NamedPrivilege, Promise<Message | undefined>>();

  constructor(engine: Engine, machine: Pick<Machine, 'inspectGrantedFile'>) {
    this.#engine = engine;
    this.#machine = machine;
  }

  /** @throws ShoalError create-failed */
  async check({ confinedTo = [] }: ResolvedSpec, signal: AbortSignal): Promise<void> {
    for (const grant of confinedTo.filter(isNamedPrivilege)) {
      const running =
        this.#running.get(grant) ?? this.#inspect(grant, signal).finally(() => this.#running.delete(grant));
      this.#running.set(grant, running);
      const reason = await running;
      if (reason !== undefined) throw new ShoalError('create-failed', msg('grants.refused', { grant, reason }));
    }
  }

  async #inspect(grant: NamedPrivilege, signal: AbortSignal): Promise<Message | undefined> {
    return this.#machine.inspectGrantedFile(grant, await this.#engine.dataRoot(signal), signal);
  }
}
