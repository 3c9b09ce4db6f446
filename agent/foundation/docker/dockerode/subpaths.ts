import { createHash } from 'node:crypto';
import { posix } from 'node:path';
import type Docker from 'dockerode';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CreateContainer } from '../engine.ts';
import { createOptions } from './create-options.ts';

/* Docker has volume subpaths only from version 26 on. See "Subpaths" in docs/decisions/0015-volume-helpers.md. */

/** Containers inherit the labels of their image, which cannot know their names. */
const labelPrefixOf = (container: string): string => `shoal.subpath.${container.replace(/^\//, '')}:`;

/** Names the hard link to a mounted file. It is beside the volume's data, where no container can replace it. */
export const linkNameOf = (path: string): string => `shoal-link-${createHash('sha256').update(path).digest('hex')}`;

/** Returns the volumes of which a container mounts a part, by path in the container. */
export function subpathsOf(container: string, labels: Readonly<Record<string, string>> | null): Record<string, string> {
  const prefix = labelPrefixOf(container);
  return Object.fromEntries(
    Object.entries(labels ?? {}).flatMap(([key, volume]) =>
      key.startsWith(prefix) ? [[key.slice(prefix.length), volume]] : [],
    ),
  );
}

/** Builds a create request in which a folder of a volume is an anonymous bind volume, and a file is a bind of its hard link. */
export async function createOptionsWithSubpaths(
  container: CreateContainer,
  pathOf: (volume: string) => Promise<string | undefined>,
): Promise<Docker.ContainerCreateOptions> {
  const options = createOptions({ ...container, volumes: container.volumes.filter(({ subpath }) => !subpath) });
  const { Labels: labels = {}, HostConfig: host = {} } = options;
  for (const { name, target, readOnly, subpath } of container.volumes) {
    if (subpath === undefined) continue;
    const root = await pathOf(name);
    if (root === undefined) throw new ShoalError('create-failed', msg('volumes.is-nfs', { volume: name }));
    labels[labelPrefixOf(container.name) + posix.resolve(target)] = name;
    if (subpath.isFile) {
      // Unlike a mount, this does not need the link before the start.
      host.Binds = [
        ...(host.Binds ?? []),
        `${posix.join(root, '..', linkNameOf(subpath.path))}:${target}:${readOnly ? 'ro' : 'rw'}`,
      ];
      continue;
    }
    const driver = { Name: 'local', Options: { type: 'none', o: 'bind', device: posix.join(root, subpath.path) } };
    host.Mounts?.push({
      Type: 'volume',
      Source: '',
      Target: target,
      ReadOnly: readOnly,
      VolumeOptions: { NoCopy: true, Labels: {}, DriverConfig: driver },
    });
  }
  return options;
}
