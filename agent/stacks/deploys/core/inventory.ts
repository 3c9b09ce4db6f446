import type { VolumeRecord } from '../../../../protocol/schemas/storage/volume.ts';
import type { StackInventory } from '../../../../protocol/schemas/workloads/stack.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import { stackIdOf } from '../../../foundation/catalog/core/stack-id.ts';
import { keysUnder } from '../../../foundation/catalog/core/values-under.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { baseName } from '../../../storage/volumes/core/mounts.ts';
import { volumeRecords } from '../../../storage/volumes/records.ts';
import { liveRoutes } from '../../../traffic/ingress/core/live-routes.ts';
import { networkRecords } from '../../../traffic/network/records.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { deployStateOf, forkOf, previewParentOf } from '../../../workloads/apps/core/stacks.ts';
import { liveSecret } from '../../../workloads/secrets/core/usage.ts';
import { withoutDatabases } from './database-parts.ts';
import { isPreviewNetwork } from './preview-names.ts';
import { hasReleaseCommandJob, releaseCommandJobOf } from './release-command-jobs.ts';

export const union = (...lists: readonly (readonly string[])[]): string[] => [...new Set(lists.flat())];

export const inventoryOf = (view: CatalogView, stack: string): StackInventory =>
  withoutDatabases(
    view,
    stack,
    deployStateOf(view, stack)?.inventory ?? {
      apps: [],
      routes: [],
      networks: [],
      volumes: [],
      secrets: [],
      pins: {},
    },
  );

/** Lists the volumes that a stack's files declare, and those that the images of its apps declare. */
export const volumesOf = (
  view: CatalogView,
  stack: string,
  { volumes, apps, releaseCommands = [] }: StackInventory,
): VolumeRecord[] =>
  view
    .list(volumeRecords.prefix(stack))
    .map(({ value }) => value)
    .filter(
      ({ name, image }) =>
        volumes.includes(baseName(name)) ||
        (image !== undefined && [...apps, ...releaseCommands.map(releaseCommandJobOf)].includes(image.app)),
    );

/** Lists the networks that are named after a stack, such as `shop--default`, and that have its owner. A rename keeps them. */
export function networksNamedAfter(view: CatalogView, stack: string): string[] {
  const prefix = (forkOf(view, stack) ?? previewParentOf(view, stack)) ? stack : stackIdOf(view, stack);
  return keysUnder(view, networkRecords.prefix())
    .map((key) => key.slice(networkRecords.prefix().length))
    .filter(
      (name) => isPreviewNetwork(prefix, name) && ownerOf(view, 'network', name) === ownerOf(view, 'stack', stack),
    );
}

/** Drops what no longer exists, so that the stack never deletes something that a user creates later under the same name. */
export function remainingOf(view: CatalogView, stack: string, stored: StackInventory): StackInventory {
  const inventory = withoutDatabases(view, stack, stored);
  const routes = new Set(liveRoutes(view, stack).map(({ app, id }) => `${app}/${id}`));
  const apps = inventory.apps.filter((name) => readApp(view, stack, name)?.state === 'active');
  const releaseCommands = inventory.releaseCommands?.filter(
    (name) => apps.includes(name) || hasReleaseCommandJob(view, stack, name),
  );
  return {
    apps,
    ...(releaseCommands && { releaseCommands }),
    routes: inventory.routes.filter((id) => routes.has(id)),
    networks: inventory.networks.filter((name) => view.get(networkRecords.key(name)) !== undefined),
    // A cron job creates its volumes only when it first runs.
    volumes: union(
      apps.length > 0 ? inventory.volumes : [],
      volumesOf(view, stack, inventory).map(({ name }) => baseName(name)),
    ),
    secrets: inventory.secrets.filter((name) => liveSecret(view, stack, name) !== undefined),
    pins: inventory.pins,
  };
}
