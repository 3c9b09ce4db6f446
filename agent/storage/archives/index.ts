import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { defaultBackups } from '../../../protocol/schemas/data/backups/default-backups.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { lastCopies } from '../../foundation/hosts/extension-points.ts';
import type { Implementations } from '../../foundation/lib/extensions.ts';
import { operationKind } from '../../foundation/operations/extension-points.ts';
import { serveResource } from '../../foundation/resources/serve-resource.ts';
import { keptBlobs, replicaRules } from '../../images/blobs/extension-points.ts';
import { stackEmptyCheck } from '../../workloads/apps/extension-points.ts';
import { volumeSeed } from '../volumes/core/operations.ts';
import type { VolumesServices } from '../volumes/index.ts';
import { defineVolumeTask } from '../volumes/volume-task.ts';
import type { SeedsApi } from './api.ts';
import { ArchiveReader, type ArchiveReaderDeps } from './archive-reader.ts';
import { ArchiveSpace } from './archive-space.ts';
import { ArchiveStore, type ArchiveStoreDeps } from './archive-store.ts';
import { seedCommands } from './commands.ts';
import { archiveUsesOf, describeLastArchives } from './core/last-archives.ts';
import { backupRecords, fileListRecords, meshBackupRecords, seedRecords, walPieceRecords } from './records.ts';
import { deleteStrayLists, type ReleaseFilesDeps, releaseFiles } from './release-files.ts';
import { seedRoutes } from './routes.ts';
import { scrubArchives } from './scrub-archives.ts';
import { Seeds, type SeedsDeps } from './seeds.ts';

export const archivesModule = {
  records: [seedRecords, walPieceRecords, backupRecords, meshBackupRecords, fileListRecords],
  resources: [serveResource(defaultBackups, { topics: ['volumes'] })],
  commands: seedCommands,
  routes: [seedRoutes],
  adds: {
    keptBlobs,
    replicaRules,
    lastCopies,
    copySeed: operationKind('volume-seed'),
    stackHasNoSeeds: stackEmptyCheck,
  },
};

const copyTask = defineVolumeTask('seeds.copy', volumeSeed, ({ stack, input }) => [seedRecords.key(stack, input.seed)]);

type ArchivesModuleDeps = ArchiveStoreDeps &
  ArchiveReaderDeps &
  ReleaseFilesDeps &
  VolumesServices &
  Omit<SeedsDeps, 'archiveStore' | 'archiveReader'>;

/** Creates the services that store and read archives, and copy seeds to volumes. */
export function createArchivesModule(deps: ArchivesModuleDeps) {
  const space = new ArchiveSpace(deps);
  const archives = { archiveStore: new ArchiveStore(deps, space), archiveReader: new ArchiveReader(deps) };
  const seeds = new Seeds({ ...deps, ...archives });
  releaseFiles(deps);
  deleteStrayLists(deps);
  scrubArchives(deps, space);
  deps.volumeTasks.serve(copyTask, (task) => seeds.copy(task));
  const adds: Implementations<typeof archivesModule.adds> = {
    keptBlobs: () => space.kept(),
    replicaRules: space,
    async lastCopies(hostId, signal) {
      const uses = archiveUsesOf(catalogViewOf(deps.catalog));
      const needed = uses.flatMap(({ blobs }) => blobs.map(({ digest }) => digest));
      const { digests, advice } = await deps.lastReplicas.on(hostId, needed, signal);
      return describeLastArchives(uses, digests, advice);
    },
    copySeed: deps.defineVolumeOperation(volumeSeed, {
      plan: ({ volumes }) => [`seed-volume ${volumes[0]}`],
      run: ({ op, onHost }) => onHost(`seed-volume ${op.input.volumes[0]}`, copyTask),
    }),
    stackHasNoSeeds: (stack) => {
      const count = deps.catalog.keys(seedRecords.prefix(stack)).length;
      if (count > 0) throw new ShoalError('conflict', msg('archives.stack-not-empty', { stack, count }));
    },
  };
  const api: SeedsApi = { seeds };
  return { services: { ...archives, seeds }, api, adds };
}

export type ArchivesServices = ReturnType<typeof createArchivesModule>['services'];
