import { msg } from '../../messages/message.ts';
import { isDockerSocket } from '../../workloads/system-paths.ts';
import { type App, containersOf } from './context.ts';
import type { Field } from './field.ts';

/** Returns the mount through which a service gets its host's Docker socket. */
export const socketMountOf = (service: Field): Field | undefined =>
  service
    .get('volumes')
    .items()
    .find((mount) => isDockerSocket(mount.get('source').text() ?? ''));

/** Says what the containers of an app will see through the Docker socket. */
export function checkDockerSocket(app: App): void {
  for (const service of containersOf(app)) socketMountOf(service)?.warn(msg('mapping.socket'));
}
