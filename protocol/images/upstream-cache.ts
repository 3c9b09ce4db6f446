import { nameInPath } from './image-reference.ts';

// Upstream images are cached under a separate name for each team, so what one login fetched is never served to another team.
// The mesh admins' cache has no prefix. A prefix has the form of a registry host, so these names count as upstream repositories.

const CACHED = /^(?:([a-z0-9-]+)\.team|anonymous)\.shoal\/(.*)$/;

/** A repository in a team's cache, or in the anonymous cache if `team` is undefined. */
interface CachedName {
  readonly team: string | undefined;
  /** The upstream repository, starting with its registry. */
  readonly source: string;
}

/** Returns the first component of the names in a team's cache, or in the anonymous cache. */
export const cacheNamespace = (team: string | undefined): string =>
  team === undefined ? 'anonymous.shoal' : `${team}.team.shoal`;

/** Returns a name such as `shop.team.shoal/docker.io/library/nginx`, or `anonymous.shoal/docker.io/library/nginx`. */
export const cachedName = ({ team, source }: CachedName): string =>
  `${cacheNamespace(team)}/${nameInPath(source).toLowerCase()}`;

/** Reverses `cachedName`. Returns undefined for any other repository. */
export function parseCachedName(repository: string): CachedName | undefined {
  const [, team, source] = CACHED.exec(repository) ?? [];
  return source === undefined ? undefined : { team, source };
}
