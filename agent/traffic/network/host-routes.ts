import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { messageOfError, ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { HostRoute } from './core/address-range.ts';
import { GATEWAY_LABEL, type Link } from './core/link-changes.ts';

const TIMEOUT_MS = 30_000;
const OUTPUT_BYTES_MAX = 256 * 1_024 * 1_024;

/** One entry of `ip -json route`. */
interface ListedRoute {
  readonly dst: string;
  readonly dev?: string;
  readonly nexthops?: readonly { readonly dev?: string }[];
}

async function ip<Entry>(...args: string[]): Promise<readonly Entry[]> {
  const options = { timeout: TIMEOUT_MS, maxBuffer: OUTPUT_BYTES_MAX };
  return JSON.parse((await promisify(execFile)('ip', ['-4', '-json', ...args], options)).stdout);
}

/**
 * Lists the IPv4 routes of this host that carry traffic. It reads all routing tables, because VPNs often use their own.
 *
 * @throws ShoalError not-ready if `ip` cannot be run
 */
export async function readHostRoutes(): Promise<readonly HostRoute[]> {
  try {
    const [listed, links] = await Promise.all([
      ip<ListedRoute>('route', 'show', 'table', 'all'),
      ip<Link>('address', 'show', 'label', GATEWAY_LABEL),
    ]);
    // The gateway address of an earlier installation stays on the loopback interface until the host reboots.
    const gateways = links.flatMap((link) => link.addr_info ?? []).map(({ local }) => local);
    // Blackhole and unreachable routes have no device. Shoal leaves one behind for its own range.
    return listed.flatMap(({ dst, dev, nexthops }) => {
      const device = dev ?? nexthops?.[0]?.dev;
      if (device === undefined || gateways.includes(dst)) return [];
      return { destination: dst === 'default' ? '0.0.0.0/0' : dst, device };
    });
  } catch (cause) {
    throw new ShoalError('not-ready', msg('network.routes-unreadable', { reason: messageOfError(cause) }), { cause });
  }
}
