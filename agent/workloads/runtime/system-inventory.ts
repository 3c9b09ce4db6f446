import type {
  CpuData,
  FsBlockDevicesData,
  NetworkInterfaceData,
  OsData,
  SystemData,
} from 'systeminformation/common/types';
import { blockDevices } from 'systeminformation/linux/block-devices';
import { cpu } from 'systeminformation/linux/cpu';
import { mem } from 'systeminformation/linux/mem';
import { networkInterfaces } from 'systeminformation/linux/network-interfaces';
import { osInfo } from 'systeminformation/linux/os-info';
import { system } from 'systeminformation/linux/system';
import { type HostInventory, inventoryLimits } from '../../../protocol/schemas/foundation/host-inventory.ts';

/** Block devices that lsblk calls disks but that are backed by memory, a file or a ZFS volume. */
const PSEUDO_DISK = /^(zram|ram|loop|nbd|zd)\d/;
/** Interfaces that Docker creates and deletes with its containers and networks, and the label of floating addresses. */
const DOCKER_INTERFACE = /^(veth|docker|shoalvip$|br-[0-9a-f]{12}$)/;

/**
 * Reads one section of this machine's inventory with `systeminformation`. The library runs programs such as lscpu, lsblk and ip.
 * When one is missing or not permitted, the values that depend on it are empty.
 *
 * Disks are block devices rather than file systems: the size of a ZFS or Btrfs file system changes with its use, and
 * statfs(2) on an unreachable NFS mount would block one of Node's four I/O threads.
 */
export async function readSystemInventory(section: keyof HostInventory): Promise<HostInventory> {
  switch (section) {
    case 'cpu': {
      const { manufacturer, brand, processors, physicalCores, cores }: CpuData = await cpu();
      const model = clip(`${manufacturer} ${brand}`);
      return { cpu: { model, sockets: processors, cores: Math.ceil(physicalCores), threads: cores } };
    }
    case 'memory': {
      const { total, swaptotal } = await mem();
      return { memory: { totalBytes: total, swapBytes: swaptotal } };
    }
    case 'os': {
      const { distro, release, kernel }: OsData = await osInfo();
      return { os: { name: clip(distro), release: clip(release), kernel: clip(kernel) } };
    }
    case 'system': {
      const { manufacturer, model, virtual: isVirtual, virtualHost = '' }: SystemData = await system();
      return {
        system: { manufacturer: clip(manufacturer), model: clip(model), isVirtual, hypervisor: clip(virtualHost) },
      };
    }
    case 'disks':
      return { disks: selectDisks(await blockDevices()) };
    case 'interfaces':
      return { interfaces: selectInterfaces(await networkInterfaces()) };
  }
}

type BlockDevice = Pick<FsBlockDevicesData, 'name' | 'type' | 'model' | 'size'>;

/** Returns the real disks among the block devices, sorted by name. */
export function selectDisks(devices: readonly BlockDevice[]): NonNullable<HostInventory['disks']> {
  return devices
    .filter(({ name, type, size }) => type === 'disk' && size > 0 && !PSEUDO_DISK.test(name))
    .map(({ name, model, size }) => ({ name: clip(name), model: clip(model), sizeBytes: size }))
    .sort(byName)
    .slice(0, inventoryLimits.disks);
}

type NetworkInterface = Pick<
  NetworkInterfaceData,
  'iface' | 'mac' | 'ip4' | 'mtu' | 'speed' | 'type' | 'internal' | 'virtual' | 'default'
>;

/**
 * Returns the host's own interfaces, sorted by name: no loopback, none of Docker's and no unused virtual ones.
 * IPv6 addresses (temporary ones rotate) and Wi-Fi speeds are left out because they change over time.
 */
export function selectInterfaces(all: readonly NetworkInterface[]): NonNullable<HostInventory['interfaces']> {
  return all
    .filter((nic) => !nic.internal && !DOCKER_INTERFACE.test(nic.iface))
    .filter((nic) => !nic.virtual || nic.default || nic.ip4 !== '')
    .map(({ iface, mac, ip4, mtu, speed, type }) => ({
      name: clip(iface),
      mac: clip(mac),
      ipv4: clip(ip4),
      mtu,
      ...(type !== 'wireless' && speed !== null && speed >= 1 ? { speedMbps: Math.round(speed) } : {}),
    }))
    .sort(byName)
    .slice(0, inventoryLimits.interfaces);
}

const clip = (text: string): string => text.trim().slice(0, inventoryLimits.textLength);

const byName = (a: { readonly name: string }, b: { readonly name: string }): number => (a.name < b.name ? -1 : 1);
