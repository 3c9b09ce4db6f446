import { parseCachedName } from '../../protocol/images/upstream-cache.ts';

/** Shortens the digest of an image reference to 12 digits, as Docker does. */
export const formatImage = (image: string): string => image.replace(/(@sha256:\w{12})\w+/, '$1');

/** Shows a cached repository by its upstream name, followed by the team that has cached it: `docker.io/library/nginx (shop)`. */
export function formatRepository(name: string): string {
  const { source = name, team } = parseCachedName(name) ?? {};
  return team === undefined ? source : `${source} (${team})`;
}
