import type { Route } from '../schemas/traffic/route.ts';

/** Returns the DNS name of a route, including a generated one. A route that is served only on a port has none. */
export const routeNameOf = ({
  host,
  subdomain,
  urls,
}: Pick<Route, 'host' | 'subdomain' | 'urls'>): string | undefined =>
  host ?? urls.map((url) => url.replace(/^https?:\/\/|:\d+$/g, '')).find((name) => name.startsWith(`${subdomain}.`));
