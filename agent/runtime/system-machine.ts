import { readFileSync } from 'node:fs';
import { cpus, release, totalmem } from 'node:os';
import { readIfPresent } from '../lib/local-files.ts';
import { distroOf, isVirtual } from '../lib/machine-files.ts';
import type { PortKey } from '../placement/core/ports.ts';
import type { Machine, MachineFacts } from './machine.ts';
import { type Protocol, parseTakenPorts } from './proc-net.ts';

const tables: readonly { readonly file: string; readonly protocol: Protocol }[] = [
  { file: '/proc/net/tcp', protocol: 'tcp' },
  { file: '/proc/net/tcp6', protocol: 'tcp' },
  { file: '/proc/net/udp', protocol: 'udp' },
  { file: '/proc/net/udp6', protocol: 'udp' },
];

/** The Linux machine that this process runs on. */
export const createMachine = (): Machine => ({ facts, readInventory, takenPorts, runnable });

/** Loads `systeminformation` on first use, so that it does not delay the agent's start. */
const readInventory: Machine['readInventory'] = async (section) =>
  (await import('./system-inventory.ts')).readSystemInventory(section);

/** Read, and no command asked: each would hold up the starting agent. */
async function facts(): Promise<MachineFacts> {
  const [osRelease = '', cpuInfo = ''] = await Promise.all(
    ['/etc/os-release', '/proc/cpuinfo'].map(async (file) => (await readIfPresent(file))?.toString()),
  );
  return {
    memoryBytes: totalmem(),
    cores: cpus().length,
    arch: dockerArch(process.arch),
    os: 'linux',
    distro: distroOf(osRelease),
    kernel: release(),
    isVirtual: isVirtual(cpuInfo),
  };
}

/** Node's word for the processor as Docker's. */
const dockerArch = (arch: NodeJS.Architecture): string => (arch === 'x64' ? 'amd64' : arch === 'ia32' ? '386' : arch);

/** Cheaper than trying to bind each candidate, and it does not take the port from anybody while it looks. */
async function takenPorts(): Promise<ReadonlySet<PortKey>> {
  const read = tables.map(async ({ file, protocol }) => {
    // A machine without IPv6 has no tables for it.
    const table = (await readIfPresent(file))?.toString() ?? '';
    return parseTakenPorts(table, protocol);
  });
  return new Set((await Promise.all(read)).flat());
}

/** At once, for the kernel makes the file up as it is read: `0.20 0.18 0.12 1/80 11206`, of which the fourth counts here. */
function runnable(): number {
  return Number.parseInt(readFileSync('/proc/loadavg', 'latin1').split(' ')[3] ?? '', 10);
}
