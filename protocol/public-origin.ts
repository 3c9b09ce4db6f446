/** Returns the origin to give to other machines. Plain HTTP works only on the host itself, so a host's HTTPS address replaces it. */
export const publicOrigin = (origin: string, hostAddress: string | undefined): string =>
  origin.startsWith('https:') || hostAddress === undefined || /^(127\.|\[::1\]|localhost:)/.test(hostAddress)
    ? origin
    : `https://${hostAddress}`;
