import { placeholdersIn } from '../../../protocol/data/link-variables.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { definePoint, defineProvider, missingModule } from '../../foundation/lib/extensions.ts';
import type { VariablesOwner } from '../runtime/container-secrets.ts';

export const secretUsedOnWorker = definePoint<(hostId: HostId, stack: string, name: string) => boolean>({
  name: 'secrets.secretUsedOnWorker',
  description: 'Lets a worker ask whether it has the current value of a secret that belongs to another stack',
});

type Variables = Readonly<Record<string, string>>;

/** `readSecrets` returns the variables that come from the container's own secrets. */
export const linkedVariables = defineProvider<
  (owner: VariablesOwner, readSecrets: () => Promise<Variables>, signal: AbortSignal) => Promise<Variables>
>({
  name: 'secrets.linkedVariables',
  description: "Adds the connection strings of linked databases to a container's variables",
  default: ({ spec }, readSecrets) => {
    const hasPlaceholder = Object.values(spec.env ?? {}).some((text) => placeholdersIn(text).length > 0);
    return hasPlaceholder ? missingModule('data/links') : readSecrets();
  },
});
