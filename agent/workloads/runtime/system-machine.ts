import { readdir, statfs } from 'node:fs/promises';
import { cpus, networkInterfaces, release, totalmem } from 'node:os';
import { dockerArch } from '../../foundation/docker/engine.ts';
import { readIfPresent } from '../../foundation/lib/local-files.ts';
import { distroOf, isVirtual } from '../../foundation/lib/machine-files.ts';
import type { PortKey } from '../placement/core/ports.ts';
import { inspectGrantedFile } from './inspect-granted-file.ts';
import type { Machine, MachineFacts } from './machine.ts';
import { type Protocol, parseTakenPorts } from './proc-net.ts';

const tables: readonly { readonly file: string; readonly protocol: Protocol }[] = [
  { file: '/proc/net/tcp', protocol: 'tcp' },
  { file: '/proc/net/tcp6', protocol: 'tcp' },
  { file: '/proc/net/udp', protocol: 'udp' },
  { file: '/proc/net/udp6', protocol: 'udp' },
];

/** Creates the Machine adapter for the local Linux host. `dataPaths` are the agent's own directories. */
export const createMachine = (dataPaths: readonly string[] = []): Machine => ({
  facts,
  readInventory,
  takenPorts,
  freeDiskBytes,
  addresses,
  inspectGrantedFile: (grant, dockerRoot, signal) => inspectGrantedFile(grant, [dockerRoot, ...dataPaths], signal),
});

/** Loads `systeminformation` on first use, so that it does not delay the agent's start. */
const readInventory: Machine['readInventory'] = async (section) =>
  (await import('./system-inventory.ts')).readSystemInventory(section);

/** Reads files rather than running programs, because the agent's start waits for the result. */
async function facts(): Promise<MachineFacts> {
  const [osRelease = '', cpuInfo = ''] = await Promise.all(
    ['/etc/os-release', '/proc/cpuinfo'].map(async (file) => (await readIfPresent(file))?.toString()),
  );
  return {
    memoryCapacityBytes: totalmem(),
    cores: cpus().length,
    gpus: await countGpus(),
    arch: dockerArch(process.arch),
    os: 'linux',
    distro: distroOf(osRelease),
    kernel: release(),
    isVirtual: isVirtual(cpuInfo),
  };
}

/** NVIDIA's driver lists one directory for each GPU. Without the driver, no container could use one. */
const countGpus = (): Promise<number> =>
  readdir('/proc/driver/nvidia/gpus').then(
    (entries) => entries.length,
    () => 0,
  );

/** Reads the kernel's socket tables. That is cheaper than binding each candidate port, and never occupies one. */
async function takenPorts(): Promise<ReadonlySet<PortKey>> {
  const read = tables.map(async ({ file, protocol }) => {
    // The IPv6 tables do not exist if IPv6 is disabled.
    const table = (await readIfPresent(file))?.toString() ?? '';
    return parseTakenPorts(table, protocol);
  });
  return new Set((await Promise.all(read)).flat());
}

/** Includes the blocks that are reserved for root, because Docker may use them. A file system without a size, such as ramfs, is unknown. */
export const freeDiskBytes: Machine['freeDiskBytes'] = (path) =>
  statfs(path).then(
    ({ blocks, bfree, bsize }) => (blocks === 0 ? undefined : bfree * bsize),
    () => undefined,
  );

const addresses = (): readonly string[] =>
  Object.values(networkInterfaces()).flatMap((entries = []) => entries.map(({ address }) => address));
