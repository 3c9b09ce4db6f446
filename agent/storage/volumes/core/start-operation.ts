import type { HostId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Message } from '../../../../protocol/messages/template.ts';
import type { VolumeRecord } from '../../../../protocol/schemas/storage/volume.ts';
import { memberRecords } from '../../../foundation/access/records.ts';
import {
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { volumeRecords } from '../records.ts';
import { ensureVolumeWrite, runningOperationOf } from './copies.ts';
import type { OnVolumes, VolumeOperationType } from './operations.ts';
import { volumeLockOf } from './operations.ts';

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

/** Refuses work on the data of volumes, unless all of them are local and idle. */
export const refuseWork = (view: CatalogView, volumes: readonly VolumeRecord[]): Refused | undefined =>
  volumes.flatMap((volume) => refuseRemote(volume) ?? refuseBusy(view, volume) ?? [])[0];

export const hostNameOf = (view: CatalogView, hostId: HostId): string =>
  view.get(memberRecords.key(hostId))?.name ?? hostId;

interface Start<Input> {
  readonly volumes: readonly [VolumeRecord, ...VolumeRecord[]];
  /** The host that does the work. */
  readonly hostId: HostId;
  readonly title: Message;
  /** The locks that it needs besides those of its volumes. */
  readonly locks?: readonly string[];
  readonly input: Omit<Input, keyof OnVolumes>;
}

/** Starts an operation on local volumes of one stack, unless one of them is busy. It creates those that are new. */
export function startOperation<Input extends OnVolumes>(
  type: VolumeOperationType<Input>,
  { volumes, hostId, title, locks = [], ...own }: Start<NoInfer<Input>>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const [{ stack, name }] = volumes;
  const names = volumes.map((volume) => volume.name);
  const input = { ...own.input, volumes: names, hostName: hostNameOf(view, hostId) } as Input;
  const fields = { stack, subject: { type: 'volume', name }, hostId, title, input } as const;
  const started =
    refuseWork(view, volumes) ??
    type.start(
      { ...fields, locks: [...names.map(volumeLockOf), ...locks] },
      view,
      context,
      ...volumes.map(ensureVolumeWrite),
    );
  return started.ok ? { ...started, primaryKey: volumeRecords.key(stack, name) } : started;
}
