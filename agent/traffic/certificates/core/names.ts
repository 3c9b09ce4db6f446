import { LETS_ENCRYPT_DIRECTORY, SERVER_NAME_PATTERN } from '../../../../protocol/schemas/traffic/certificate.ts';

const serverName = new RegExp(SERVER_NAME_PATTERN);
const PRIVATE_SUFFIXES = ['.internal', '.local', '.localhost', '.test'];
/** Let's Encrypt refuses these too, but a private ACME server may accept them. */
const RESERVED_SUFFIXES = ['.invalid', '.example', '.arpa', '.lan', '.home', '.corp'];

export const isServerName = (name: string): boolean => name.length <= 253 && serverName.test(name);

const isIpAddress = (name: string): boolean => /^\d+(\.\d+){3}$/.test(name);

export const isWildcard = (name: string): boolean => name.startsWith('*');

/** Returns the name that an ACME server validates: a wildcard without its first label, or the name itself. */
export const baseNameOf = (name: string): string => name.replace(/^\*\./, '');

/** Checks whether the ACME server with this directory can issue a certificate for a name. */
export function isPublicName(name: string, directory = LETS_ENCRYPT_DIRECTORY): boolean {
  const suffixes = [...PRIVATE_SUFFIXES, ...(directory === LETS_ENCRYPT_DIRECTORY ? RESERVED_SUFFIXES : [])];
  return baseNameOf(name).includes('.') && !isIpAddress(name) && !suffixes.some((suffix) => name.endsWith(suffix));
}

/** Returns the wildcard that matches a name. A wildcard matches exactly one label (RFC 9525). */
export const wildcardOf = (name: string): string => name.replace(/^[^.]+\./, '*.');
