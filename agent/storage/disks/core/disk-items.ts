import type { VolumeCopy } from '../../../../protocol/schemas/storage/volume.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import {
  type ImageFacts,
  isGarbage,
  isInUse,
  isOwnImage,
  PAUSE_IMAGE,
} from '../../../workloads/runtime/core/engine-garbage.ts';
import { isCurrent } from '../../volumes/core/copies.ts';
import { usesOfAll } from '../../volumes/core/mounts.ts';
import { isOldCopy, retirementOf } from '../../volumes/core/old-copies.ts';
import { isStandby } from '../../volumes/core/standby-copies.ts';
import type { DiskItem } from './add-up.ts';
import type { DiskScan, Measured } from './disk-scan.ts';

/** Starts the names of Shoal's helper containers and temporary volumes. */
const TEMPORARY_PREFIX = 'shoal__';

/** What a host knows about the things on its disks. */
export interface HostFacts {
  readonly hostName: string;
  /** Whether `shoal image gc` accepts the host. One that only caches images cleans up by itself. */
  readonly canCollect: boolean;
  readonly records: CatalogView;
  readonly copies: readonly VolumeCopy[];
  /** The label that marks a managed container. */
  readonly containerLabel: string;
  readonly images: Omit<ImageFacts, 'needed'> & {
    /** Undefined while the catalog is incomplete. */
    readonly needed: ImageFacts['needed'] | undefined;
  };
  readonly hasOwnBuildCache: boolean;
  readonly blobGarbageBytes: number;
  /** The backup data in the folder of the blob store. */
  readonly backupBytes: number;
}

type Engine = NonNullable<DiskScan['engine']>;

const collectCommand = ({ hostName }: HostFacts) => `shoal image gc --host ${hostName} --grace 0s`;

/** Says what each measured thing is, whether Shoal will free it, and which command does. It never advises a prune of containers or volumes. */
export function diskItemsOf(scan: DiskScan, facts: HostFacts): DiskItem[] {
  const { engine } = scan;
  const copies = new Map(facts.copies.map((copy) => [copy.dockerName, copy]));
  const users = new Map(engine?.containers.flatMap((each) => each.volumes.map((name) => [name, each] as const)));
  const volumes = scan.volumes.map((volume): DiskItem => {
    const copy = copies.get(volume.name);
    const user = users.get(volume.name);
    const item = { ...volume, automaticBytes: 0 };
    if (copy !== undefined) return copyItem(volume, copy, facts.records);
    if (volume.name.startsWith(TEMPORARY_PREFIX))
      return { ...item, kind: 'temporary-copies', automaticBytes: item.sizeBytes };
    if (user !== undefined && isManaged(user, facts))
      return { ...item, kind: 'containers', name: `${user.name} (volume)` };
    // While the catalog is incomplete, it could be one of Shoal's.
    const isUnused = engine !== undefined && user === undefined && facts.images.needed !== undefined;
    const commands = { command: `docker volume rm ${volume.name}`, generalCommand: 'docker volume rm VOLUME' };
    return { ...item, kind: 'other-volumes', ...(isUnused && commands) };
  });
  return [
    ...volumes,
    ...scan.folders.flatMap((folder) => folderItems(folder, facts)),
    ...(engine === undefined ? [] : [...layerItems(engine, facts), ...containerItems(engine, scan.logs, facts)]),
  ];
}

const isManaged = ({ name, labels }: Engine['containers'][number], { containerLabel }: HostFacts): boolean =>
  containerLabel in labels || name.startsWith(TEMPORARY_PREFIX);

function folderItems(folder: Measured, facts: HostFacts): DiskItem[] {
  const item = { ...folder, kind: 'folder', automaticBytes: 0 } as const;
  if (!folder.name.endsWith('/images')) return [item];
  const command = `shoal image rm IMAGE && ${collectCommand(facts)}`;
  const backupBytes = Math.min(folder.sizeBytes, facts.backupBytes);
  const sizeBytes = folder.sizeBytes - backupBytes;
  const images = {
    ...item,
    sizeBytes,
    automaticBytes: Math.min(sizeBytes, facts.blobGarbageBytes),
    ...(facts.canCollect && { command }),
  };
  if (backupBytes === 0) return [images];
  return [images, { ...item, kind: 'backups', sizeBytes: backupBytes, command: 'shoal backup rm BACKUP' }];
}

function copyItem({ disk, sizeBytes }: Measured, copy: VolumeCopy, records: CatalogView): DiskItem {
  const name = `${copy.stack}/${copy.volume}`;
  const { expiresAt } = copy.state === 'retired' ? copy : (retirementOf(records, copy) ?? {});
  const item = { disk, name, sizeBytes, automaticBytes: expiresAt === undefined ? 0 : sizeBytes };
  const commands = (verb: string, rest = '', generalRest = rest) => ({
    command: `shoal volume ${verb} ${name}${rest}`,
    generalCommand: `shoal volume ${verb} STACK/VOLUME${generalRest}`,
  });
  if (isCurrent(records, copy))
    return usesOfAll(records, copy.stack, [copy.volume]).length > 0
      ? { ...item, kind: 'volumes', automaticBytes: 0, ...commands('move', ' --to HOST') }
      : { ...item, kind: 'unused-volumes', automaticBytes: 0, ...commands('rm') };
  if (isOldCopy(records, copy))
    return { ...item, kind: 'old-copies', ...commands('rm', ` --old-copy ${copy.id}`, ' --old-copy COPY') };
  if (isStandby(copy)) return { ...item, kind: 'standbys', ...commands('set', ' --no-standby') };
  return {
    ...item,
    kind: 'temporary-copies',
    ...(['filling', 'deleted'].includes(copy.state) && { automaticBytes: sizeBytes }),
  };
}

function layerItems({ disk, images, layersBytes, buildCacheBytes }: Engine, facts: HostFacts): DiskItem[] {
  const { pulled, needed } = facts.images;
  const collect = facts.canCollect ? { command: collectCommand(facts), generalCommand: collectCommand(facts) } : {};
  const items = images.map((image): DiskItem => {
    const { id, references, uniqueBytes: sizeBytes, hasContainers } = image;
    if (references.includes(PAUSE_IMAGE)) return { disk, kind: 'images', sizeBytes, automaticBytes: 0 };
    if (isOwnImage(image, pulled)) {
      const isUnused = !hasContainers && needed !== undefined && isGarbage(image, { ...facts.images, needed }, 0);
      return { disk, kind: 'images', sizeBytes, automaticBytes: isUnused ? sizeBytes : 0, ...(isUnused && collect) };
    }
    const shortId = id.replace('sha256:', '').slice(0, 12);
    const tag = references.find((each) => !each.includes('@') && each.length < 256);
    const commands = { command: `docker image rm ${tag ?? shortId}`, generalCommand: 'docker image rm IMAGE' };
    const item = { disk, name: tag ?? shortId, sizeBytes, automaticBytes: 0 };
    const isNeeded = hasContainers || references.some((each) => needed && isInUse(each, { ...facts.images, needed }));
    return { ...item, kind: 'other-images', ...(!isNeeded && commands) };
  });
  const sharedBytes = layersBytes - images.reduce((sum, { uniqueBytes }) => sum + uniqueBytes, 0);
  const cache = facts.hasOwnBuildCache ? collect : { command: 'docker builder prune --all' };
  return [
    ...items,
    { disk, kind: 'shared-layers', sizeBytes: sharedBytes, automaticBytes: 0 },
    { ...cache, disk, kind: 'build-cache', sizeBytes: buildCacheBytes, automaticBytes: 0 },
  ];
}

/** A container's writable layer and its logs share a row, unless they are on different disks. */
function containerItems(engine: Engine, logs: readonly Measured[], facts: HostFacts): DiskItem[] {
  const logsById = new Map(logs.map((log) => [log.name, log]));
  return engine.containers.flatMap((container) => {
    const { name, engineId, layerBytes, isRunning } = container;
    const sizes = new Map([[engine.disk, layerBytes]]);
    const log = logsById.get(engineId);
    if (log !== undefined) sizes.set(log.disk, (sizes.get(log.disk) ?? 0) + log.sizeBytes);
    const commands = { command: `docker rm ${name}`, generalCommand: 'docker rm CONTAINER' };
    const kind = isManaged(container, facts) ? 'containers' : 'other-containers';
    const item = { kind, name, automaticBytes: 0, ...(kind !== 'containers' && !isRunning && commands) } as const;
    return [...sizes].map(([disk, sizeBytes]) => ({ ...item, disk, sizeBytes }));
  });
}
