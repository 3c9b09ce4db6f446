import { expect } from 'vitest';
import { backupProblems } from '../../../../agent/data/backups/offsite/core/schedule.ts';
import { listBackups, readManifest } from '../../../../agent/data/backups/offsite/manifests.ts';
import { BACKUPS_STEWARD_KEY } from '../../../../agent/data/backups/offsite/records.ts';
import { findRecord } from '../../../../agent/foundation/resources/core/items.ts';
import type { Command, CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { BackupTargetValues } from '../../../../protocol/schemas/data/backup-target.ts';
import { backupTargets } from '../../../../protocol/schemas/data/backup-target.ts';
import type { BackupOperationKind } from '../../../../protocol/schemas/data/offsite-backup.ts';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { putCommand, webhookChannel } from '../../../framework/put-command.ts';
import { begin, deployed, onMesh } from '../../framework/agent-scenario.ts';
import { context, stackOn } from '../../stacks/deploys/stack-scenario.ts';
import { replicasOf } from '../../storage/volumes/scenario.ts';

export const repository = {
  address: 's3:https://s3.test/backups',
  accessKeyId: 'id',
  secretAccessKey: 'the-secret-key',
  passphrase: 'a long passphrase',
};

/** Sets the target `main` through a host, as the API does. */
export async function putTarget(
  mesh: MemoryMesh,
  host: MemoryHost,
  change: Partial<BackupTargetValues> = {},
): Promise<void> {
  const { platform } = host;
  const request = { ...repository, isPassphraseStored: true, ...change };
  const isNew = findRecord(platform.resources.view, backupTargets, { name: 'main' }) === undefined;
  const opened = await mesh.settle(platform.offsite.openTarget(request, isNew, context.signal));
  await mesh.run(host.number, putCommand(platform, backupTargets, { name: 'main' }, { ...request, ...opened }));
}

/** Returns the command for a schedule that keeps one backup, and makes none during a test. */
export const scheduleCommand = (change: Partial<CommandOf<'backup-schedule.put'>> = {}): Command => ({
  kind: 'backup-schedule.put',
  target: 'main',
  schedule: '@yearly',
  timeZone: 'UTC',
  keepLast: 1,
  keepDaily: 0,
  keepWeekly: 0,
  keepMonthly: 0,
  ...change,
});

/** Deploys a stack with one volume on each of two hosts, and adds a target. The third host is the steward of the backups. */
async function backupsOn(mesh: MemoryMesh) {
  const steward = mesh.host(mesh.stewardOf(BACKUPS_STEWARD_KEY));
  const [first = steward, second = steward] = mesh.hosts.filter((host) => host !== steward);
  await deployed(mesh, 1, { kind: 'volume.create', stack: 'shop', volume: 'one', hostId: first.id });
  await deployed(mesh, 1, { kind: 'volume.create', stack: 'shop', volume: 'two', hostId: second.id });
  await stackOn(mesh).up({ db: 'volumes: ["one:/data"]', files: 'volumes: ["two:/data"]' });
  await putTarget(mesh, first);
  const stored = mesh.backupServer.repositories.get(repository.address) ?? expect.unreachable();
  const incidents: string[] = [];
  mesh.postWebhook = async (_url, body) =>
    void incidents.push(...JSON.parse(body).incidents.map(({ kind }: { kind: string }) => kind));
  await mesh.run(1, webhookChannel(first.platform, 'https://hooks.test/'));
  const site = {
    mesh,
    steward,
    first,
    second,
    stored,
    write(value: string): void {
      for (const { files } of ['db', 'files'].flatMap((app) => replicasOf(mesh, app))) files.set('row', value);
    },
    start: (operation: BackupOperationKind = 'backup-run') =>
      begin(mesh, first.number, { kind: 'backup.start', operation }),
    /** Waits for an operation, and returns its problem. */
    async ended(id: string): Promise<string | undefined> {
      const { problem } = await mesh.finished(first.number, id, 300_000);
      await mesh.advance(200);
      return problem?.detail;
    },
    run: async (operation?: BackupOperationKind) => site.ended(await site.start(operation)),
    schedule: (change?: Parameters<typeof scheduleCommand>[0]) => mesh.run(first.number, scheduleCommand(change)),
    isIdle: () => first.platform.operations().every(({ state }) => state !== 'running'),
    async idle(): Promise<void> {
      await mesh.advance(500);
      await mesh.until('no operation runs', site.isIdle);
      await mesh.advance(1_500);
    },
    problems: () =>
      backupProblems(first.platform.resources.view, first.platform.resources.clock.nowMs()).map(({ kind }) => kind),
    reported: (kind: string) => mesh.until(`the incident ${kind}`, () => incidents.includes(kind), 180_000),
    /** Reads the manifests from the repository alone, newest first. */
    async manifests() {
      const backups = await listBackups(first.restic, repository, context.signal);
      return Promise.all(
        backups.map(({ snapshotId }) => readManifest(first.restic, repository, snapshotId, context.signal)),
      );
    },
    /** Returns what each backup has of each volume, newest first. */
    rows: async () =>
      (await site.manifests()).map(({ volumes }) =>
        volumes
          .map(({ name, snapshotId }) => {
            const { content } = stored.snapshots.get(snapshotId) ?? expect.unreachable();
            return `${name}=${content instanceof Map ? content.get('row') : ''}`;
          })
          .sort()
          .join(' '),
      ),
  };
  site.write('a');
  return site;
}

export const withTarget = (play: (site: Awaited<ReturnType<typeof backupsOn>>) => Promise<void>, seed = 1) =>
  onMesh({ hosts: 3, latencyMs: 2, seed, localImages: ['other:1'] }, async (mesh) => play(await backupsOn(mesh)));
