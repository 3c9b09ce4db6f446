import { expect } from 'vitest';
import { backupStewardKey } from '../../../../agent/data/backups/core/operations.ts';
import { targetProblems } from '../../../../agent/data/backups/targets/core/target-state.ts';
import { listBackups, readManifest } from '../../../../agent/data/backups/targets/manifests.ts';
import type { Actor } from '../../../../agent/foundation/catalog/core/permission.ts';
import { findRecord } from '../../../../agent/foundation/resources/core/items.ts';
import { backupIdOf } from '../../../../protocol/ids.ts';
import type { Command, CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { BackupTargetValues } from '../../../../protocol/schemas/data/backup-target.ts';
import { backupTargets } from '../../../../protocol/schemas/data/backup-target.ts';
import type { TargetWork } from '../../../../protocol/schemas/data/backups/maintenance.ts';
import type { RestoreRequest } from '../../../../protocol/schemas/data/backups/restore.ts';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { putCommand, webhookChannel } from '../../../framework/put-command.ts';
import { begin, deployed, onMesh } from '../../framework/agent-scenario.ts';
import { context, stackOn } from '../../stacks/deploys/stack-scenario.ts';
import { replicasOf } from '../../storage/volumes/scenario.ts';

/** The images that the engines can pull. */
export const pullable: string[] = [];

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
  const opened = await mesh.settle(platform.targets.open(request, isNew, context.signal));
  await mesh.run(host.number, putCommand(platform, backupTargets, { name: 'main' }, { ...request, ...opened }));
}

/** Returns the command for a schedule of the mesh that keeps one backup in `main`, and makes none during a test. */
export const scheduleCommand = (change: Partial<CommandOf<'backup.schedule'>> = {}): Command => ({
  kind: 'backup.schedule',
  isEnabled: true,
  places: ['main'],
  schedule: { expression: '@yearly' },
  keep: { last: 1, daily: 0, weekly: 0, monthly: 0 },
  ...change,
});

type Request = Omit<CommandOf<'backup.create'>, 'kind'>;

/** Takes a backup that must succeed, and returns its id. */
export async function backUp(mesh: MemoryMesh, request: Request, via = 1): Promise<string> {
  const id = await begin(mesh, via, { kind: 'backup.create', ...request });
  expect((await mesh.finished(via, id, 300_000)).problem?.detail).toBeUndefined();
  await mesh.advance(200);
  return backupIdOf(id);
}

/** Returns the command that restores the latest backup of a stack. */
export const restoreOf = (mesh: MemoryMesh, stack: string, request: RestoreRequest = {}) =>
  mesh.settle(mesh.host(1).platform.restores.command(stack, request, context));

/** Lists backups as the API does, newest first, without the bases that log archives take by themselves. */
export const backupsAt = (
  { platform }: MemoryHost,
  filter: { stack?: string; id?: string } = {},
  actor: Actor = context.actor,
) =>
  platform.backups
    .list(filter, { actor, mayRead: () => true })
    .filter(({ cause }) => cause !== 'base')
    .sort((a, b) => b.id.localeCompare(a.id));

/** Deploys a stack with one volume on each of two hosts, and adds a target. The third host is the steward of the backups. */
async function backupsOn(mesh: MemoryMesh, usual: Request) {
  const steward = mesh.host(mesh.stewardOf(backupStewardKey(usual)));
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
    /** Starts a backup, a prune or a check. */
    start: (work: TargetWork | Request = {}) =>
      begin(
        mesh,
        first.number,
        typeof work === 'string'
          ? { kind: 'backup-target.maintain', target: 'main', work }
          : { kind: 'backup.create', ...usual, ...work },
      ),
    /** Waits for an operation, and returns its problem. */
    async ended(id: string): Promise<string | undefined> {
      const { problem } = await mesh.finished(first.number, id, 300_000);
      await mesh.advance(200);
      return problem?.detail;
    },
    run: async (work?: TargetWork | Request) => site.ended(await site.start(work)),
    list: (filter = {}) => backupsAt(first, filter),
    schedule: (change?: Parameters<typeof scheduleCommand>[0]) => mesh.run(first.number, scheduleCommand(change)),
    isIdle: () => first.platform.operations().every(({ state }) => state !== 'running'),
    async idle(): Promise<void> {
      await mesh.advance(500);
      await mesh.until('no operation runs', site.isIdle);
      await mesh.advance(1_500);
    },
    problems: () => targetProblems(first.platform.resources.view).map(({ kind }) => kind),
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
      (await site.manifests()).map(({ stacks }) =>
        stacks
          .flatMap(({ volumes }) => volumes)
          .map(({ name, refs: [ref] }) => {
            const snapshotId = ref && 'snapshotId' in ref ? ref.snapshotId : '';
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

export type BackupSite = Awaited<ReturnType<typeof backupsOn>>;

/** @param usual what its backups are of, and where they go. Default: the whole mesh, to the target */
export const withTarget = (
  play: (site: BackupSite) => Promise<void>,
  seed = 1,
  usual: Request = { places: ['main'] },
) =>
  onMesh(
    { hosts: 3, latencyMs: 2, seed, registry: pullable, localImages: ['other:1', 'postgres:17', 'postgres:18'] },
    async (mesh) => play(await backupsOn(mesh, usual)),
  );
