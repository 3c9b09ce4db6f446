import type { AccessServices } from '../../foundation/access/index.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import type { Engine } from '../../foundation/docker/engine.ts';
import type { OpenFolder } from '../../foundation/lib/folder.ts';
import type { Blobs } from '../../images/blobs/blobs.ts';
import type { BlobsServices } from '../../images/blobs/index.ts';
import type { RegistryModuleDeps } from '../../images/registry/index.ts';
import type { AppsModuleDeps } from '../../workloads/apps/index.ts';
import type { SecretsServices } from '../../workloads/secrets/index.ts';
import type { BuildImageDeps } from './builder/build-image.ts';
import type { ImageBuilder } from './builder/image-builder.ts';
import type { Git } from './source/git.ts';
import type { UploadedContexts, UploadedContextsDeps } from './source/uploaded-contexts.ts';

/** What the builds module needs from the machine. */
export interface BuildsAdapters {
  readonly git: Git;
  readonly engine: Engine;
  readonly imageBuilder: ImageBuilder;
  readonly openFolder: OpenFolder;
}

export type BuildsModuleDeps = BuildsAdapters &
  AppsModuleDeps &
  AccessServices &
  BlobsServices &
  SecretsServices &
  BuildImageDeps &
  Pick<RegistryModuleDeps, 'acquireNamespace'> &
  UploadedContextsDeps & {
    readonly blobs: Blobs;
  };

export type BuildsDeps = BuildsModuleDeps & { readonly records: CatalogView; readonly uploads: UploadedContexts };
