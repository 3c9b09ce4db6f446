import { newId } from '../../../../../protocol/ids.ts';
import { limits } from '../../../../../protocol/limits.ts';
import { type Message, msg, toDetail } from '../../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../../protocol/schemas/commands.ts';
import {
  isStackDataOperation,
  type StackDataOperationRecord,
  type VolumePartRecord,
} from '../../../../../protocol/schemas/foundation/operation.ts';
import type { RestoreTarget, StackSnapshotRecord } from '../../../../../protocol/schemas/stacks/stack-snapshot.ts';
import type { VolumeRecord } from '../../../../../protocol/schemas/storage/volume.ts';
import { ownerOf } from '../../../../foundation/access/core/access.ts';
import {
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  timestamp,
  type Verdict,
  type Write,
} from '../../../../foundation/catalog/core/verdict.ts';
import { mayUseHost } from '../../../../foundation/hosts/core/hosts.ts';
import { beginOperation, operationWrite, readOperation } from '../../../../foundation/operations/core/lifecycle.ts';
import { stackSnapshotIdOf } from '../../../../storage/snapshots/core/members.ts';
import { snapshotRecords } from '../../../../storage/snapshots/records.ts';
import { readVolume, volumeWrite } from '../../../../storage/volumes/core/copies.ts';
import { databaseOperationOf } from '../../../../storage/volumes/core/database-owners.ts';
import { volumeLockOf } from '../../../../storage/volumes/core/operations.ts';
import { refuseWork } from '../../../../storage/volumes/core/start-operation.ts';
import { databaseRecords, volumeRecords } from '../../../../storage/volumes/records.ts';
import { deployStateOf, noDeploysOf, noSuchStack, readStack } from '../../../../workloads/apps/core/stacks.ts';
import { describeLeftOut, fullNameOf, stackDataOf } from './stack-data.ts';
import { isSameTeam, stackSnapshotsOf } from './stack-snapshots.ts';

type Placed = { readonly volume: VolumeRecord } & Pick<VolumePartRecord, 'hostId'>;

export const toNotices = (messages: readonly Message[]) => messages.map((message) => toDetail(message, 1_024));

export function readStackDataOperation(
  view: CatalogView,
  id: string | undefined,
): StackDataOperationRecord | undefined {
  const operation = id === undefined ? undefined : readOperation(view, id);
  return operation && isStackDataOperation(operation) ? operation : undefined;
}

/** Starts an operation with one part for each host and stack. The parts lock their volumes. */
function startWithParts(
  fields: Omit<StackDataOperationRecord, 'parts' | 'phase'>,
  volumes: readonly Placed[],
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const kind = fields.kind === 'snapshot-stack' ? 'snapshot-part' : 'restore-part';
  const byPart = [...Map.groupBy(volumes, ({ hostId, volume }) => `${hostId} ${volume.stack}`).values()];
  if (volumes.length > limits.stackSnapshotVolumes || byPart.some(({ length }) => length > limits.volumesPerMove)) {
    const params = { max: limits.stackSnapshotVolumes, perHost: limits.volumesPerMove };
    return refuse('conflict', msg('stack-snapshots.too-many-volumes', params));
  }
  const writes: Write[] = [];
  const parts: StackDataOperationRecord['parts'] = [];
  for (const [first, ...rest] of byPart) {
    if (first === undefined) continue;
    const { hostId } = first;
    const records = [first.volume, ...rest.map(({ volume }) => volume)] as const;
    const refused = refuseBusyDatabase(view, records) ?? refuseWork(view, records);
    if (refused !== undefined) return refused;
    const names = records.map(({ name }) => name);
    const part: VolumePartRecord = {
      ...beginOperation(context),
      kind,
      stack: first.volume.stack,
      volumes: names,
      locks: names.map(volumeLockOf),
      hostId,
      parentId: fields.id,
      phase: 'pending',
      bytes: 0,
      totalBytes: 0,
    };
    writes.push(...records.map(volumeWrite), operationWrite(part));
    parts.push({ id: part.id, hostId });
  }
  const operation: StackDataOperationRecord = { ...fields, parts, phase: 'copying' };
  const write = operationWrite(operation);
  return { ok: true, writes: [...writes, write], body: {}, primaryKey: write.key, operation };
}

/** An import or an upgrade is about to switch the database to another volume. */
function refuseBusyDatabase(
  view: CatalogView,
  volumes: readonly [VolumeRecord, ...VolumeRecord[]],
): Refused | undefined {
  for (const { value: database } of view.list(databaseRecords.prefix(volumes[0].stack))) {
    const id = volumes.some(({ name }) => name === database.volume) && databaseOperationOf(view, database)?.id;
    if (id) return refuse('in-progress', msg('databases.busy', { database: `${database.stack}/${database.name}`, id }));
  }
  return undefined;
}

/** Starts the operation that takes a snapshot of a stack. Its `draft` becomes the record once every volume is stored. */
export function startSnapshot(
  { stack, stop, releaseCommand }: CommandOf<'stack-snapshot.create'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const deployState = deployStateOf(view, stack);
  if (deployState === undefined || deployState.isRemoved) return refuse('not-found', noDeploysOf(view, stack));
  const { volumes, leftOut } = stackDataOf(view, stack);
  const notices = describeLeftOut(leftOut);
  if (volumes.length === 0)
    return refuse('conflict', msg('common.lines', { lines: [msg('stack-snapshots.no-data', { stack }), ...notices] }));
  if (stackSnapshotsOf(view, stack).length >= limits.snapshotsPerStack)
    return refuse('conflict', msg('stack-snapshots.too-many', { max: limits.snapshotsPerStack }));
  const begun = beginOperation(context);
  const revision = deployState.revisions.at(-1);
  const draft: StackSnapshotRecord = {
    id: stackSnapshotIdOf(begun.id),
    stack,
    createdAt: begun.createdAt,
    createdBy: begun.actor,
    ...(releaseCommand && { releaseCommandOf: releaseCommand.app }),
    ...(revision && { revision: { number: revision.number, operationId: revision.operationId } }),
    members: volumes.map(({ copy, database: of }) => ({
      stack: copy.stack,
      volume: copy.volume,
      snapshot: newId('snapshot', context.nowMs, context.rng),
      hostId: copy.hostId,
      ...(of && { database: { name: of.name, engine: of.engine, version: of.version, createdAt: of.createdAt } }),
    })),
    notices: toNotices(notices),
  };
  const options = { ...(stop && { stop }), ...(releaseCommand && { keep: releaseCommand.keep }) };
  return startWithParts(
    { ...begun, kind: 'snapshot-stack', stack, snapshot: draft.id, notices: draft.notices, draft, ...options },
    volumes.map(({ volume, copy }) => ({ volume, hostId: copy.hostId })),
    view,
    context,
  );
}

/** A restore reads and writes only stacks of one team. Another team's snapshot looks like one that does not exist. */
function refuseTarget(view: CatalogView, stack: string, target: RestoreTarget): Refused | undefined {
  const { stack: owner, hostId, source } = target;
  if (readStack(view, owner) === undefined || !isSameTeam(view, stack, owner)) return noSuchStack(owner);
  if (!mayUseHost(view, ownerOf(view, 'stack', owner), hostId)) return refuse('conflict', msg('teams.host-reserved'));
  if (source.type !== 'snapshot') return undefined;
  return isSameTeam(view, stack, source.stack) && view.get(snapshotRecords.key(source.stack, source.id))
    ? undefined
    : refuse('not-found', msg('snapshots.not-found', { stack: source.stack, id: source.id }));
}

/** Starts the operation that replaces the data of all targets, or of none. Creates the volumes that do not exist. */
export function startRestore(
  { stack, snapshot, targets, notices = [] }: CommandOf<'stack-snapshot.restore'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const [refused] = targets.flatMap((target) => refuseTarget(view, stack, target) ?? []);
  if (refused !== undefined) return refused;
  const names = targets.map(fullNameOf);
  const repeated = names.find((name, index) => names.indexOf(name) < index);
  if (repeated !== undefined) return refuse('conflict', msg('stack-snapshots.repeated', { volume: repeated }));
  for (const [each, all] of Map.groupBy(targets, (target) => target.stack)) {
    const added = all.filter(({ volume }) => readVolume(view, each, volume) === undefined).length;
    if (added > 0 && view.list(volumeRecords.prefix(each)).length + added > limits.volumesPerStack)
      return refuse('conflict', msg('snapshots.too-many-volumes', { max: limits.volumesPerStack }));
  }
  const volumes = targets.map(({ stack, volume: name, hostId, settings }): Placed => {
    const sharing = name.includes('@') ? 'per-replica' : 'shared';
    return {
      hostId,
      volume: readVolume(view, stack, name) ?? { sharing, ...settings, stack, name, createdAt: timestamp(context) },
    };
  });
  return startWithParts(
    { ...beginOperation(context), kind: 'restore-stack', stack, ...(snapshot && { snapshot }), notices, targets },
    volumes,
    view,
    context,
  );
}
