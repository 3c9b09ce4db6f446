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
