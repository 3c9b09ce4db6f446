/** Marks an app whose Compose project has the address of Docker's resolver, possibly in a file that is not part of its spec. */
export const DOCKER_RESOLVER_LABEL = 'stack.shoal.docker-resolver';

/** Checks whether a text has the address of Docker's resolver outside its comment lines. */
export const namesDockerResolver = (text: string): boolean =>
  /\b127\.0\.0\.11\b/.test(text.replace(/^[ \t]*#.*/gm, ''));
