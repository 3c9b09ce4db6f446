/** Returns the IP address or host name in a multiaddr. */
export const hostInAddress = (multiaddr: string): string | undefined =>
  /^\/(?:ip[46]|dns[46]?)\/([^/]+)\//.exec(multiaddr)?.[1];
