import { isReservedForOther } from '../../../../protocol/foundation/private-cluster.ts';
import { isUnwantedWorker, WORKER_LABEL } from '../../../../protocol/foundation/worker-labels.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import type { MemberRecord } from '../../../../protocol/schemas/foundation/member.ts';
import type { PastAssignment } from '../../../../protocol/schemas/foundation/worker.ts';
import { ownerOf } from '../../access/core/access.ts';
import { stackAt } from '../../catalog/core/stack-id.ts';
import type { CatalogView } from '../../catalog/core/verdict.ts';
import {
  assignmentRecords,
  evictionRecords,
  hostIntentRecords,
  memberRecords,
  pastAssignmentRecords,
  supportedFeatureRecords,
} from '../records.ts';

/** An app, job, build or standby that is looking for a host. */
export interface Workload {
  readonly stack: string;
  readonly cluster: string;
  readonly allowWorkers?: boolean | undefined;
  /** The features that the host's agent must support. */
  readonly features?: readonly string[];
}

/** Returns the full members that were admitted and not evicted. */
export const fullMembersOf = (view: CatalogView): MemberRecord[] =>
  view
    .list(memberRecords.prefix())
    .map(({ value }) => value)
    .filter(({ hostId, worker }) => !worker && view.get(evictionRecords.key(hostId as HostId)) === undefined);

/** Returns the role of a worker, or undefined for any other host. */
export const workerRoleOf = (view: Pick<CatalogView, 'get'>, hostId: HostId): MemberRecord['worker'] =>
  view.get(memberRecords.key(hostId))?.worker;

/** Checks whether a stack is a preview with a copy of its parent's data. A pull request must not choose who gets that data. */
export function staysOnMembers(view: Pick<CatalogView, 'get'>, stack: string): boolean {
  const { preview, fork } = stackAt(view, stack) ?? {};
  return preview !== undefined && fork !== undefined;
}

/** Checks whether a host is a worker that gets nothing of a stack, whatever its apps ask for. */
export const isBarredWorker = (view: Pick<CatalogView, 'get'>, hostId: HostId, stack: string): boolean =>
  workerRoleOf(view, hostId) !== undefined && staysOnMembers(view, stack);

/** Checks whether a host may be trusted with a workload and its data. It reads only the catalog, and is true for every full member. */
export function mayRunOn(view: Pick<CatalogView, 'get'>, hostId: HostId, workload: Workload): boolean {
  const worker = workerRoleOf(view, hostId);
  if (worker === undefined) return true;
  if (staysOnMembers(view, workload.stack)) return false;
  const labels = { ...view.get(hostIntentRecords.key(hostId))?.labels, [WORKER_LABEL]: 'true' };
  if (isUnwantedWorker(labels, workload) || isReservedForOther(labels, workload.cluster)) return false;
  if (worker.team !== undefined && ownerOf(view, 'stack', workload.stack) !== worker.team) return false;
  const supported = view.get(supportedFeatureRecords.key(hostId))?.features ?? [];
  return (workload.features ?? []).every((feature) => supported.includes(feature));
}

/** Selects apps. A field that is absent matches all. */
export type AppFilter = { readonly [Field in 'stack' | 'app' | 'appUid']?: string | undefined };

/** Returns the apps that a worker runs, or has run recently. An app can appear several times. */
export const appsRunBy = (
  view: Pick<CatalogView, 'listReadable'>,
  hostId: HostId,
  filter: AppFilter = {},
): PastAssignment[] =>
  [...view.listReadable(assignmentRecords.prefix(hostId)), ...view.listReadable(pastAssignmentRecords.prefix(hostId))]
    .map(({ value }) => value)
    .filter((each) => (['stack', 'app', 'appUid'] as const).every((key) => each[key] === (filter[key] ?? each[key])));
