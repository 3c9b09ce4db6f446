import { msg } from '../../../protocol/messages/message.ts';
import { SKIPPED_KEYS_MAX, type SkippedKey } from '../../../protocol/schemas/foundation/controller-failure.ts';
import type { Resource } from '../../foundation/catalog/core/permission.ts';
import type { CheckedState, Finding } from '../../foundation/hosts/extension-points.ts';
import { MAINTENANCE_MS } from '../../foundation/hosts/problems.ts';
import type { ControllerRuntime } from '../../foundation/lib/controllers/controller-runtime.ts';
import { appRecords, stackRecords } from '../../workloads/apps/records.ts';

const KEY_LENGTH = 200;
const HOSTS_NAMED = 5;
const REASONS = {
  loop: 'problems.died-of-loop',
  memory: 'problems.died-of-memory',
  exception: 'problems.died-of-exception',
} as const;

/** Returns the part of this host's record that names the keys which it skips. The latest deaths come first. */
export function reportSkippedKeys(skipped: ReturnType<ControllerRuntime['skipped']>): SkippedKey[] {
  return skipped
    .toReversed()
    .slice(0, SKIPPED_KEYS_MAX)
    .map(({ controller, key, cause, stewardKey = '' }) => {
      const isOfStack = stackRecords.owns(stewardKey) || appRecords.owns(stewardKey);
      const stack = isOfStack ? stewardKey.split('/')[1] : undefined;
      const shown = key.slice(0, KEY_LENGTH).replace(/[^\w./:@*-]/g, '_');
      return { controller, key: shown, cause, ...(stack && { stack: stack.slice(0, KEY_LENGTH) }) };
    });
}

const nameOf = ({ controller, key }: SkippedKey): string => (key === '' ? controller : `${controller} (${key})`);

function findingOf(skipped: SkippedKey, hostNames: readonly string[]): Finding {
  const hosts = [...hostNames.toSorted().slice(0, HOSTS_NAMED), ...(hostNames.length > HOSTS_NAMED ? ['...'] : [])];
  const params = {
    controller: nameOf(skipped),
    hosts: hosts.join(', '),
    reason: msg(REASONS[skipped.cause]),
  };
  return { kind: 'controller.skipped', message: msg('problems.key-skipped', params) };
}

/**
 * Finds the keys that hosts skip. A key is one problem, which goes on while stewards take turns. A worker may lie, so only its latest
 * key is listed, as a problem of that host, which cannot hide another or reach another team.
 */
export function* findSkippedKeys({ view }: CheckedState): Generator<Finding> {
  const ofMembers: { readonly skipped: SkippedKey; readonly hostName: string }[] = [];
  for (const { hostId, name: hostName, record } of view.hosts()) {
    const keys = record?.skippedKeys ?? [];
    // A retry takes its host down for a minute. A host that stays away has left the key to others.
    if (keys[0] === undefined || view.effectiveStatusOf(hostId).hostLostMs > MAINTENANCE_MS) continue;
    if (view.abilitiesOf(hostId).isTrusted) ofMembers.push(...keys.map((skipped) => ({ skipped, hostName })));
    else yield { ...findingOf(keys[0], [hostName]), hostId };
  }
  for (const reports of Map.groupBy(ofMembers, ({ skipped }) => nameOf(skipped)).values()) {
    const skipped = reports[0]?.skipped;
    if (skipped === undefined) continue;
    const { controller, key, stack } = skipped;
    // The finding has no `stack`, because the problems of previews and stopped stacks are muted, and this one concerns the hosts.
    const resource: Resource | undefined = stack === undefined ? undefined : { type: 'stack', stack };
    const hostNames = reports.map(({ hostName }) => hostName);
    yield { ...findingOf(skipped, hostNames), key: `${controller}/${key}`, resource };
  }
}
