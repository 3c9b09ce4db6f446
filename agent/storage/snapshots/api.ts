import type { Snapshot, SnapshotSchedule } from '../../../protocol/schemas/storage/snapshot.ts';
import type { Actor } from '../../foundation/catalog/core/permission.ts';
import type { Archive } from '../../foundation/lib/archive-file.ts';
import type { VolumesPlatform } from '../volumes/api.ts';

/** What routes use of the snapshots module. */
export interface SnapshotsApi {
  readonly snapshots: {
    /** Lists snapshots by group, oldest first. */
    list(group?: string, volume?: string): readonly Snapshot[];
    /** Lists schedules. With a group and a volume, it returns only the one that applies to that volume. */
    schedules(group?: string, volume?: string): readonly SnapshotSchedule[];
    /** Returns a snapshot's tar archive, and records an event. */
    export(group: string, id: string, actor: Actor, signal: AbortSignal): Promise<Archive>;
    /** Stores a tar archive as a snapshot. The volume need not exist. */
    import(group: string, volume: string, archive: Archive, actor: Actor, signal: AbortSignal): Promise<Snapshot>;
  };
}

export type SnapshotsPlatform = SnapshotsApi & VolumesPlatform;
