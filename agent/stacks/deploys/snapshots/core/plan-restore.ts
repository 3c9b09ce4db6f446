import { fromDetail, type Message, msg } from '../../../../../protocol/messages/message.ts';
import type { DatabaseRecord } from '../../../../../protocol/schemas/data/database.ts';
import type {
  RestoreTarget,
  StackRestoreRequest,
  StackSnapshotMember,
  StackSnapshotRecord,
} from '../../../../../protocol/schemas/stacks/stack-snapshot.ts';
import type { CatalogView } from '../../../../foundation/catalog/core/verdict.ts';
import { readDatabase } from '../../../../storage/volumes/core/database-owners.ts';
import { usesOfAll } from '../../../../storage/volumes/core/mounts.ts';
import { brokenRuleOf, databaseKeyOf, targetOf } from '../../../../traffic/network/core/database-links.ts';
import { linkRecords } from '../../../../traffic/network/records.ts';
import { deployStateOf } from '../../../../workloads/apps/core/stacks.ts';
import { inventoryOf } from '../../core/inventory.ts';
import { releaseCommandJobOf } from '../../core/release-command-jobs.ts';
import { runningOperationOf } from '../../core/stacks.ts';
import { fullNameOf, linkedDatabasesOf, stackDataOf } from './stack-data.ts';
import { snapshotOfMember } from './stack-snapshots.ts';

/**
 * Returns the target that puts a member's data into a volume, by default its own. Returns undefined if its snapshot is gone.
 * Its `hostId` is where the data was: `StackRestores.place` chooses the real one.
 */
export function targetOfMember(
  view: CatalogView,
  set: StackSnapshotRecord,
  member: StackSnapshotMember,
  { stack, volume }: Pick<RestoreTarget, 'stack' | 'volume'> = member,
): RestoreTarget | undefined {
  const snapshot = snapshotOfMember(view, set, member);
  if (snapshot === undefined) return undefined;
  const { id, sizeBytes, settings } = snapshot;
  const source = { type: 'snapshot', stack: member.stack, id } as const;
  return { stack, volume, hostId: member.hostId, source, sizeBytes, ...(settings && { settings }) };
}

/** Lists the stacks and apps outside a stack that may use a database. Apps in the database's own stack need no link. */
function otherClientsOf(view: CatalogView, stack: string, { stack: owner, name }: DatabaseRecord): string[] {
  const { apps } = inventoryOf(view, stack);
  const linked = view
    .list(linkRecords.prefix())
    .map(({ value }) => value)
    .filter((link) => databaseKeyOf(link) === `${owner}/${name}` && brokenRuleOf(view, link) === undefined)
    .filter((link) => link.stack !== stack || (link.app !== undefined && !apps.includes(link.app)));
  const hasNeighbor = owner !== stack && inventoryOf(view, owner).apps.length > 0;
  return [...new Set([...linked.map(targetOf), ...(hasNeighbor ? [owner] : [])])];
}

/** Decides what a restore does with the volume of a database. It goes to the current volume, which an import has replaced. */
function planDatabase(
  view: CatalogView,
  stack: string,
  owner: string,
  saved: NonNullable<StackSnapshotMember['database']>,
  { includeDatabases = [] }: StackRestoreRequest,
): { readonly volume?: string; readonly error?: Message; readonly notice?: Message } {
  const database = `${owner}/${saved.name}`;
  const params = { database, stack };
  const current = readDatabase(view, owner, saved.name);
  if (current?.createdAt !== saved.createdAt) return { error: msg('stack-snapshots.database-deleted', params) };
  if (current.engine !== saved.engine || current.version !== saved.version)
    return { error: msg('stack-snapshots.database-upgraded', { ...params, from: saved.version, to: current.version }) };
  const { volume } = current;
  const names = otherClientsOf(view, stack, current);
  if (includeDatabases.includes(database))
    return {
      volume,
      ...(names.length > 0 && { notice: msg('stack-snapshots.database-included', { database, names }) }),
    };
  if (names.length > 0) return { error: msg('stack-snapshots.database-shared', { ...params, names }) };
  const isLinked = linkedDatabasesOf(view, stack).some((each) => each.stack === owner && each.name === saved.name);
  return isLinked ? { volume } : { error: msg('stack-snapshots.database-unlinked', params) };
}

/** Says how to get the code that belongs to the data, if the stack runs another revision. */
function revisionNotices(
  view: CatalogView,
  { stack, revision }: Pick<StackSnapshotRecord, 'stack' | 'revision'>,
): Message[] {
  const { revisions = [], isIncomplete } = deployStateOf(view, stack) ?? {};
  const index = revisions.findIndex(({ operationId }) => operationId === revision?.operationId);
  if (revision === undefined) return revisions.length === 0 ? [] : [msg('stack-snapshots.before-first-revision')];
  if (index < 0) return [msg('stack-snapshots.revision-gone', { revision: revision.number })];
  const isCurrent = index === revisions.length - 1 && isIncomplete !== true;
  return isCurrent ? [] : [msg('stack-snapshots.other-revision', { stack, revision: revision.number })];
}

/** Plans the restore of a stack from its own snapshot or backup. It can go ahead if there are no errors. */
export function planRestore<Member extends Pick<StackSnapshotMember, 'stack' | 'volume' | 'database'>>(
  view: CatalogView,
  set: Pick<StackSnapshotRecord, 'stack' | 'revision' | 'notices'> & { readonly members: readonly Member[] },
  request: StackRestoreRequest,
  targetFor: (member: Member) => RestoreTarget | undefined,
) {
  const { stack } = set;
  const { includeDatabases = [], skipDatabases = [] } = request;
  const targets: RestoreTarget[] = [];
  const errors: Message[] = [];
  const notices = set.notices.map(fromDetail);
  const known = set.members.flatMap(({ stack, database }) => (database ? `${stack}/${database.name}` : []));
  for (const database of new Set([...includeDatabases, ...skipDatabases])) {
    if (!known.includes(database)) errors.push(msg('stack-snapshots.database-unknown', { database }));
    else if (includeDatabases.includes(database) && skipDatabases.includes(database))
      errors.push(msg('stack-snapshots.database-twice', { database }));
  }
  for (const member of set.members) {
    const { stack: owner, database } = member;
    if (database && skipDatabases.includes(`${owner}/${database.name}`)) continue;
    const target = targetFor(member);
    if (target === undefined) {
      errors.push(msg('stack-snapshots.member-missing', { volume: fullNameOf(member) }));
      continue;
    }
    const { volume, error, notice } = database
      ? planDatabase(view, stack, owner, database, request)
      : { volume: member.volume };
    if (error) errors.push(error);
    if (notice) notices.push(notice);
    if (volume !== undefined) targets.push({ ...target, volume });
  }
  const deploy = runningOperationOf(view, stack);
  if (deploy) errors.push(msg('stacks.in-progress', { stack, id: deploy.id }));
  if (errors.length === 0 && targets.length === 0) errors.push(msg('stack-snapshots.nothing-left', { stack }));
  if (errors.length === 0) notices.push(...sideEffectsOf(view, stack, targets));
  return { targets, errors, notices: [...notices, ...revisionNotices(view, set)] };
}

/** Names the stack's volumes that keep their data, and the apps outside the stack whose data changes. */
function sideEffectsOf(view: CatalogView, stack: string, targets: readonly RestoreTarget[]): Message[] {
  const restored = targets.map(fullNameOf);
  const names = stackDataOf(view, stack)
    .volumes.map(({ copy }) => fullNameOf(copy))
    .filter((name) => !restored.includes(name));
  const { apps } = inventoryOf(view, stack);
  const own = [...apps, ...apps.map(releaseCommandJobOf)];
  const users = usesOfAll(
    view,
    stack,
    targets.flatMap(({ stack: owner, volume }) => (owner === stack ? volume : [])),
  )
    .map(({ app }) => app.name)
    .filter((name) => !own.includes(name) && readDatabase(view, stack, name) === undefined);
  return [
    ...(names.length > 0 ? [msg('stack-snapshots.not-restored', { names })] : []),
    ...(users.length > 0 ? [msg('stack-snapshots.other-users', { names: [...new Set(users)] })] : []),
  ];
}
