import type { HostInventory } from '../../protocol/schemas/host-inventory.ts';
import type { PortKey } from '../placement/core/ports.ts';

/** What the machine is, as measured at start. */
export interface MachineFacts {
  readonly memoryBytes: number;
  readonly cores: number;
  /** As Docker names it: amd64, arm64 ... */
  readonly arch: string;
  /** linux */
  readonly os: string;
  /** Distribution, e.g. debian. */
  readonly distro: string;
  readonly kernel: string;
  /** A virtual machine, not one of metal. */
  readonly isVirtual: boolean;
}

/** The machine below the engine. */
export interface Machine {
  facts(): Promise<MachineFacts>;
  /** Reads one section of the inventory. This runs other programs, so it can be slow or hang. */
  readInventory(section: keyof HostInventory): Promise<HostInventory>;
  /** Ports that some process listens on (tcp) or is bound to (udp), on any address. */
  takenPorts(): Promise<ReadonlySet<PortKey>>;
  /** How many tasks run or wait for a processor this moment. */
  runnable(): number;
}

/** The machine's twin: says what it is told. */
export class MemoryMachine implements Machine {
  readonly taken = new Set<PortKey>();
  busyTasks = 1;
  inventory: HostInventory = {};
  readonly #facts: MachineFacts;

  constructor(facts: Partial<MachineFacts> = {}) {
    this.#facts = {
      memoryBytes: 4 * 1024 ** 3,
      cores: 4,
      arch: 'amd64',
      os: 'linux',
      distro: 'debian',
      kernel: '6.1.0',
      isVirtual: true,
      ...facts,
    };
  }

  async facts(): Promise<MachineFacts> {
    return this.#facts;
  }

  async readInventory(section: keyof HostInventory): Promise<HostInventory> {
    return section in this.inventory ? { [section]: this.inventory[section] } : {};
  }

  async takenPorts(): Promise<ReadonlySet<PortKey>> {
    return new Set(this.taken);
  }

  runnable(): number {
    return this.busyTasks;
  }
}
