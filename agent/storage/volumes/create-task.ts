import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { VolumesContext } from './context.ts';
import { activation, copyKey, isCurrent } from './core/copies.ts';
import { copyRecords } from './records.ts';
import type { VolumeTask } from './volume-task.ts';

/** Returns the task that gives a volume an empty copy on the operation's host, or adopts a Docker volume as its copy. */
export const createTask =
  ({ records, write }: VolumesContext): VolumeTask =>
  async ({
    operation: {
      id,
      kind,
      createdAt,
      stack,
      volumes: [volume = ''],
      adopt: name,
    },
    host: { hostId, name: host, localCopies: copies, isPlain },
    replaceCopy,
    signal,
  }) => {
    if (name === undefined) return replaceCopy(async () => {}, kind === 'volume-reset' ? createdAt : undefined);
    const found = await isPlain(name, signal);
    if (found === undefined) throw new ShoalError('not-found', msg('volumes.adopt-not-found', { name, host }));
    if (!found) throw new ShoalError('conflict', msg('volumes.adopt-not-local', { name }));
    const known = records
      .list(copyRecords.prefix())
      .flatMap(({ value }) => (value.hostId === hostId && value.dockerName === name ? value : []));
    // An old copy of the same stack can be adopted, to get its data back. It then no longer expires.
    const owner = known.find((copy) => copy.stack !== stack || copy.generation === 0 || isCurrent(records, copy));
    if (owner !== undefined)
      throw new ShoalError('conflict', msg('volumes.adopt-taken', { name, volume: `${owner.stack}/${owner.volume}` }));
    await write([
      ...known.map((copy) => ({ key: copyKey(copy), value: undefined })),
      activation(records, { ...copies.describe(stack, volume, name), operationId: id, isAdopted: true }),
    ]);
  };
