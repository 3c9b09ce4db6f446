import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import {
  type BackedUpVolume,
  Backup,
  type BackupFailure,
  type BackupRecord,
} from '../../../../protocol/schemas/data/backups/backup.ts';
import { IN_MESH } from '../../../../protocol/schemas/data/backups/stored-data.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { keyOfVolume } from '../../../stacks/deploys/core/stack-data.ts';
import { provenAtOf } from '../drills/core/results.ts';
import { backupsOf, finishedBackups, forItsTeam, meshBackups } from './backups.ts';
import { lossesOf } from './last-with-data.ts';
import { lostAtOf, lostPartsOf } from './lost-data.ts';
import { describeOmitted } from './omitted.ts';
import { hasSameOwner } from './owners.ts';
import { type AnyBackup, backupFailure, isOffSite, sumOf, withFailures } from './places.ts';

/** Who asks for a list. */
export interface BackupViewer {
  readonly actor: Actor;
  mayRead(stack: string): boolean;
}

/** Lists the backups that someone may see. See the route for the filters. */
export function listBackupsFor(
  view: CatalogView,
  { stack, id }: { readonly stack?: string; readonly id?: string },
  { actor, mayRead }: BackupViewer,
  { meshId, holdersOf }: { readonly meshId: string; holdersOf(record: AnyBackup): string[] },
): Backup[] {
  const isAdmin = actor.role === 'admin';
  const visible = finishedBackups(view).flatMap((each) =>
    isAdmin ? each : (mayRead(each.stack) && forItsTeam(view, each)) || [],
  );
  const byId = Map.groupBy(visible, (record) => record.id);
  const byStack = Map.groupBy(
    visible.filter(({ isForeign }) => !isForeign),
    (record) => record.stack,
  );
  const losses = new Map([...byStack].map(([name, all]) => [name, lossesOf(all)]));

  function select(): AnyBackup[] {
    if (stack === undefined && !isAdmin) return visible;
    if (stack === undefined)
      return [...meshBackups(view), ...visible.filter((each) => id !== undefined || !each.isOfMeshBackup)];
    const isOwn = (volume: BackedUpVolume) => volume.stack === stack && hasSameOwner(view, volume);
    const others = visible.filter(
      (each) => each.stack !== stack && !each.isOfMeshBackup && !each.isForeign && each.volumes.some(isOwn),
    );
    return [
      ...(id === undefined ? backupsOf(view, stack, actor) : visible.filter((each) => each.stack === stack)),
      ...others,
    ];
  }

  return select()
    .filter((record) => record.id === (id ?? record.id))
    .map((record) => {
      const stacks = 'stack' in record ? [record] : (byId.get(record.id) ?? []);
      const [lastBefore] = stacks.flatMap((each) => losses.get(each.stack)?.get(each.id) ?? []);
      const provenAt = 'stack' in record ? provenAtOf(view, record.stack, record.id) : undefined;
      return {
        ...describe(record, stacks),
        hostNames: holdersOf(record),
        isOfOtherMesh: record.meshId !== meshId,
        ...(lastBefore && { lastBefore }),
        ...(provenAt && { provenAt }),
      };
    })
    .map((item) => (isAdmin ? item : withoutTargetErrors(item)));
}

/** restic's errors name the address of the target. */
function withoutTargetErrors(item: Backup): Backup {
  const isOffsite = item.places.some(isOffSite) || item.isOfMeshBackup;
  const hide = (failure: BackupFailure) => backupFailure(failure.kind, failure, msg('offsite.ask-admin'));
  const mayNameTarget = ({ kind, name }: BackupFailure) => (kind === 'place' ? name !== IN_MESH : isOffsite);
  return { ...item, failed: item.failed.map((each) => (mayNameTarget(each) ? hide(each) : each)) };
}

/** The records also say where the data is, with its keys. So only the fields of the API's schema are copied. */
const fieldsOf = <Schema extends { readonly properties: object }, T extends object>({ properties }: Schema, value: T) =>
  Object.fromEntries(Object.entries(value).filter(([key]) => key in properties)) as T;

function describe(record: AnyBackup, stacks: readonly BackupRecord[]): Omit<Backup, 'hostNames' | 'isOfOtherMesh'> {
  const isOfStack = 'stack' in record;
  const volumes = [
    ...new Map(stacks.flatMap((each) => each.volumes).map((each) => [keyOfVolume(each), each])).values(),
  ];
  const hostPaths = isOfStack ? [] : record.hostPaths;
  const data = [volumes, hostPaths, isOfStack && record.isOfMeshBackup ? [] : (record.definition ?? [])].flat();
  const lost = [...new Set([record, ...stacks])].flatMap(lostPartsOf);
  const isOnlyOffSite = lost.length === 0 && lostAtOf(record, ...stacks) !== undefined;
  const { failed } = withFailures(record, [
    ...(isOfStack ? [] : stacks.flatMap((each) => each.failed)),
    ...new Map(lost.map((each) => [`${each.stack}/${each.name}`, each])).values(),
    ...(isOnlyOffSite ? [backupFailure('place', { name: IN_MESH }, msg('backing-up.only-off-site'))] : []),
  ]);
  const state = failed.length > 0 ? 'partial' : 'complete';
  return {
    ...fieldsOf(Backup, record),
    state: lost.length > 0 ? 'damaged' : state,
    failed,
    leftOut: stacks.flatMap(({ leftOut }) => leftOut).slice(0, limits.backupVolumes),
    ...(isOfStack && record.omitted && { notices: describeOmitted(record) }),
    sizeBytes: sumOf(data, ({ sizeBytes }) => sizeBytes),
    addedBytes: sumOf(data, ({ addedBytes }) => addedBytes),
    volumes: isOfStack ? volumes.map((each) => fieldsOf(Backup.properties.volumes.items, each)) : [],
    hostPaths: hostPaths.map(({ hostName, path, sizeBytes }) => ({ hostName, path, sizeBytes })),
  };
}
