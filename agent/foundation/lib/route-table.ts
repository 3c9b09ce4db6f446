import { readFile } from 'node:fs/promises';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';

/** The host can reach every team's containers through these devices. */
const CONTAINER_DEVICE = /^(shoal0|shoalwg|docker0|br-[0-9a-f]{12})$/;

/** Reads the kernel's main IPv4 route table. @throws ShoalError not-ready */
export const readRouteTable = (): Promise<string> =>
  readFile('/proc/self/net/route', 'latin1').catch((cause: unknown) => {
    throw new ShoalError('not-ready', msg('network.routes-unreadable', { reason: String(cause) }), { cause });
  });

/** Returns the ranges that are routed to containers. The table has addresses and masks as little-endian hex numbers. */
export const containerRangesIn = (routeTable: string): string[] =>
  routeTable.split('\n').flatMap((line) => {
    const [device = '', network = '', , , , , , mask = ''] = line.split('\t');
    if (!CONTAINER_DEVICE.test(device)) return [];
    return `${Buffer.from(network, 'hex').reverse().join('.')}/${Math.clz32(~Buffer.from(mask, 'hex').readUInt32LE())}`;
  });
