import type { Message } from '../../../protocol/messages/message.ts';
import type { HostInventory } from '../../../protocol/schemas/foundation/host-inventory.ts';
import type { NamedPrivilege } from '../../../protocol/tenancy/team-values.ts';
import type { PortKey } from '../placement/core/ports.ts';

/** The machine properties that capacity and built-in labels are based on. They are read once, at startup. */
export interface MachineFacts {
  readonly memoryCapacityBytes: number;
  readonly cores: number;
  /** The number of GPUs that NVIDIA's driver has found. */
  readonly gpus: number;
  /** The CPU architecture by Docker's name, such as amd64 or arm64. */
  readonly arch: string;
  /** Always `linux`. */
  readonly os: string;
  /** The distribution id, such as debian. */
  readonly distro: string;
  readonly kernel: string;
  readonly isVirtual: boolean;
}

/** The machine that the agent and Docker run on. */
export interface Machine {
  facts(): Promise<MachineFacts>;
  /** Reads one section of the inventory. This runs other programs, so it can be slow or hang. */
  readInventory(section: keyof HostInventory): Promise<HostInventory>;
  /** Returns the TCP ports that a process listens on and the UDP ports that one is bound to, on any address. */
  takenPorts(): Promise<ReadonlySet<PortKey>>;
  /** Returns the free space of the file system that holds a path, or undefined if the path cannot be read. */
  freeDiskBytes(path: string): Promise<number | undefined>;
  /** Returns why a container must not get a granted path or device, or undefined if it may. */
  inspectGrantedFile(grant: NamedPrivilege, dockerRoot: string, signal: AbortSignal): Promise<Message | undefined>;
  /** Returns the IP addresses of all interfaces that are up. */
  addresses(): readonly string[];
}
