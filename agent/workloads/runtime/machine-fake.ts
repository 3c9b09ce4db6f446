import type { Message } from '../../../protocol/messages/message.ts';
import type { HostInventory } from '../../../protocol/schemas/foundation/host-inventory.ts';
import type { PortKey } from '../placement/core/ports.ts';
import type { Machine, MachineFacts } from './machine.ts';

/** A machine whose properties are set by the test. */
export class FakeMachine implements Machine {
  readonly taken = new Set<PortKey>();
  readonly ownAddresses: string[] = [];
  readonly grantProblems = new Map<string, Message>();
  diskFreeBytes = 100 * 1024 ** 3;
  inventory: HostInventory = {};
  /** The agent reads them when it starts. */
  readonly known: { -readonly [Name in keyof MachineFacts]: MachineFacts[Name] };

  constructor(facts: Partial<MachineFacts> = {}) {
    this.known = {
      memoryCapacityBytes: 4 * 1024 ** 3,
      cores: 4,
      gpus: 0,
      arch: 'amd64',
      os: 'linux',
      distro: 'debian',
      kernel: '6.1.0',
      isVirtual: true,
      ...facts,
    };
  }

  async facts(): Promise<MachineFacts> {
    return { ...this.known };
  }

  async readInventory(section: keyof HostInventory): Promise<HostInventory> {
    return section in this.inventory ? { [section]: this.inventory[section] } : {};
  }

  async takenPorts(): Promise<ReadonlySet<PortKey>> {
    return new Set(this.taken);
  }

  async freeDiskBytes(): Promise<number> {
    return this.diskFreeBytes;
  }

  async inspectGrantedFile(grant: string): Promise<Message | undefined> {
    return this.grantProblems.get(grant);
  }

  addresses(): readonly string[] {
    return this.ownAddresses;
  }
}
