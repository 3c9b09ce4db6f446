import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { DriverAccess, PoolDriver, ProviderMachine } from './pool-driver.ts';

export interface FakeMachine extends ProviderMachine, Pick<DriverAccess, 'tags'> {
  readonly userData: string;
}

/** A provider in memory. */
export class FakePoolDriver implements PoolDriver {
  machines: FakeMachine[] = [];
  createdCount = 0;
  /** The actions that fail. */
  readonly refused = new Set<keyof PoolDriver>();
  /** Runs after a machine exists, and before the caller learns of it. */
  onCreate: (machine: FakeMachine) => Promise<void> | void = () => {};

  /** The numbers of the hosts that lack the provider's program. */
  readonly missingOn = new Set<number>();

  /** Returns the driver of one host. */
  on(host: number): PoolDriver {
    const installed = ({ driver }: DriverAccess) => {
      if (!this.missingOn.has(host)) return this;
      throw new ShoalError('not-found', msg('machine-pools.driver-missing', { driver, directory: '/', shipped: [] }));
    };
    return {
      list: async (access) => installed(access).list(access),
      create: async (access, name, userData) => installed(access).create(access, name, userData),
      delete: async (access, id) => installed(access).delete(access, id),
    };
  }

  async list({ driver, tags }: DriverAccess) {
    this.#check(driver, 'list');
    return this.machines.filter((each) => JSON.stringify(each.tags) === JSON.stringify(tags));
  }

  async create({ driver, tags }: DriverAccess, name: string, userData: string) {
    this.#check(driver, 'create');
    this.createdCount += 1;
    const machine = { id: `i-${this.createdCount}`, name, tags, userData };
    this.machines.push(machine);
    await this.onCreate(machine);
    return machine.id;
  }

  async delete({ driver }: DriverAccess, id: string) {
    this.#check(driver, 'delete');
    this.machines = this.machines.filter((each) => each.id !== id);
  }

  #check(driver: string, action: keyof PoolDriver): void {
    if (this.refused.has(action))
      throw new ShoalError(
        'not-ready',
        msg('machine-pools.driver-failed', { driver, action, reason: 'quota exceeded' }),
      );
  }
}
