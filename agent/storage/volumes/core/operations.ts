import Type from 'typebox';
import type { HostId, OperationId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import { fileRestore } from '../../../../protocol/schemas/data/backups/restore.ts';
import type { RestoreRecord } from '../../../../protocol/schemas/data/backups/restore-operation.ts';
import { isRestore } from '../../../../protocol/schemas/data/backups/restore-operation.ts';
import { HostIdSchema, OperationIdSchema, VolumeName } from '../../../../protocol/schemas/foundation/common.ts';
import type { OperationRecord, SequentialRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import { CopyId } from '../../../../protocol/schemas/storage/old-copy.ts';
import { seedCopy } from '../../../../protocol/schemas/storage/seed.ts';
import { VolumeSettings } from '../../../../protocol/schemas/storage/volume.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { readOperation } from '../../../foundation/operations/core/lifecycle.ts';
import type { OperationType } from '../../../foundation/operations/core/operation-type.ts';
import { operationType } from '../../../foundation/operations/core/operation-type.ts';

const onVolumes = {
  /** The requested volume. A move, a failover and a switch add those that are mounted together with it. */
  volumes: Type.Array(VolumeName, { minItems: 1, maxItems: limits.volumesPerMove }),
  /** The name of the operation's host. For a move, this is the source. */
  hostName: Type.String(),
};
const OnVolumes = Type.Object(onVolumes);
export type OnVolumes = Type.Static<typeof OnVolumes>;

/** A sequential operation on the data of volumes. It has a stack, and a host that does the work. */
export type VolumeOperation<Input extends OnVolumes = OnVolumes> = SequentialRecord & {
  readonly stack: string;
  readonly hostId: HostId;
  readonly input: Input;
};

export interface VolumeOperationType<Input extends OnVolumes> extends OperationType<Input> {
  is(operation: OperationRecord | undefined): operation is VolumeOperation<Input>;
}

/** `startOperation` gives each of them its stack and its host. */
const onHost = <Input extends OnVolumes>(type: OperationType<Input>) => type as VolumeOperationType<Input>;

const CreateInput = Type.Object({
  ...onVolumes,
  /** The Docker volume to adopt. */
  adopt: Type.Optional(Type.String()),
  /** A retry needs them, because a failure deletes the volume. */
  settings: VolumeSettings,
});
const MoveInput = Type.Object({
  ...onVolumes,
  toHostId: HostIdSchema,
  toHostName: Type.String(),
  /** The drain that started this move. */
  drainId: Type.Optional(OperationIdSchema),
});
const FailoverInput = Type.Object({
  ...onVolumes,
  /** True if a volume of the set has no standby yet. */
  isPartial: Type.Boolean(),
});
const SwitchInput = Type.Object({
  ...onVolumes,
  /** The old copy of each volume, in the order of `volumes`. */
  copyIds: Type.Array(CopyId, { maxItems: limits.volumesPerMove }),
});
const SeedInput = Type.Object({ ...onVolumes, ...seedCopy });
const FileRestoreInput = Type.Object({ ...onVolumes, ...fileRestore });
export type CreateInput = Type.Static<typeof CreateInput>;
export type MoveInput = Type.Static<typeof MoveInput>;
export type SwitchInput = Type.Static<typeof SwitchInput>;
export type SeedInput = Type.Static<typeof SeedInput>;
export type FileRestoreInput = Type.Static<typeof FileRestoreInput>;
export type VolumeMove = VolumeOperation<MoveInput>;

export const volumeCreation = onHost(operationType('volume-create', CreateInput));
export const volumeMove = onHost(operationType('volume-move', MoveInput));
export const volumeReset = onHost(operationType('volume-reset', OnVolumes));
export const volumeFailover = onHost(operationType('volume-failover', FailoverInput));
export const volumeSwitch = onHost(operationType('volume-switch', SwitchInput));
export const volumeSeed = onHost(operationType('volume-seed', SeedInput));
export const volumeFileRestore = onHost(operationType('volume-file-restore', FileRestoreInput));

export const isVolumeOperation = (operation: OperationRecord | undefined): operation is VolumeOperation =>
  operation?.kind.startsWith('volume-') === true;

/** What can hold the lock of a volume. */
export type VolumeWork = VolumeOperation | RestoreRecord;

export const isVolumeWork = (operation: OperationRecord | undefined): operation is VolumeWork =>
  isRestore(operation) || isVolumeOperation(operation);

export const volumeLockOf = (name: string): string => `volume ${name}`;

export const volumesOf = (work: VolumeWork): string[] =>
  work.input.volumes.flatMap((each) => {
    if (typeof each === 'string') return each;
    return each.stack === work.stack ? each.volume : [];
  });

export function readVolumeMove(view: CatalogView, id: OperationId | undefined): VolumeMove | undefined {
  const operation = id && readOperation(view, id);
  return volumeMove.is(operation) ? operation : undefined;
}

/** Returns how much an operation has copied, and an estimate of the total. Both are 0 while unknown. */
export function amountsOf(work: VolumeWork): { readonly bytes: number; readonly totalBytes: number } {
  const counted = work.steps.find((step) => step.totalBytes !== undefined);
  return { bytes: counted?.bytes ?? 0, totalBytes: counted?.totalBytes ?? 0 };
}
