import { ShoalError } from '../../../../protocol/errors.ts';
import { formatCidr, parseCidr } from '../../../../protocol/foundation/ipv4.ts';
import { msg } from '../../../../protocol/messages/message.ts';

// Every value that goes into a command for nft, ip, wg or conntrack passes one of these functions, so no state can inject a command.
// They throw ShoalError invalid-request.

const OCTET = '(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)';
const ADDRESS = new RegExp(`^${OCTET}(\\.${OCTET}){3}$`);
const CIDR = new RegExp(`^${OCTET}(\\.${OCTET}){3}/(3[0-2]|[12]?\\d)$`);

export const isAddress = (value: string): boolean => typeof value === 'string' && ADDRESS.test(value);
export const isCidr = (value: string): boolean => typeof value === 'string' && CIDR.test(value);

function reject(value: unknown): never {
  throw new ShoalError('invalid-request', msg('dataplane.invalid-value', { value: String(value).slice(0, 64) }));
}

export const address = (value: string): string => (isAddress(value) ? value : reject(value));

export const ipv6Address = (value: string): string => (/^[0-9a-f:.]{2,45}$/.test(value) ? value : reject(value));

/** Returns a range with its host bits cleared, as the kernel prints it. */
export function cidr(value: string): string {
  const { first, prefixLength } = parseCidr(isCidr(value) ? value : reject(value));
  return formatCidr(first, prefixLength);
}

export const integer = (value: number, min: number, max: number): number =>
  Number.isInteger(value) && value >= min && value <= max ? value : reject(value);

export const port = (value: number): number => integer(value, 1, 65_535);

export const protocol = (value: string): string => (value === 'tcp' || value === 'udp' ? value : reject(value));

export const interfaceName = (value: string): string => (/^\w[\w.-]{0,14}$/.test(value) ? value : reject(value));

export const macAddress = (value: string): string =>
  /^[0-9a-f]{2}(:[0-9a-f]{2}){5}$/.test(value) ? value : reject(value);
