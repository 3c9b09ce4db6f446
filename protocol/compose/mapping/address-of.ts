import type { Route } from './context.ts';

/** Identifies the requests that a route gets. */
export const addressOf = ({ protocol = 'http', host, path, port, targetPort, internal }: Route): string =>
  [protocol, host?.toLowerCase() ?? port ?? targetPort, path, internal].join(' ');
