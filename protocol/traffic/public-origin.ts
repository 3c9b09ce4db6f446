/** Checks whether `ADDRESS:PORT` works only on the host itself. */
export const isLoopbackAddress = (address: string): boolean => /^(127\.|\[::1\]|localhost:)/.test(address);

/** Returns the origin to give to other machines. Plain HTTP works only on the host itself, so a host's HTTPS address replaces it. */
export const publicOrigin = (origin: string, hostAddress: string | undefined): string =>
  origin.startsWith('https:') || hostAddress === undefined || isLoopbackAddress(hostAddress)
    ? origin
    : `https://${hostAddress}`;

/** Returns the console's address by its name, or else by a host's `ADDRESS:PORT`. */
export const consoleUrlOf = (api: string | undefined, name: string | undefined): string | undefined =>
  api && `https://${name === undefined ? api : api.replace(/.*:/, `${name}:`)}`;
