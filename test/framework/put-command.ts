import type { ResourcesApi } from '../../agent/foundation/resources/api.ts';
import { encryptSecret } from '../../agent/foundation/resources/secrets.ts';
import { actionOf } from '../../protocol/foundation/actions.ts';
import type { ResourceId, ResourceKind, TypeOf } from '../../protocol/resources/resource.ts';
import type { Command } from '../../protocol/schemas/commands.ts';
import { notificationChannels } from '../../protocol/schemas/health/notification.ts';

/** Returns the command that stores an item as it is given, without the checks and defaults of its route. */
export function putCommand<K extends ResourceKind>(
  { resources }: ResourcesApi,
  kind: K,
  id: ResourceId,
  values: TypeOf<K, 'values'> & TypeOf<K, 'derived'>,
): Command {
  const entries = Object.entries(values);
  const secrets = entries.filter(([name]) => kind.fields[name]?.isSecret);
  const encrypted = secrets.map(([name, value]) => [name, encryptSecret(resources.cipher, kind, id, name, value)]);
  return {
    kind: actionOf(kind, 'put'),
    ...id,
    ...Object.fromEntries(entries.filter((entry) => !secrets.includes(entry))),
    ...(encrypted.length > 0 && { encrypted: Object.fromEntries(encrypted) }),
  } as Command;
}

/** Returns the command that stores a notification channel for a JSON webhook. */
export const webhookChannel = (platform: ResourcesApi, url = 'https://hooks.test/', id: ResourceId = { name: 'ops' }) =>
  putCommand(platform, notificationChannels, id, { format: 'json', url, host: new URL(url).host });
