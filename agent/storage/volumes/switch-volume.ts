import { ShoalError } from '../../../protocol/errors.ts';
import { ulid } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import type { OperationKind } from '../../foundation/operations/operation-kind.ts';
import { LONG_TIMEOUT } from '../../foundation/operations/steps.ts';
import { isStackStopped } from '../../workloads/apps/core/stopped-stacks.ts';
import type { ConfirmSwitch } from './confirm-switch.ts';
import type { VolumesContext } from './context.ts';
import { copyKey, hasTakenEffect, readVolume } from './core/copies.ts';
import { type CopyChange, changeCopies } from './core/copy-writes.ts';
import { databaseOn, databaseOperationOf, fitsContents } from './core/database-owners.ts';
import { usesOfAll } from './core/mounts.ts';
import { isOldCopy } from './core/old-copies.ts';
import { type SwitchInput, type VolumeOperation, volumeSwitch } from './core/operations.ts';
import { defineVolumeOperation, waitForApps } from './volume-steps.ts';
import { defineVolumeTask, type TaskContext } from './volume-task.ts';
import type { VolumeTasks } from './volume-tasks.ts';

const switchTask = defineVolumeTask('volumes.use-old-copies', volumeSwitch);

/** Makes old copies current again. The copies that they replace are kept, so a second switch goes back. */
export function switchVolumes(
  context: VolumesContext,
  tasks: VolumeTasks,
  confirmSwitch: ConfirmSwitch,
): OperationKind {
  const { records } = context;
  tasks.serve(switchTask, (task) => useOldCopies(context, task));
  return defineVolumeOperation(context, volumeSwitch, {
    plan: ({ hostName }) => ['confirm-switch', `use-old-copy ${hostName}`, `wait-for-apps ${hostName}`],
    async run(steps) {
      const { op, operation, onHost } = steps;
      const { volumes, hostName } = operation.input;
      await op.step('confirm-switch', (step) => confirmSwitch(step, operation.stack, volumes), LONG_TIMEOUT);
      await onHost(`use-old-copy ${hostName}`, switchTask);
      await waitForApps(context, steps, {
        hostId: operation.hostId,
        hostName,
        hasSwitched: () => hasTakenEffect(records, operation) && haveFittingServers(records, operation),
        notHealthy: (reason) => msg('volumes.switched-not-healthy', { host: hostName, reason }),
      });
    },
  });
}

/** Older data of a database may need another server. The `databases` module deploys that, and the switch waits for it. */
const haveFittingServers = (view: CatalogView, { stack, input }: VolumeOperation): boolean =>
  input.volumes.every((volume) => {
    const database = databaseOn(view, stack, volume);
    if (database === undefined || isStackStopped(view, stack)) return true;
    const servers = usesOfAll(view, stack, [volume]).filter(
      ({ app, replicas }) => app.name === database.name && replicas > 0,
    );
    return (
      !databaseOperationOf(view, database) &&
      servers.every(({ version }) => fitsContents(version.spec, volume, database))
    );
  });

/** @throws ShoalError conflict if one of the copies has been deleted, in Shoal or in Docker */
async function useOldCopies(
  { records, clock, write }: VolumesContext,
  { operation: { id: operationId, stack, input }, host, signal }: TaskContext<SwitchInput>,
): Promise<void> {
  const readOldCopies = () =>
    input.volumes.map((volume, index) => {
      const id = input.copyIds[index] ?? '';
      const copy = records.get(copyKey({ stack, volume, id }));
      if (copy !== undefined && isOldCopy(records, copy)) return copy;
      throw new ShoalError('conflict', msg('volumes.no-old-copy', { volume: `${stack}/${volume}`, id }));
    });
  for (const copy of readOldCopies())
    if (!(await host.localCopies.exists(copy, signal))) {
      await host.localCopies.observe(copy, { isMissing: true });
      throw new ShoalError('conflict', msg('volumes.old-copy-missing', { id: copy.id, host: host.name }));
    }
  signal.throwIfAborted();
  const changes = readOldCopies().map((copy): CopyChange => {
    const as = { volume: copy.volume, id: ulid(clock.nowMs(), () => clock.random()) };
    const dataSince = copy.dataSince ?? readVolume(records, stack, copy.volume)?.createdAt;
    return { do: 'reuse', copy, as, with: { operationId, dataSince } };
  });
  await write(changeCopies(records, ...changes));
}
