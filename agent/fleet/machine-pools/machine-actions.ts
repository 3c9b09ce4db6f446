import { newId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import type { Command } from '../../../protocol/schemas/commands.ts';
import type { MachineRecord, PoolRecord } from '../../../protocol/schemas/fleet/machine-pool.ts';
import type { CreatedToken, Token } from '../../../protocol/schemas/foundation/join-token.ts';
import type { Write } from '../../foundation/catalog/core/verdict.ts';
import { tokenRecords } from '../../foundation/hosts/records.ts';
import { drainCancellation } from '../../workloads/apps/core/drains.ts';
import type { Step } from './core/next-step.ts';
import { hostSettingsOf } from './core/pools.ts';
import { userDataOf } from './core/user-data.ts';
import { accessOf, type PoolDeps } from './deps.ts';
import { movableOn } from './observe-hosts.ts';
import { machineRecords, STEWARD_KEY } from './records.ts';

/** A drain stops containers at its deadline. The pool cancels its drains long before. */
const DRAIN_DEADLINE_MS = 7 * 86_400_000;

/** Carries out the steps of one pool during one run of the controller. It stops as soon as this member may no longer act. */
export class MachineActions {
  readonly #deps: PoolDeps;
  readonly #pool: PoolRecord;
  readonly #signal: AbortSignal;

  constructor(deps: PoolDeps, pool: PoolRecord, signal: AbortSignal) {
    this.#deps = deps;
    this.#pool = pool;
    this.#signal = signal;
  }

  /** Creates a machine. Its record is on two disks first, so a successor finds it by its name in the provider's list. */
  async create(onRecorded: () => void): Promise<void> {
    const { clock, joinCommands, poolDriver } = this.#deps;
    const pool = this.#pool;
    const name = `${pool.name}-${newId('token', 0, () => clock.random())
      .slice(-6)
      .toLowerCase()}`;
    const expiresInMs = pool.joinTimeoutMs;
    const request = { ...hostSettingsOf(pool), name, description: name, maxUses: 1, expiresInMs };
    const createToken = async () => (await this.run({ kind: 'token.create', ...request })).body as CreatedToken;
    const { tokenId, commands } = await joinCommands(createToken, this.#signal);
    const machine: MachineRecord = { pool: pool.name, name, tokenId, phase: 'booting', since: this.#now() };
    await this.write({ key: machineRecords.key(pool.name, name), value: machine });
    onRecorded();
    try {
      this.#signal.throwIfAborted();
      const providerId = await poolDriver.create(accessOf(this.#deps, pool), name, userDataOf(commands));
      await this.update(machine, { providerId });
      this.#record('pool.machine-created', msg('machine-pools.created', { name }));
    } catch (error) {
      if (!this.#signal.aborted) await this.perform(machine, { type: 'give-up' });
      throw error;
    }
  }

  /** Returns false if the step turned out to change nothing. */
  async perform(machine: MachineRecord, step: Step): Promise<boolean> {
    const { pool, name, tokenId } = machine;
    this.#signal.throwIfAborted();
    switch (step.type) {
      case 'wait':
        return false;
      case 'update':
        await this.update(machine, step.change);
        break;
      case 'give-up': {
        // The token's steward also decides joins, so after this no host can join with it.
        const isKnown = this.#deps.records.get(tokenRecords.key(tokenId)) !== undefined;
        if (isKnown && ((await this.run({ kind: 'token.revoke', tokenId })).body as Token).usedBy.length > 0)
          return false;
        await this.update(machine, { phase: 'deleting' });
        break;
      }
      case 'drain': {
        const { hostId } = step;
        const moves = movableOn(this.#deps, hostId)
          .slice(0, limits.moves)
          .map(({ id: containerId, stack, app, cluster, replica }) => ({
            containerId,
            stack,
            app,
            cluster,
            replica,
            hostId,
          }));
        const { operationId } = await this.run({ kind: 'host.drain', hostId, deadlineMs: DRAIN_DEADLINE_MS, moves });
        await this.update(machine, { ...(operationId && { drainId: operationId }) });
        break;
      }
      case 'undrain': {
        const { hostId } = step;
        const operationId = this.#deps.view.host(hostId)?.drainedBy;
        await this.run(
          operationId ? drainCancellation(hostId, operationId) : { kind: 'host.set', hostId, cordoned: false },
        );
        break;
      }
      case 'remove-host':
      case 'remove-lost-host':
        await this.run({ kind: 'host.remove', hostId: step.hostId, force: step.type === 'remove-lost-host' });
        break;
      case 'delete':
        await this.#deps.poolDriver.delete(accessOf(this.#deps, this.#pool), step.id);
        break;
      case 'forget':
        // A busy pool would otherwise reach the limit on join tokens.
        await this.write(
          ...[machineRecords.key(pool, name), tokenRecords.key(tokenId)].map((key) => ({ key, value: undefined })),
        );
        if (machine.providerId) this.#record('pool.machine-deleted', msg('machine-pools.deleted', { name }));
    }
    return true;
  }

  update(machine: MachineRecord, change: Partial<MachineRecord>): Promise<void> {
    const { drainId: _ended, ...kept } = machine;
    const value = change.phase ? { ...kept, ...change, since: this.#now() } : { ...machine, ...change };
    return this.write({ key: machineRecords.key(machine.pool, machine.name), value });
  }

  write(...writes: readonly Write[]): Promise<void> {
    this.#signal.throwIfAborted();
    return this.#deps.steward.change(STEWARD_KEY, () => writes);
  }

  run(command: Command) {
    const actor = { id: `pool:${this.#pool.name}`, role: 'admin' } as const;
    return this.#deps.runner.run(command, { actor, isAutomatic: true, signal: this.#signal });
  }

  #now(): string {
    return new Date(this.#deps.clock.nowMs()).toISOString();
  }

  #record(kind: string, message: Message): void {
    this.#deps.events.record({ kind, message });
  }
}
