import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { messageOfError, ShoalError } from '../../protocol/errors.ts';
import { msg } from '../../protocol/messages/message.ts';
import type { HostRoute } from './core/address-range.ts';

const TIMEOUT_MS = 30_000;
const OUTPUT_BYTES_MAX = 256 * 1_024 * 1_024;

/** One entry of `ip -json route`. */
interface ListedRoute {
  readonly dst: string;
  readonly dev?: string;
  readonly nexthops?: readonly { readonly dev?: string }[];
}

/**
 * Lists the IPv4 routes of this host that carry traffic. It reads all routing tables, because VPNs often use their own.
 *
 * @throws ShoalError not-ready if `ip` cannot be run
 */
export async function readHostRoutes(): Promise<readonly HostRoute[]> {
  try {
    const { stdout } = await promisify(execFile)('ip', ['-4', '-json', 'route', 'show', 'table', 'all'], {
      timeout: TIMEOUT_MS,
      maxBuffer: OUTPUT_BYTES_MAX,
    });
    const listed: readonly ListedRoute[] = JSON.parse(stdout);
    // Blackhole and unreachable routes have no device. Shoal leaves one behind for its own range.
    return listed.flatMap(({ dst, dev, nexthops }) => {
      const device = dev ?? nexthops?.[0]?.dev;
      return device === undefined ? [] : { destination: dst === 'default' ? '0.0.0.0/0' : dst, device };
    });
  } catch (cause) {
    throw new ShoalError('not-ready', msg('network.routes-unreadable', { reason: messageOfError(cause) }), { cause });
  }
}
