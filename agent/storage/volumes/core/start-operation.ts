import { msg } from '../../../../protocol/messages/message.ts';
import type { VolumeOperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { VolumeRecord } from '../../../../protocol/schemas/storage/volume.ts';
import {
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { beginOperation, operationWrite } from '../../../foundation/operations/core/lifecycle.ts';
import { volumeRecords } from '../records.ts';
import { runningOperationOf, volumeWrite } from './copies.ts';

type Generated = keyof ReturnType<typeof beginOperation> | 'stack' | 'volumes' | 'phase' | 'bytes' | 'totalBytes';

export const refuseUnknown = (stack: string, name: string): Refused =>
  refuse('not-found', msg('volumes.not-found', { volume: `${stack}/${name}` }));

export function refuseBusy(view: CatalogView, volume: VolumeRecord): Refused | undefined {
  const running = runningOperationOf(view, volume);
  return (
    running && refuse('in-progress', msg('volumes.busy', { volume: `${volume.stack}/${volume.name}`, id: running.id }))
  );
}

/** Refuses what needs a copy of a volume on a host, if its data is on an NFS server or behind a plugin. */
export function refuseRemote({ stack, name, nfs, plugin }: VolumeRecord): Refused | undefined {
  const volume = `${stack}/${name}`;
  if (plugin !== undefined) return refuse('conflict', msg('volumes.is-plugin', { volume, driver: plugin.driver }));
  return nfs && refuse('conflict', msg('volumes.is-nfs', { volume }));
}

/** Starts an operation on local volumes of one stack, unless one of them is busy. It writes the volumes, which may be new. */
export function startOperation(
  volumes: readonly [VolumeRecord, ...VolumeRecord[]],
  fields: Omit<VolumeOperationRecord, Generated>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const [{ stack, name }] = volumes;
  const [refused] = volumes.flatMap((volume) => refuseRemote(volume) ?? refuseBusy(view, volume) ?? []);
  if (refused !== undefined) return refused;
  const operation: VolumeOperationRecord = {
    ...fields,
    ...beginOperation(context),
    stack,
    volumes: volumes.map((volume) => volume.name),
    phase: 'pending',
    bytes: 0,
    totalBytes: 0,
  };
  const writes = [
    ...volumes.map((volume) => volumeWrite({ ...volume, operationId: operation.id })),
    operationWrite(operation),
  ];
  return { ok: true, writes, body: operation, primaryKey: volumeRecords.key(stack, name), operation };
}
