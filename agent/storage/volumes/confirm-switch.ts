import Type from 'typebox';
import type { HostId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { HostIdSchema, Name, VolumeName } from '../../../protocol/schemas/foundation/common.ts';
import { CatalogRecords } from '../../foundation/catalog/record-body.ts';
import { operationRecords } from '../../foundation/catalog/records.ts';
import { defineHostTask } from '../../foundation/operations/host-tasks.ts';
import type { StepScope } from '../../foundation/operations/step-scope.ts';
import { failureOf } from '../../foundation/operations/steps.ts';
import type { VolumesContext } from './context.ts';
import { currentCopy } from './core/copies.ts';
import { problemOfCopy } from './core/locations.ts';
import type { DataHost } from './data-host.ts';
import { recordsOfVolumes } from './volume-calls.ts';

const confirmTask = defineHostTask('volumes.confirm-switch', {
  input: Type.Object({
    hostId: HostIdSchema,
    stack: Name,
    volumes: Type.Array(VolumeName, { maxItems: limits.volumesPerMove }),
    known: CatalogRecords,
  }),
  result: CatalogRecords,
});

/**
 * Asks the hosts of the current copies of some volumes to stop their containers, and to confirm that the step's operation replaces them.
 * It succeeds even if a host cannot: that copy then becomes a second history.
 */
export type ConfirmSwitch = (step: StepScope, stack: string, volumes: readonly string[]) => Promise<void>;

/** Serves the confirmation on this host, and for the workers that it acts for. */
export function serveSwitchConfirmations(context: VolumesContext, hostOf: (hostId: HostId) => DataHost): ConfirmSwitch {
  const { hostTasks, steward, records, stateOf, performerOf } = context;
  const currentCopiesOf = (stack: string, volumes: readonly string[]) =>
    volumes.flatMap((name) => currentCopy(records, stack, name) ?? []);

  hostTasks.serve(confirmTask, async ({ hostId, stack, volumes, known }, { operationId, signal }) => {
    await steward.merge(known);
    for (const copy of currentCopiesOf(stack, volumes))
      if (copy.hostId === hostId) await hostOf(hostId).localCopies.confirmSwitch(copy, operationId, signal);
    return recordsOfVolumes(context, { stack, volumes });
  });

  return async (step, stack, names) => {
    const volumes = [...names];
    const available = currentCopiesOf(stack, volumes).filter((copy) => problemOfCopy(copy, stateOf) === undefined);
    for (const hostId of new Set(available.map((copy) => copy.hostId))) {
      const known = recordsOfVolumes(context, { stack, volumes }, operationRecords.key(step.record.id));
      const among = { key: hostId, onProgress() {} };
      const confirmed = step.onHost(performerOf(hostId), confirmTask, { hostId, stack, volumes, known }, among);
      await failureOf(confirmed.then((result) => steward.merge(result)));
      step.signal.throwIfAborted();
    }
  };
}
