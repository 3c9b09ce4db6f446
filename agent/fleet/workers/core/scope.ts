import type { HostId } from '../../../../protocol/ids.ts';
import type { HostRecord } from '../../../../protocol/schemas/foundation/host.ts';
import type { WorkerAssignment } from '../../../../protocol/schemas/foundation/worker.ts';
import type { Version } from '../../../../protocol/schemas/workloads/version.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { workerRoleOf } from '../../../foundation/hosts/core/worker-rules.ts';
import { assignmentRecords } from '../../../foundation/hosts/records.ts';
import { versionRecords } from '../../../workloads/apps/records.ts';

/** The state of the mesh from which a member derives a worker's view. `MeshView` provides `hosts`. */
export interface ScopeSource {
  readonly catalog: CatalogView;
  readonly hosts: {
    hostIds(): readonly HostId[];
    /** Returns a host's record. That of a worker has passed `trustedRecord`. */
    recordOf(hostId: HostId): HostRecord | undefined;
  };
}

/** A worker and the replicas that were placed on it. All that it may read or write follows from this. */
export interface WorkerScope extends ScopeSource {
  readonly hostId: HostId;
  /** The team that owns the worker, if any. */
  readonly team: string | undefined;
  readonly assignments: readonly WorkerAssignment[];
  /** The distinct versions that the assignments name. */
  readonly versions: readonly Version[];
}

/** Returns the scope of a worker. */
export function scopeOf(source: ScopeSource, hostId: HostId): WorkerScope {
  const { catalog } = source;
  const assignments = catalog.list(assignmentRecords.prefix(hostId)).map(({ value }) => value);
  const versions = assignments.flatMap(({ stack, app, version, specHash }) => {
    const stored = catalog.get(versionRecords.key(stack, app, version));
    // The number of a failed deploy is used again, perhaps by a version that allows no workers.
    return stored?.specHash === specHash ? [[`${stack}/${app}/${version}`, stored] as const] : [];
  });
  const team = workerRoleOf(catalog, hostId)?.team;
  return { ...source, hostId, team, assignments, versions: [...new Map(versions).values()] };
}
