import { fromAllContainers } from '../../../../../protocol/extra-containers.ts';
import { type Message, msg } from '../../../../../protocol/messages/message.ts';
import type { DatabaseRecord } from '../../../../../protocol/schemas/data/database.ts';
import type { VolumeCopy, VolumeRecord } from '../../../../../protocol/schemas/storage/volume.ts';
import type { CatalogView } from '../../../../foundation/catalog/core/verdict.ts';
import { currentCopy, readVolume } from '../../../../storage/volumes/core/copies.ts';
import { readDatabase } from '../../../../storage/volumes/core/database-owners.ts';
import { baseName, workloadsOf } from '../../../../storage/volumes/core/mounts.ts';
import { volumeRecords } from '../../../../storage/volumes/records.ts';
import { databaseKeyOf, linksOf } from '../../../../traffic/network/core/database-links.ts';
import { readApp } from '../../../../workloads/apps/core/apps.ts';
import { readVersion } from '../../../../workloads/apps/core/versions.ts';
import { inventoryOf, volumesOf } from '../../core/inventory.ts';

/** A local volume that has a copy. */
export interface StackVolume {
  readonly volume: VolumeRecord;
  readonly copy: VolumeCopy;
  /** Present if it is the volume of a linked database, which may be in another stack. */
  readonly database?: DatabaseRecord;
}

/** Data that Shoal cannot copy. `name` is `STACK/VOLUME`, or the path. */
export interface LeftOut {
  readonly type: 'nfs' | 'plugin' | 'host-path';
  readonly name: string;
}

export const fullNameOf = ({ stack, volume }: { readonly stack: string; readonly volume: string }): string =>
  `${stack}/${volume}`;

/** Lists the databases that are linked to a stack or to one of its apps. */
export function linkedDatabasesOf(view: CatalogView, stack: string): DatabaseRecord[] {
  const { apps } = inventoryOf(view, stack);
  const links = linksOf(view, stack).filter(({ app }) => app === undefined || apps.includes(app));
  return [...new Map(links.map((link) => [databaseKeyOf(link), link.database])).values()].flatMap(
    ({ stack, name }) => readDatabase(view, stack, name) ?? [],
  );
}

/**
 * Returns the data that belongs together with a stack: its volumes, including those of all replicas and the external ones that it
 * mounts, and the current volumes of its linked databases. A volume that has never held anything is in neither list.
 */
export function stackDataOf(view: CatalogView, stack: string): { volumes: StackVolume[]; leftOut: LeftOut[] } {
  const inventory = inventoryOf(view, stack);
  const mounted = workloadsOf(view, stack)
    .filter(({ app }) => inventory.apps.includes(app.name))
    .flatMap(({ mounts }) => mounts.map(({ name }) => name));
  const own = [
    ...volumesOf(view, stack, inventory),
    ...view
      .list(volumeRecords.prefix(stack))
      .flatMap(({ value }) => (mounted.includes(baseName(value.name)) ? value : [])),
  ];
  const all = new Map<string, Omit<StackVolume, 'copy'>>(own.map((volume) => [`${stack}/${volume.name}`, { volume }]));
  for (const database of linkedDatabasesOf(view, stack)) {
    const volume = readVolume(view, database.stack, database.volume);
    if (volume !== undefined) all.set(fullNameOf(database), { volume, database });
  }
  const volumes: StackVolume[] = [];
  const leftOut: LeftOut[] = [];
  for (const [name, each] of all) {
    const { stack, nfs, plugin, image } = each.volume;
    const copy = currentCopy(view, stack, each.volume.name);
    if (nfs ?? plugin) leftOut.push({ type: nfs ? 'nfs' : 'plugin', name });
    // A copy for an image's empty `VOLUME` does not tie its replica to a host, but a restored one would.
    else if (copy !== undefined && !(copy.isDisposable && image)) volumes.push({ ...each, copy });
  }
  const paths = new Set(inventory.apps.flatMap((app) => writablePathsOf(view, stack, app)));
  return { volumes, leftOut: [...leftOut, ...[...paths].map((name) => ({ type: 'host-path' as const, name }))] };
}

function writablePathsOf(view: CatalogView, stack: string, name: string): string[] {
  const app = readApp(view, stack, name);
  const specs = app?.deployments.flatMap(({ version }) => readVersion(view, app, version)?.spec ?? []) ?? [];
  return specs
    .flatMap((spec) => fromAllContainers(spec, ({ binds }) => binds))
    .flatMap((bind) => {
      const [path = '', , options = ''] = bind.split(':');
      return options.split(',').includes('ro') ? [] : path;
    });
}

const leftOutCodes = {
  nfs: 'stack-snapshots.left-out-nfs',
  plugin: 'stack-snapshots.left-out-plugin',
  'host-path': 'stack-snapshots.left-out-paths',
} as const;

/** Returns one sentence for each type of data that is left out. */
export const describeLeftOut = (leftOut: readonly LeftOut[]): Message[] =>
  [...Map.groupBy(leftOut, ({ type }) => type)].map(([type, all]) =>
    msg(leftOutCodes[type], { names: all.map(({ name }) => name) }),
  );
