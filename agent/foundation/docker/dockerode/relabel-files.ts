import type Docker from 'dockerode';

/**
 * Makes an engine with SELinux label the files that Shoal mounts, such as secrets and resolv.conf, so that the container may read them.
 * Only `Binds` have that option. The label is the shared one, because several containers mount the same file.
 */
export function relabelFiles(host: Docker.HostConfig): Docker.HostConfig {
  // Such a container needs no labels. A volume helper mounts the host's own programs, which must keep theirs.
  if (host.SecurityOpt?.includes('label=disable')) return host;
  const { files = [], others = [] } = Object.groupBy(host.Mounts ?? [], ({ Type, Source, Target, BindOptions }) =>
    Type === 'bind' && BindOptions === undefined && !`${Source}${Target}`.includes(':') ? 'files' : 'others',
  );
  const binds = files.map(({ Source, Target, ReadOnly }) => `${Source}:${Target}:${ReadOnly ? 'ro' : 'rw'},z`);
  return { ...host, Mounts: others, Binds: [...(host.Binds ?? []), ...binds] };
}
