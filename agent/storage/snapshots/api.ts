import type { Snapshot, SnapshotSchedule } from '../../../protocol/schemas/storage/snapshot.ts';
import type { Actor } from '../../foundation/catalog/core/permission.ts';
import type { Archive } from '../../foundation/lib/archive-file.ts';
import type { VolumesPlatform } from '../volumes/api.ts';

/** What routes use of the snapshots module. */
export interface SnapshotsApi {
  readonly snapshots: {
    /** Lists snapshots by stack, oldest first. */
    list(stack?: string, volume?: string): readonly Snapshot[];
    /** Lists schedules. With a stack and a volume, it returns only the one that applies to that volume. */
    schedules(stack?: string, volume?: string): readonly SnapshotSchedule[];
    /** Returns a snapshot's tar archive, and records an event. */
    export(stack: string, id: string, actor: Actor, signal: AbortSignal): Promise<Archive>;
    /** Stores a tar archive as a snapshot. The volume need not exist. */
    import(stack: string, volume: string, archive: Archive, actor: Actor, signal: AbortSignal): Promise<Snapshot>;
  };
}

export type SnapshotsPlatform = SnapshotsApi & VolumesPlatform;
