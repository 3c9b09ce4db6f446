import { msg } from '../../messages/message.ts';
import { hasUnknownTemplate, PLACEHOLDER, placeholdersIn } from '../../workloads/swarm-templates.ts';
import { UNKNOWN_TEMPLATE } from './container.ts';
import { type Context, customNameOf } from './context.ts';
import type { Field } from './field.ts';
import { appNameOf, hashedName } from './names.ts';

/** Reports the Swarm templates in the source of a bind mount. The host of each replica expands them. */
export function checkPathTemplate(field: Field, path: string, isRelative: boolean): void {
  if (!hasUnknownTemplate(path) && placeholdersIn(path).length === 0) return;
  if (isRelative) field.error(msg('mapping.volume-template'));
  else if (path.replaceAll(new RegExp(PLACEHOLDER, 'g'), '').includes('{{')) field.error(UNKNOWN_TEMPLATE);
  else field.note(msg('mapping.path-template', { path }));
}

/** Maps a volume whose `name` is a Swarm template, which is how Swarm stacks give each replica its own. */
export function templatedVolumeOf(context: Context, service: Field, key: string) {
  const definition = context.root.get('volumes', key);
  const template = customNameOf(context, definition);
  if (!template?.includes('{{')) return undefined;
  const used = placeholdersIn(template);
  const isGlobal = service.get('deploy', 'mode').value === 'global';
  // The replicas of other services would lose their data when they move, or share it when they meet on a host.
  const perReplica = isGlobal ? /^(Task\.|Node\.(ID|Hostname))/ : /^Task\./;
  const isPerReplica = used.some((name) => perReplica.test(name));
  const isOfService = used.some((name) => /^(Service\.|Task\.(ID|Name))/.test(name));
  const isLocal =
    !definition.get('external').flag() &&
    (definition.get('driver').text() || 'local') === 'local' &&
    definition.get('driver_opts').entries().length === 0;
  if (hasUnknownTemplate(template)) definition.get('name').error(UNKNOWN_TEMPLATE);
  else if (!isLocal || (!isPerReplica && used.some((name) => name.startsWith('Node.'))))
    definition.get('name').error(msg('mapping.volume-template'));
  const name = isOfService ? hashedName(`${service.key}:${key}`) : appNameOf(key);
  if (isPerReplica) definition.get('name').note(msg('mapping.volume-per-replica', { volume: name }));
  return { kind: 'volume', isAnonymous: isPerReplica, volume: { name, at: definition.at } } as const;
}
