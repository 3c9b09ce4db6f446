import type { ListeningPorts } from '../../../protocol/schemas/traffic/route-health.ts';
import type { PortKey } from '../placement/core/ports.ts';

export type Protocol = 'tcp' | 'udp';

/** TCP_LISTEN in the kernel's tcp_states.h. */
const LISTENING = '0A';

/**
 * Returns the local ports in a /proc/net table (proc_pid_net(5)): listening ports for TCP, all ports for UDP. Each line
 * has the form `sl local_address rem_address st ...`. An address is `HEX:PORT`, with the port as 4 hex digits.
 */
export function parseTakenPorts(table: string, protocol: Protocol): PortKey[] {
  return table
    .split('\n')
    .slice(1)
    .flatMap((line): PortKey[] => {
      const [, local = '', , state] = line.trim().split(/\s+/);
      if (protocol === 'tcp' && state !== LISTENING) return [];
      const port = Number.parseInt(local.split(':')[1] ?? '', 16);
      return port > 0 ? [`${protocol}/${port}`] : [];
    });
}

/** Matches 127.0.0.0/8, also as an IPv4-mapped address, and ::1. Each 32-bit word of an address is little-endian. */
const LOOPBACK = /^((0{16}FFFF0000)?[0-9A-F]{6}7F|0{24}01000000)$/;
/** 127.0.0.11, where Docker's own DNS server listens inside a container. */
const DOCKER_DNS = '0B00007F';

/** Checks whether the start of a TCP table has all its listening sockets. The kernel lists them before the connections. */
export const hasAllListeners = (start: string): boolean => /:[0-9A-F]{4} (?!0A)[0-9A-F]{2} /.test(start);

/** Returns the ports in the TCP tables of a network namespace, sorted. */
export function parseListeningPorts(tables: readonly string[]): ListeningPorts {
  const sockets = tables.flatMap((table) => [...table.matchAll(/^ *\d+: ([0-9A-F]+):([0-9A-F]{4}) \S+ 0A /gm)]);
  const portsOn = (isWanted: (address: string) => boolean) =>
    new Set(sockets.flatMap(([, address = '', port = '']) => (isWanted(address) ? Number.parseInt(port, 16) : [])));
  const open = portsOn((address) => !LOOPBACK.test(address));
  const local = portsOn((address) => LOOPBACK.test(address) && address !== DOCKER_DNS).difference(open);
  const sorted = (ports: ReadonlySet<number>) => [...ports].sort((a, b) => a - b);
  return { ports: sorted(open), loopbackPorts: sorted(local) };
}
