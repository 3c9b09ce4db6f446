import { isIPv4 } from 'node:net';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { isOwnAddress, resolveDestination, type UserDestination } from '../../../foundation/access/destination.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';

/** How long a port counts as open. Each check starts a container, which is too slow for every poll of a repository. */
const OPEN_FOR_MS = 10 * 60_000;

/**
 * Returns a `resolveDestination` that gives one of this host's own addresses only if a container can connect to it. The host's own
 * connection would use the loopback interface, which its firewall does not filter.
 */
export function resolveThroughFirewall(
  canContainerConnect: (address: string, port: number) => Promise<boolean>,
  clock: Clock,
  isOwn = isOwnAddress,
): (destination: UserDestination) => Promise<string[]> {
  const openUntilMs = new Map<string, number>();
  const isOpen = async (address: string, port: number): Promise<boolean> => {
    for (const [key, untilMs] of openUntilMs) if (untilMs <= clock.monotonicMs()) openUntilMs.delete(key);
    if (openUntilMs.has(`${address}:${port}`)) return true;
    if (!isIPv4(address) || !(await canContainerConnect(address, port))) return false;
    openUntilMs.set(`${address}:${port}`, clock.monotonicMs() + OPEN_FOR_MS);
    return true;
  };
  return async (destination) => {
    const { host, port } = destination;
    const addresses = await resolveDestination(destination);
    const open: string[] = [];
    for (const address of new Set(addresses)) if (!isOwn(address) || (await isOpen(address, port))) open.push(address);
    if (open.length > 0 || addresses.length === 0) return open;
    throw new ShoalError('git-unavailable', msg('build-source.closed-to-containers', { host, port: String(port) }));
  };
}
