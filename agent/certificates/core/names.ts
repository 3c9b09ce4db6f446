import { SERVER_NAME_PATTERN } from '../../../protocol/schemas/certificate.ts';

const serverName = new RegExp(SERVER_NAME_PATTERN);
const PRIVATE_SUFFIXES = ['.internal', '.local', '.test'];

export const isServerName = (name: string): boolean => name.length <= 253 && serverName.test(name);

const isIpAddress = (name: string): boolean => /^\d+(\.\d+){3}$/.test(name);

/** Checks whether an ACME server can validate a name with an HTTP-01 challenge. */
export const isPublicName = (name: string): boolean =>
  name.includes('.') &&
  !name.startsWith('*') &&
  !isIpAddress(name) &&
  !PRIVATE_SUFFIXES.some((suffix) => name.endsWith(suffix));

/** Returns the wildcard that matches a name. A wildcard matches exactly one label (RFC 9525). */
export const wildcardOf = (name: string): string => name.replace(/^[^.]+\./, '*.');
