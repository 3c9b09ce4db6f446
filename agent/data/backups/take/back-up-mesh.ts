import { messageOfError, ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { BackupFailure, MeshBackupRecord } from '../../../../protocol/schemas/data/backups/backup.ts';
import { keyOfVolume } from '../../../stacks/deploys/core/stack-data.ts';
import { backupRecords, meshBackupRecords } from '../../../storage/archives/records.ts';
import { readStack } from '../../../workloads/apps/core/stacks.ts';
import { backupWrite, stacksInBackup } from '../core/backups.ts';
import { ownImagesOf } from '../core/coverage.ts';
import { backupFailure, isOffSite, sumOf, withFailures } from '../core/places.ts';
import {
  addedVolumes,
  joinedBy,
  type StackBackupPlan,
  stacksToBackUp,
  switchedDatabases,
} from '../core/plan-backup.ts';
import { meshDefinition } from '../definition.ts';
import { scheduleOf } from '../schedules/core/schedules.ts';
import { type BackupRun, recordFieldsOf } from './backup-run.ts';
import { copyPathTask } from './copy-tasks.ts';
import { finishBackup, putDefinition } from './finish-backup.ts';
import { StackCopier } from './stack-copier.ts';

/** Copies the stacks that the backup lacks, or that have changed since it copied them. Their records let a new steward continue. */
export async function backUpStacks(run: BackupRun): Promise<void> {
  const { deps, step, id } = run;
  const { records } = deps;
  const copier = new StackCopier(run);
  const isDue = ({ facts }: StackBackupPlan) =>
    records.get(backupRecords.key(facts.stack, id))?.fingerprint !== facts.fingerprint;
  // Stacks that share a database are copied together, so that it is read once.
  const groups = joinedBy(copier.plan(stacksToBackUp(records)), ({ volumes }) => volumes.map(keyOfVolume))
    .filter((plans) => plans.some(isDue))
    .map((plans) => {
      const volumes = plans.flatMap((plan) => plan.volumes);
      return {
        stacks: plans.map(({ facts }) => facts.stack),
        hostIds: volumes.map(({ copy }) => copy.hostId),
        mustWait: volumes.some((volume) => copier.obstacleOf(volume)),
        sizeBytes: sumOf(volumes, ({ copy }) => copy.sizeBytes ?? 0),
      };
    })
    .sort((a, b) => Number(a.mustWait) - Number(b.mustWait) || a.sizeBytes - b.sizeBytes);
  await oneAtATimePerHost(groups, async ({ stacks }) => {
    for (const { record, error } of await copier.copy(stacks)) {
      // An outdated copy is better than none.
      const isWorse = error !== undefined && records.get(backupRecords.key(record.stack, id))?.failed.length === 0;
      if (!isWorse) await step.write(() => [backupWrite(record)]);
    }
  });
}

/** Starts each job as soon as its hosts are free. After a failure, it waits for the running ones and throws. */
async function oneAtATimePerHost<Job extends { readonly hostIds: readonly string[] }>(
  jobs: readonly Job[],
  work: (job: Job) => Promise<void>,
): Promise<void> {
  const waiting = new Set(jobs);
  const running = new Map<Job, Promise<void>>();
  try {
    while (waiting.size + running.size > 0) {
      const busy = new Set([...running.keys()].flatMap(({ hostIds }) => hostIds));
      for (const job of waiting) {
        if (job.hostIds.some((hostId) => busy.has(hostId))) continue;
        for (const hostId of job.hostIds) busy.add(hostId);
        waiting.delete(job);
        running.set(
          job,
          work(job).then(() => void running.delete(job)),
        );
      }
      await Promise.race(running.values());
    }
  } finally {
    await Promise.allSettled(running.values());
  }
}

/** Backs up the host paths of the mesh's schedule. Only targets take them. */
async function backUpHostPaths({ deps, step, id: backupId, places, only }: BackupRun) {
  const { view, records } = deps;
  const targets = places.filter(isOffSite);
  const wanted = only || targets.length === 0 ? [] : (scheduleOf(records).hostPaths ?? []);
  const hostPaths: MeshBackupRecord['hostPaths'] = [];
  const failed: BackupFailure[] = [];
  const jobs = wanted.map((each) => ({
    ...each,
    hostIds: view.memberIds().filter((id) => view.nameOf(id) === each.hostName),
  }));
  await oneAtATimePerHost(jobs, async ({ hostName, path, hostIds: [hostId] }) => {
    const name = `${hostName}:${path}`;
    try {
      if (hostId === undefined) throw new ShoalError('not-found', msg('offsite.no-host', { host: hostName }));
      const stored = await step.onHost(
        hostId,
        copyPathTask,
        { backupId, places: targets, path },
        { key: name, onProgress: (progress) => step.progress(progress) },
      );
      hostPaths.push({ hostName, path, ...stored.data });
      failed.push(...stored.failed);
    } catch (error) {
      step.signal.throwIfAborted();
      failed.push(backupFailure('host-path', { name }, messageOfError(error)));
    }
  });
  return { hostPaths, failed };
}

/** Backs up the host paths, the catalog and the images, and finishes the backup of the mesh, unless an earlier steward has. */
export async function backUpCatalog(run: BackupRun): Promise<void> {
  const { deps, id } = run;
  const { records } = deps;
  if (records.get(meshBackupRecords.key(id)) !== undefined) return;
  const { hostPaths, failed } = await backUpHostPaths(run);
  // The catalog must describe the data, which may be hours old by now.
  await backUpStacks(run);
  const { data: definition, failed: lacking } = await putDefinition(run, undefined, () => meshDefinition(deps, id));
  const parts = stacksInBackup(records, id).map((part) => {
    // Only the files are left of a stack that was removed meanwhile.
    if (readStack(records, part.stack)?.createdAt !== part.stackCreatedAt) return part;
    // The archive may have the state of before or after a deploy that ran meanwhile.
    const images = new Map(
      [...part.images, ...ownImagesOf(records, part.stack)].map((each) => [each.repository + each.digest, each]),
    );
    // A restore needs the data of each volume that the archive names.
    const outdated = [
      ...switchedDatabases(records, part).map((each) =>
        backupFailure('volume', each, msg('backing-up.database-switched')),
      ),
      ...addedVolumes(records, part, run).map((each) => backupFailure('volume', each, msg('backing-up.volume-added'))),
    ];
    return withFailures({ ...part, definition, images: [...images.values()] }, outdated);
  });
  const record: MeshBackupRecord = { ...recordFieldsOf(run), definition, hostPaths };
  await finishBackup(run, withFailures(record, [...failed, ...lacking]), parts);
}
