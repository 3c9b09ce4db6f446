import { createHash } from 'node:crypto';
import { isAppName, isName, isSecretName } from '../../foundation/names.ts';
import { DEFAULT_NETWORK } from '../../schemas/traffic/network.ts';
import { MAIN, PAUSE } from '../../workloads/extra-containers.ts';

/* Deployed stacks find their data by these names, so the rules must not change. */

/** Derives a DNS label of at most 48 characters from any text. The hash separates texts that have the same words. */
export function hashedName(text: string): string {
  const words = (text.toLowerCase().match(/[a-z0-9]+/g) ?? ['project']).join('-').slice(0, 39);
  return `${words}-${createHash('sha256').update(text).digest('hex').slice(0, 8)}`;
}

/** Returns the name of an app or a volume. */
export const appNameOf = (name: string): string => (isAppName(name) ? name : hashedName(name));

/** Returns the Compose project of a stack, which is also the namespace of its images. It is its first name, unless a renamed stack has that ID. */
export const projectNameOf = (stackId: string): string => (isName(stackId) ? stackId : hashedName(stackId));

export const secretNameOf = (name: string): string => (isSecretName(name) ? name : hashedName(name));

export const sidecarNameOf = (name: string): string =>
  isName(name) && name.length <= 48 && name !== MAIN && name !== PAUSE ? name : hashedName(name);

/** Returns the mesh-wide name of a Docker network. It depends on nothing else, so that all stacks agree on it. */
export function networkNameOf(dockerName: string): string {
  const name = dockerName.replaceAll('_', '--');
  return isName(name) && name !== DEFAULT_NETWORK ? name : hashedName(dockerName);
}
