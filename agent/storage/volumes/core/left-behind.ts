import type { HostId } from '../../../../protocol/ids.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import type { Version } from '../../../../protocol/schemas/workloads/version.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { intentOf } from '../../../foundation/hosts/core/hosts.ts';
import { activeMember } from '../../../foundation/hosts/core/members.ts';
import { memberRecords } from '../../../foundation/hosts/records.ts';
import { volumeRecords } from '../records.ts';
import { currentCopy } from './copies.ts';
import { baseName, replicaMounts, usesOfAll, volumeNameOf } from './mounts.ts';

/** Checks whether a volume is that of a global app on a host that is no longer a member, so that no replica can mount it. */
export function isLeftBehind(view: CatalogView, stack: string, name: string): boolean {
  const copy = currentCopy(view, stack, name);
  if (copy === undefined || baseName(name) === name || (!copy.awaited && activeMember(view, copy.hostId).ok))
    return false;
  const members = view
    .list(memberRecords.prefix())
    .filter(({ value }) => activeMember(view, value.hostId as HostId).ok);
  const uses = usesOfAll(view, stack, [name]);
  return (
    uses.length > 0 &&
    uses.every(
      ({ app, mount, cluster }) =>
        app.mode === 'global' && !members.some(({ value }) => volumeNameOf(mount, cluster, value.name) === name),
    )
  );
}

/** Checks whether a volume is that of a global app on a drained host. It cannot move, so it must be deleted before the host is removed. */
export function isOnDrainedHost(view: CatalogView, stack: string, name: string): boolean {
  const copy = currentCopy(view, stack, name);
  if (copy === undefined || intentOf(view, copy.hostId).drainedAt === undefined) return false;
  return usesOfAll(view, stack, [name]).every(({ app }) => app.mode === 'global');
}

/** Returns why a host of a restored mesh must not start a global app: it would get an empty volume in place of an old host's. */
export function whyHeldBack(
  view: CatalogView,
  app: App,
  cluster: string,
  { spec }: Version,
  host: string,
): Message | undefined {
  const { stack } = app;
  if (app.mode !== 'global') return undefined;
  for (const mount of replicaMounts(view, app, spec)) {
    const own = volumeNameOf(mount, cluster, host);
    if (currentCopy(view, stack, own) !== undefined) continue;
    const old = view
      .list(volumeRecords.prefix(stack))
      .map(({ value }) => value.name)
      .find(
        (name) =>
          baseName(name) === mount.name && currentCopy(view, stack, name)?.awaited && isLeftBehind(view, stack, name),
      );
    if (old !== undefined)
      return msg('offsite-restore.global-held', { stack, volume: `${stack}/${own}`, old: `${stack}/${old}`, host });
  }
  return undefined;
}
