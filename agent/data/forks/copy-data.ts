import { ShoalError } from '../../../protocol/errors.ts';
import { withoutUndefined } from '../../../protocol/foundation/setting-reader.ts';
import { backupIdOf } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Command } from '../../../protocol/schemas/commands.ts';
import { IN_MESH } from '../../../protocol/schemas/data/backups/stored-data.ts';
import type { ForkOrigin } from '../../../protocol/schemas/data/fork-origin.ts';
import { sendToAllHosts } from '../../foundation/hosts/send-to-all-hosts.ts';
import { failureOf } from '../../foundation/operations/steps.ts';
import type { ChangeSet } from '../../stacks/deploys/core/change-set.ts';
import type { ForkChanges } from '../../stacks/deploys/core/fork-changes.ts';
import { awaitFirstStart } from '../../stacks/deploys/deploy-app.ts';
import type { StackStep } from '../../stacks/deploys/stack-step.ts';
import { backupRecords } from '../../storage/archives/records.ts';
import { currentCopy } from '../../storage/volumes/core/copies.ts';
import { linkRecords } from '../../traffic/network/records.ts';
import { forkOf } from '../../workloads/apps/core/stacks.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import { dataIn } from './core/copy-volumes.ts';
import { forkActorOf } from './core/forks.ts';
import { sourceBackupDeletions } from './core/leftovers.ts';
import type { ForksDeps } from './deps.ts';

/** How long the records of a finished operation may take to arrive. */
const RECORDS_MS = 30_000;

/** Waits for the records that an operation has written. @throws ShoalError conflict */
async function awaitRecords<T>({ scope }: StackStep, source: string, read: () => T | undefined | false): Promise<T> {
  await failureOf(scope.wait(msg('forks.waiting-for-records', { source }), read, { timeoutMs: RECORDS_MS }));
  const found = read();
  if (!found) throw new ShoalError('conflict', msg('forks.source-changed', { source }));
  return found;
}

/** Backs up the running source and its databases in one pause. */
async function backUpSource({ records }: ForksDeps, step: StackStep, { source, deploy }: ForkOrigin, only: string[]) {
  const command: Command = { kind: 'backup.create', stack: source, cause: 'fork', places: [IN_MESH], only };
  const id = await step.send('backup', command, { actor: forkActorOf(records, step.stack) });
  await step.scope.join(id);
  return awaitRecords(step, source, () => {
    const backup = id && records.get(backupRecords.key(source, backupIdOf(id)));
    // A deploy since the plan may have migrated the data, which then no longer fits the fork's images.
    return backup?.deploy?.number === deploy && backup;
  });
}

/** Restores the data of the source into the volumes of a fork. */
async function fillVolumes(deps: ForksDeps, step: StackStep, origin: ForkOrigin, { volumes, spareBytes }: ForkChanges) {
  const { records } = deps;
  const { stack } = step;
  const { source } = origin;
  const isFilled = () => volumes.every(({ volume }) => currentCopy(records, stack, volume));
  if (isFilled()) return;
  const stored = step.operation.input.backup;
  const taken = stored
    ? undefined
    : await backUpSource(
        deps,
        step,
        origin,
        volumes.map(({ from }) => from),
      );
  const targets = volumes.map(({ from, data = taken && dataIn(taken, from), ...volume }) => {
    if (data === undefined) throw new ShoalError('conflict', msg('forks.source-changed', { source }));
    return { ...volume, data };
  });
  const options = withoutUndefined({ backup: stored ?? taken?.id, spareBytes });
  await step.scope.run(
    { kind: 'backup.restore', stack, volumes: targets, ...options },
    { actor: forkActorOf(records, stack) },
  );
  await awaitRecords(step, source, isFilled);
}

/** Gives a new fork its secrets, data and running databases. Its apps are deployed after this. */
export async function copyData(deps: ForksDeps, step: StackStep, { fork }: ChangeSet): Promise<void> {
  const { records } = deps;
  const { stack, scope } = step;
  if (fork === undefined) return;
  const origin = await awaitRecords(step, stack, () => forkOf(records, stack));
  // Each host applies the limits from its own catalog.
  await sendToAllHosts(deps, stackRecords.key(stack), step);
  await step.perform('objects', fork.objects);
  await fillVolumes(deps, step, origin, fork);
  // A backup that cannot be deleted now is deleted with the fork.
  for (const command of sourceBackupDeletions(records, stack, origin.source))
    await failureOf(step.send(`delete ${command.backup}`, command, { actor: forkActorOf(records, stack) }));
  for (const [index, command] of fork.databases.entries()) {
    const id = await step.send(`databases ${index}`, command);
    scope.progress({ status: msg('forks.starting-databases') });
    if (command.kind === 'app.deploy') await awaitFirstStart(deps, scope, command, id, fork.healthyDeadlineMs);
  }
  await sendToAllHosts(
    deps,
    records.list(linkRecords.prefix(stack)).map(({ key }) => key),
    step,
  );
}
