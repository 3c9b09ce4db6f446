import { projectNameOf } from '../../../../protocol/compose/mapping/names.ts';
import { isName } from '../../../../protocol/foundation/names.ts';
import { namespaceOf, upstreamOf } from '../../../../protocol/images/image-reference.ts';
import type { OwnedKind, OwnerRecord, Ownership } from '../../../../protocol/schemas/tenancy/team.ts';
import type { DeletedStack } from '../../../../protocol/schemas/tenancy/team-requests.ts';
import type { AcquirableKind } from '../../../../protocol/tenancy/team-values.ts';
import { isDnsName } from '../../../../protocol/traffic/route-syntax.ts';
import {
  historyStartOf,
  listOwners,
  ownerOf,
  owningTeamOf,
  teamOfRecord,
} from '../../../foundation/access/core/access.ts';
import { ownerRecords } from '../../../foundation/access/records.ts';
import { deletedOf } from '../../../foundation/catalog/core/deleted-records.ts';
import { unreadableUnder } from '../../../foundation/catalog/core/reading.ts';
import type { KeyPrefix, RecordKey } from '../../../foundation/catalog/core/record-kind.ts';
import { stackIdOf } from '../../../foundation/catalog/core/stack-id.ts';
import { deleteWhere, valuesUnder } from '../../../foundation/catalog/core/values-under.ts';
import { type CatalogView, timestamp, type Write } from '../../../foundation/catalog/core/verdict.ts';
import { operationRecords } from '../../../foundation/catalog/records.ts';
import { eventRecords } from '../../../foundation/events/records.ts';
import { clusterRecords } from '../../../foundation/hosts/records.ts';
import {
  manifestRecords,
  namespaceRecords,
  replicationRecords,
  repositoryRecords,
} from '../../../images/registry/records.ts';
import { settingsRecords } from '../../../stacks/deploys/records.ts';
import { seedRecords } from '../../../storage/archives/records.ts';
import { copyRecords, volumeRecords } from '../../../storage/volumes/records.ts';
import { networkRecords } from '../../../traffic/network/records.ts';
import { appRecords, stackRecords } from '../../../workloads/apps/records.ts';
import { secretRecords } from '../../../workloads/secrets/records.ts';
import { usedNameRecords } from '../records.ts';

/** Names with a meaning of their own. A stack named `google` could answer DNS queries for `metadata.google.internal`. */
const reservedNames: Readonly<Record<AcquirableKind, readonly string[]>> = {
  stack: ['default', 'docker', 'google', 'ec2', 'compute'],
  namespace: ['default', 'library'],
  cluster: ['default'],
  network: ['default', 'host', 'none', 'bridge'],
};
const recordsByKind = {
  stack: stackRecords,
  namespace: namespaceRecords,
  cluster: clusterRecords,
  network: networkRecords,
};

export const isReservedName = (kind: AcquirableKind, name: string): boolean => reservedNames[kind].includes(name);

/** Returns the key of the thing that has a name. */
export const keyOfNamed = (kind: AcquirableKind, name: string): RecordKey<unknown> => recordsByKind[kind].key(name);

/** Checks whether a mesh admin may give a name to a team. */
export function isOwnable(kind: OwnedKind, name: string): boolean {
  if (kind === 'domain') return isDnsName(name);
  if (kind === 'namespace') return upstreamOf(`${name}/`) === undefined;
  return isName(name) && (kind === 'stack' || !reservedNames[kind].includes(name));
}

const hasAny = (view: CatalogView, prefix: KeyPrefix<unknown>): boolean => !valuesUnder(view, prefix).next().done;

/** Checks whether a namespace has images, or settings of a repository. */
function hasRepositories(view: CatalogView, namespace: string): boolean {
  if (namespace !== namespaceOf(''))
    return [repositoryRecords, manifestRecords].some((records) => hasAny(view, records.prefix(namespace)));
  // Repositories without a slash belong to the default namespace, so its keys have no common prefix.
  return (
    valuesUnder(view, repositoryRecords.prefix()).some(({ name }) => namespaceOf(name) === namespace) ||
    valuesUnder(view, manifestRecords.prefix()).some(({ repository }) => namespaceOf(repository) === namespace)
  );
}

/** Checks whether something has this name, or data is stored under it. */
export function isInUse(view: CatalogView, kind: OwnedKind, name: string): boolean {
  if (kind === 'domain') return false;
  if (kind === 'namespace') return hasRepositories(view, name);
  if (view.get(keyOfNamed(kind, name)) !== undefined) return true;
  return (
    kind === 'stack' &&
    (view.get(settingsRecords.key(name)) !== undefined ||
      [appRecords, volumeRecords, seedRecords].some((records) => hasAny(view, records.prefix(name))))
  );
}

/** Returns the existing stack whose builds would use a namespace, or whose Compose files would create a network. */
export function stackNamedBy(view: CatalogView, kind: OwnedKind, name: string): string | undefined {
  const project = kind === 'namespace' ? name : kind === 'network' && /^(.+)--/.exec(name)?.[1];
  if (!project) return undefined;
  const unreadable = unreadableUnder(view, stackRecords.prefix()).map((key) => key.slice(stackRecords.prefix().length));
  return (
    view.listReadable(stackRecords.prefix()).find(({ value }) => projectNameOf(value.id) === project)?.value.name ??
    unreadable.find((stack) => projectNameOf(view.stackIdOf?.(stack) ?? stack) === project)
  );
}

/** Checks whether a team may acquire a name: it has no owner, and nothing that others left behind would come with it. */
export function isFree(view: CatalogView, kind: AcquirableKind, name: string, team: string | undefined): boolean {
  const key = keyOfNamed(kind, name);
  if (view.get(ownerRecords.key(kind, name)) !== undefined || view.get(key) !== undefined) return false;
  const stack = stackNamedBy(view, kind, name);
  if (kind === 'namespace' && stack !== undefined && ownerOf(view, 'stack', stack) !== team) return false;
  if (!isOwnable(kind, name) || reservedNames[kind].includes(name) || isInUse(view, kind, name)) return false;
  const used = view.get(usedNameRecords.key(kind, name));
  if (used !== undefined) return used.team !== undefined && used.team === team;
  if (hasAny(view, deletedOf(key))) return false;
  return kind !== 'stack' || ![copyRecords, secretRecords].some((records) => hasAny(view, records.prefix(name)));
}

/** Checks for the events and operations of a stack whose use was not recorded. It reads them all, so only `acquireName` calls it. */
export const hasUnrecordedHistory = (view: CatalogView, stack: string): boolean =>
  view.get(usedNameRecords.key('stack', stack)) === undefined &&
  (view.listReadable(operationRecords.prefix()).some(({ value }) => 'stack' in value && value.stack === stack) ||
    view
      .listReadable(eventRecords.prefix())
      .some(({ value }) => value.stack === stack && !value.kind.endsWith('-refused')));

/** Returns the write that keeps a name for a team, or for the mesh admins. */
export const usedNameWrite = (kind: OwnedKind, name: string, team: string | undefined, nowMs: number): Write => ({
  key: usedNameRecords.key(kind, name),
  value: { kind, name, ...(team && { team }), usedAt: timestamp({ nowMs }) },
});

/** Returns the write that keeps the ID of a stack for its last owner. */
export function deletedStackWrite(view: CatalogView, lastName: string, nowMs: number): Write {
  const id = stackIdOf(view, lastName);
  const team = owningTeamOf(view, lastName);
  const historyStartsAt = historyStartOf(view, lastName);
  const value: DeletedStack = {
    kind: 'stack-id',
    name: id,
    lastName,
    ...(team && { team: team.name, teamCreatedAt: team.createdAt }),
    ...(historyStartsAt && { historyStartsAt }),
    usedAt: timestamp({ nowMs }),
  };
  return { key: usedNameRecords.key('stack-id', id), value };
}

/** Returns the writes that remember who uses the stacks, clusters and networks that a batch creates or deletes. */
export const recordUsedNames = (view: CatalogView, writes: readonly Write[], nowMs: number): Write[] =>
  writes.flatMap(({ key, value }) => {
    const kind = (['stack', 'cluster', 'network'] as const).find((each) => recordsByKind[each].owns(key));
    if (kind === undefined) return [];
    const name = key.slice(recordsByKind[kind].prefix().length);
    const isUpdate = value !== undefined && view.get(keyOfNamed(kind, name)) !== undefined;
    if (isUpdate) return [];
    const used = usedNameWrite(kind, name, ownerOf(view, kind, name), nowMs);
    const isDeletedStack = kind === 'stack' && value === undefined && view.get(stackRecords.key(name)) !== undefined;
    return isDeletedStack ? [used, deletedStackWrite(view, name, nowMs)] : used;
  });

/** An empty namespace loses its settings with its team. Otherwise the images of its next owner could be public, or be replicated. */
function namespaceDeletions(view: CatalogView, namespace: string): Write[] {
  if (hasRepositories(view, namespace)) return [];
  const key = namespaceRecords.key(namespace);
  return [
    ...(view.get(key) === undefined ? [] : [{ key, value: undefined }]),
    ...deleteWhere(view, replicationRecords.prefix(), ({ repository }) => namespaceOf(repository) === namespace),
  ];
}

/** Returns the writes that take a name from its team. If it was ever used, only `keptFor` can acquire it again. */
export function releaseWrites(
  view: CatalogView,
  { kind, name }: Pick<OwnerRecord, 'kind' | 'name'>,
  nowMs: number,
  keptFor?: string,
): Write[] {
  const used = view.get(usedNameRecords.key(kind, name));
  const kept = used ? [usedNameWrite(kind, name, keptFor, nowMs)] : [];
  const settings = kind === 'namespace' ? namespaceDeletions(view, name) : [];
  return [{ key: ownerRecords.key(kind, name), value: undefined }, ...kept, ...settings];
}

export const ownerWrite = (ownership: OwnerRecord): Write => ({
  key: ownerRecords.key(ownership.kind, ownership.name),
  value: ownership,
});

/** Lists everything that a team owns. */
export const ownedBy = (view: CatalogView, team: string): Ownership[] =>
  listOwners(view).filter((each) => each.team === team);

/** Lists the owner records that name a stack. */
export const namesOfStack = (view: CatalogView, stack: string): OwnerRecord[] =>
  view.list(ownerRecords.prefix()).flatMap(({ value }) => (value.stack === stack ? value : []));

/** Returns the write that takes a name from its stack, and leaves it with a team or with the mesh admins. */
export const detachWrite = ({ stack: _, ...record }: OwnerRecord, team: string | undefined): Write => ({
  key: ownerRecords.key(record.kind, record.name),
  value: team === undefined ? undefined : { ...record, team },
});

/**
 * Returns the writes that leave the names of deleted stacks with their last owner. Most need none: they follow the stack's name,
 * which stays with its team. That fails without a team, and after a rename, because the ID can later lead to the first name again.
 */
export const detachFromDeleted = (view: CatalogView, writes: readonly Write[]): Write[] =>
  writes.flatMap(({ key, value }) => {
    const stack = value === undefined && stackRecords.owns(key) ? view.get(key) : undefined;
    const team = stack && ownerOf(view, 'stack', stack.name);
    if (stack === undefined || (team !== undefined && stack.id === stack.name && !stack.preview)) return [];
    return namesOfStack(view, stack.name)
      .map((record) => detachWrite(record, team))
      .filter((detach) => writes.every((write) => write.key !== detach.key));
  });

/** Returns the most specific assigned domain that covers a host name. Its `team` is that of its stack, if it has one. */
export function domainOf(view: CatalogView, host: string): OwnerRecord | undefined {
  const labels = host.split('.');
  const [record] = labels.flatMap(
    (_, index) => view.get(ownerRecords.key('domain', labels.slice(index).join('.'))) ?? [],
  );
  const team = teamOfRecord(view, record);
  return record && { ...record, ...(team && { team }) };
}
