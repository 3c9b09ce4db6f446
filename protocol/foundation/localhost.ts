/** Checks whether a name is under `.localhost`. Such a name always means the client's own machine, and needs no DNS (RFC 6761, 6.3). */
export const isUnderLocalhost = (name: string): boolean => /^([\w*-]+\.)+localhost$/i.test(name);

/** Checks whether the host of a URL, without its port, is the client's own machine. */
export const isLoopbackHost = (hostname: string): boolean =>
  /^(localhost|127(\.\d{1,3}){3}|\[::1\])$/i.test(hostname) || isUnderLocalhost(hostname);
