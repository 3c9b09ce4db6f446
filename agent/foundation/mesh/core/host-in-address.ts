/** Returns the IP address or host name in a multiaddr. */
export const hostInAddress = (multiaddr: string): string | undefined =>
  /^\/(?:ip[46]|dns[46]?)\/([^/]+)\//.exec(multiaddr)?.[1];

/** Formats a TCP multiaddr as `ADDRESS:PORT`, for messages. */
export function endpointInAddress(multiaddr: string): string {
  const host = hostInAddress(multiaddr);
  const port = /\/tcp\/(\d+)/.exec(multiaddr)?.[1];
  if (host === undefined || port === undefined) return multiaddr;
  return `${host.includes(':') ? `[${host}]` : host}:${port}`;
}
