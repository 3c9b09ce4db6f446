import type { OperationId } from '../../../../protocol/ids.ts';
import { namespaceOf } from '../../../../protocol/images/image-reference.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Quota } from '../../../../protocol/schemas/tenancy/quota.ts';
import type { OwnedKind } from '../../../../protocol/schemas/tenancy/team.ts';
import { formatBytes, writeCores } from '../../../../protocol/units.ts';
import { listOwners, ownerOf } from '../../../foundation/access/core/access.ts';
import { ownerRecords } from '../../../foundation/access/records.ts';
import { overlay } from '../../../foundation/catalog/core/overlay.ts';
import { type CatalogView, type Refused, refuse, type Write } from '../../../foundation/catalog/core/verdict.ts';
import { operationRecords } from '../../../foundation/catalog/records.ts';
import { countedBlobs, countedIn } from '../../../images/registry/core/quotas.ts';
import { uniqueSizeBytes } from '../../../images/registry/core/sizes.ts';
import { manifestRecords } from '../../../images/registry/records.ts';
import { isInBin } from '../../../workloads/apps/core/stopped-stacks.ts';
import { quotaOfOwner } from '../../../workloads/apps/core/team-quota.ts';
import { appRecords, quotaRecords, runRecords, versionRecords } from '../../../workloads/apps/records.ts';
import { appDemand, hasGrown, sizesOf, stacksDemand } from './demand.ts';
import { type QuotaResource, quotaResources, stacksWrittenBy, usedBy } from './resource-usage.ts';

/** A change that may use more of a team's quota. */
export interface Growth {
  readonly quota: Quota;
  readonly kind: OwnedKind;
  /** The keys of the records that the team's steward needs for its decision, and may not have received yet. */
  readonly references: readonly string[];
}

/** Finds the growth in a batch of writes, without adding up a whole team. One batch concerns at most one team. */
export function growthOf(before: CatalogView, writes: readonly Write[]): Growth | undefined {
  const after = overlay(before, writes);
  return (
    writes
      .values()
      .map(({ key }) => growthAt(before, after, key))
      .find((growth) => growth !== undefined) ?? resourceGrowth(before, after, writes)
  );
}

/** The number of volumes also matters under a quota for their size. */
const limitedResources = (quota: Quota): QuotaResource[] =>
  quotaResources.filter(
    (field) => quota[field] !== undefined || (field === 'volumes' && quota.volumeBytes !== undefined),
  );

function resourceGrowth(before: CatalogView, after: CatalogView, writes: readonly Write[]): Growth | undefined {
  for (const stack of stacksWrittenBy(writes)) {
    const growth = growthIn(after, 'stack', stack);
    const isLarger = (field: QuotaResource) => usedBy(after, [stack], field) > usedBy(before, [stack], field);
    if (growth !== undefined && limitedResources(growth.quota).some(isLarger)) return growth;
  }
  return undefined;
}

function growthAt(before: CatalogView, after: CatalogView, key: string): Growth | undefined {
  if (ownerRecords.owns(key)) {
    const owner = after.get(key);
    const isMoved = owner && ownerOf(after, owner.kind, owner.name) !== ownerOf(before, owner.kind, owner.name);
    return isMoved ? growthIn(after, owner.kind, owner.name) : undefined;
  }
  if (manifestRecords.owns(key)) {
    const was = before.get(key);
    const manifest = after.get(key);
    if (manifest === undefined || (was !== undefined && was.unneededSince === undefined)) return undefined;
    const namespace = namespaceOf(manifest.repository);
    return countedIn(namespace, [manifest]).length > 0 ? growthIn(after, 'namespace', namespace) : undefined;
  }
  const run = runRecords.owns(key) ? after.get(key) : undefined;
  const appKey = run === undefined ? key : appRecords.key(run.stack, run.app);
  if (!appRecords.owns(appKey)) return undefined;
  const was = before.get(appKey);
  const app = after.get(appKey);
  const growth = app && growthIn(after, 'stack', app.stack);
  if (app === undefined || growth === undefined || !hasGrown(appDemand(before, was), appDemand(after, app)))
    return undefined;
  const versions = sizesOf(after, app)
    .flat()
    .map(({ version }) => versionRecords.key(app.stack, app.name, version));
  const operations = (was?.deployments ?? []).map(({ operationId }) =>
    operationRecords.key(operationId as OperationId),
  );
  return { ...growth, references: [...growth.references, appKey, ...new Set(versions), ...operations] };
}

function growthIn(view: CatalogView, kind: OwnedKind, name: string): Growth | undefined {
  const quota = quotaOfOwner(view, kind, name);
  if (quota === undefined) return undefined;
  const isLimited =
    (kind === 'stack' && (quota.memoryBytes ?? quota.cpuMilli ?? quota.containers) !== undefined) ||
    (kind === 'stack' && limitedResources(quota).length > 0) ||
    (kind === 'namespace' && quota.imageBytes !== undefined);
  return isLimited
    ? { quota, kind, references: [quotaRecords.key(quota.team), ownerRecords.key(kind, name)] }
    : undefined;
}

/** Returns the names of the things of one kind, by the team that owns them. */
export function namesByTeam(view: CatalogView, kind: OwnedKind): ReadonlyMap<string, readonly string[]> {
  const owned = Map.groupBy(listOwners(view, kind), ({ team }) => team);
  return new Map(owned.entries().map(([team, all]) => [team, all.map(({ name }) => name)]));
}

const BINNED_NAMED_MAX = 5;

const refusals = {
  memoryBytes: ['quotas.memory-exceeded', formatBytes],
  cpuMilli: ['quotas.cpu-exceeded', writeCores],
  containers: ['quotas.containers-exceeded', String],
  volumes: ['quotas.volumes-exceeded', String],
  volumeBytes: ['quotas.volume-storage-exceeded', formatBytes],
  backupBytes: ['quotas.backups-exceeded', formatBytes],
  builds: ['quotas.builds-exceeded', String],
  imageBytes: ['quotas.images-exceeded', formatBytes],
} as const;

/** Refuses a total that grows and ends above its quota. */
function refuseTotal(quota: Quota, field: keyof typeof refusals, used: number, after: number): Refused | undefined {
  const limit = quota[field];
  if (limit === undefined || after <= limit || after <= used) return undefined;
  const [code, format] = refusals[field];
  return refuse(
    'quota-exceeded',
    msg(code, { team: quota.team, quota: format(limit), used: format(used), after: format(after) }),
  );
}

/** Refuses writes that would take a team over a quota. Writes that add nothing are accepted, even if the team is over it. */
export function refuseOverQuota(before: CatalogView, writes: readonly Write[]): Refused | undefined {
  const growth = growthOf(before, writes);
  const refused = growth && exceededQuotas(before, overlay(before, writes), growth)[0];
  if (growth === undefined || refused === undefined) return undefined;
  const owned = namesByTeam(before, 'stack').get(growth.quota.team) ?? [];
  const stacks = owned.filter((stack) => isInBin(before, stack)).slice(0, BINNED_NAMED_MAX);
  if (stacks.length === 0 || refused.codedDetail.code.endsWith('-limit-required')) return refused;
  const sentences = [refused.codedDetail, msg('stopped-stacks.quota-of-bin', { stacks })];
  return refuse(refused.code, msg('common.sentences', { sentences }));
}

/** Lists the quotas for a team's stacks, or for its namespaces, that a change exceeds. */
export function exceededQuotas(
  before: CatalogView,
  after: CatalogView,
  { quota, kind }: Omit<Growth, 'references'>,
): Refused[] {
  const { team } = quota;
  const owned = (view: CatalogView) => namesByTeam(view, kind).get(team) ?? [];
  if (kind === 'namespace') {
    const bytesIn = (view: CatalogView) =>
      owned(view).reduce((sum, namespace) => sum + uniqueSizeBytes(countedBlobs(view, namespace)), 0);
    return [refuseTotal(quota, 'imageBytes', bytesIn(before), bytesIn(after)) ?? []].flat();
  }
  const overQuota = refuseResources(quota, (field) => [
    usedBy(before, owned(before), field),
    usedBy(after, owned(after), field),
  ]);
  const used = stacksDemand(before, owned(before));
  const wanted = stacksDemand(after, owned(after));
  const lacksMemoryLimit = quota.memoryBytes !== undefined && wanted.withoutMemoryLimit > used.withoutMemoryLimit;
  const lacksCpuLimit = quota.cpuMilli !== undefined && wanted.withoutCpuLimit > used.withoutCpuLimit;
  return [
    overQuota,
    lacksMemoryLimit ? refuse('quota-exceeded', msg('quotas.memory-limit-required', { team })) : undefined,
    lacksCpuLimit ? refuse('quota-exceeded', msg('quotas.cpu-limit-required', { team })) : undefined,
    ...(['memoryBytes', 'cpuMilli', 'containers'] as const).map((field) =>
      refuseTotal(quota, field, used[field], wanted[field]),
    ),
  ].filter((refusal) => refusal !== undefined);
}

function refuseResources(
  quota: Quota,
  measure: (field: QuotaResource) => readonly [used: number, after: number],
): Refused | undefined {
  const refusal = limitedResources(quota)
    .map((field) => refuseTotal(quota, field, ...measure(field)))
    .find((each) => each !== undefined);
  const { team, volumeBytes } = quota;
  if (refusal !== undefined || volumeBytes === undefined) return refusal;
  const [usedBytes] = measure('volumeBytes');
  const [count, countAfter] = measure('volumes');
  if (usedBytes < volumeBytes || countAfter <= count) return undefined;
  return refuse(
    'quota-exceeded',
    msg('quotas.volume-storage-full', { team, used: formatBytes(usedBytes), quota: formatBytes(volumeBytes) }),
  );
}
