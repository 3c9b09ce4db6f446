import type { Liveness } from '../../protocol/schemas/host.ts';
import { isImageOperation } from '../../protocol/schemas/operation.ts';
import type { AccessServices } from '../access/index.ts';
import type { AuditServices } from '../audit/index.ts';
import type { CommandTable } from '../catalog/core/command.ts';
import type { CatalogServices } from '../catalog/index.ts';
import type { EventsServices } from '../events/index.ts';
import type { HostsServices } from '../hosts/index.ts';
import { counter } from '../lib/module.ts';
import type { MeshModuleDeps, MeshServices } from '../mesh/index.ts';
import type { OperationsServices } from '../operations/index.ts';
import type { RuntimeServices } from '../runtime/index.ts';
import type { UsersServices } from '../users/index.ts';
import type { ImagesApi } from './api.ts';
import type { TransferStats } from './blobs.ts';
import { imageCommands } from './commands.ts';
import { composeImageOperation } from './core/image-operation-view.ts';
import { defineImageOperations } from './image-operations.ts';
import { Images, type ImagesDeps } from './images.ts';
import {
  hiddenBlobRecords,
  imageSettingsRecord,
  manifestRecords,
  namespaceRecords,
  repositoryRecords,
  tagRecords,
  upstreamRecords,
} from './records.ts';
import type { RegistryAccounts } from './registry-gate.ts';
import { imageOperationRoutes } from './routes/image-operations.ts';
import { imageSettingsRoutes } from './routes/image-settings.ts';
import { imageRoutes } from './routes/images.ts';
import { namespaceRoutes } from './routes/namespaces.ts';
import { repositoryRoutes } from './routes/repositories.ts';
import { transferRoutes } from './routes/transfers.ts';
import { upstreamRoutes } from './routes/upstreams.ts';
import { defineTagConflictResolver } from './tag-conflict-resolver.ts';

export const imagesModule = {
  records: [
    repositoryRecords,
    namespaceRecords,
    tagRecords,
    manifestRecords,
    upstreamRecords,
    imageSettingsRecord,
    hiddenBlobRecords,
  ],
  commands: imageCommands,
  routes: [
    repositoryRoutes,
    imageRoutes,
    imageOperationRoutes,
    transferRoutes,
    imageSettingsRoutes,
    namespaceRoutes,
    upstreamRoutes,
  ],
};

/** What the images module needs from the machine and from the agent's configuration. */
export type ImagesAdapters = Pick<ImagesDeps, 'blobs' | 'engine' | 'registryHost'>;

export type ImagesModuleDeps = ImagesAdapters &
  MeshModuleDeps &
  MeshServices &
  CatalogServices &
  AccessServices &
  UsersServices &
  EventsServices &
  HostsServices &
  OperationsServices &
  AuditServices &
  RuntimeServices & { readonly commandTable: CommandTable; readonly claimNamespace: RegistryAccounts['claim'] };

const transferCounters: readonly (readonly [name: string, help: string, field: keyof TransferStats])[] = [
  ['shoal_images_uploaded_bytes_total', 'Layer bytes sent to other hosts', 'uploadedBytes'],
  ['shoal_images_downloaded_bytes_total', 'Layer bytes received from other hosts', 'downloadedBytes'],
  ['shoal_images_origin_bytes_total', 'Layer bytes fetched from upstream registries', 'originBytes'],
  ['shoal_images_wasted_bytes_total', 'Layer bytes discarded as corrupt, late or duplicate', 'wastedBytes'],
];

/** Creates the registry's backend, peer-to-peer transfer, replication and garbage collection. */
export function createImagesModule(deps: ImagesModuleDeps) {
  const { mesh, view, credentials, blobs } = deps;
  const images = new Images({
    ...deps,
    isInMajority: () => {
      const { isolated, majority, unseenMs } = view.conditions();
      return majority && !isolated && unseenMs === undefined && mesh.hasEveryRecord();
    },
    accounts: {
      actorOf: (token) => credentials.authenticate(token),
      signIn: async (...login) => (await deps.signIn.toRegistry(...login)).token,
      isPasswordEnough: (user) => deps.signIn.isPasswordEnough(user),
      claim: deps.claimNamespace,
    },
    changed: deps.hostRecordChanged,
  });
  subscribe(images, deps);
  defineImageOperations(deps);
  defineTagConflictResolver(deps);
  deps.presentOperations((record, hasSteps) => {
    if (!isImageOperation(record)) return undefined;
    const operation = composeImageOperation(
      record,
      (hostId) => view.host(hostId),
      view.stewardOf(imageSettingsRecord.key()),
    );
    return hasSteps ? operation : { ...operation, steps: [] };
  });
  const api: ImagesApi = { images: images.platform };

  return {
    services: { images, privateBlobs: images.privateBlobs },
    api,
    metrics: transferCounters.map(([name, help, field]) =>
      counter(name, help, async () => (await blobs.stats())[field]),
    ),
    // Before the runtime starts, so that the first host record already reports the blob store.
    init: () => images.start(),
    stop: () => images.stop(),
  };
}

function subscribe(images: Images, { catalog, hostChanges, meshEvents, view }: ImagesModuleDeps): void {
  catalog.onChange((keys) => images.catalogChanged(keys));
  hostChanges.members.on((evicted) => {
    for (const hostId of evicted) images.lost(hostId);
    images.membersChanged();
  });
  hostChanges.liveness.on((hostId, status, previous) => {
    if (status === 'dead' || status === 'left') images.lost(hostId);
    if (status === 'alive') images.alive(hostId, view.host(hostId)?.incarnation ?? 0, previous === 'suspect');
    if (isUp(status) !== isUp(previous)) images.membersChanged();
  });
  meshEvents.misjudged.on((status) => {
    // Members that only suspected this host still remember which blobs it has.
    if (status !== 'suspect') images.declaredDead();
  });
}

const isUp = (status: Liveness | undefined): boolean => status === 'alive' || status === 'suspect';
