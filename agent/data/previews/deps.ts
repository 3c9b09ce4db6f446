import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import type { GitStacksApi } from '../../stacks/builds/git-stacks/api.ts';
import type { GitStacksModuleDeps } from '../../stacks/builds/git-stacks/deps.ts';
import type { BuildTriggersApi } from '../../stacks/builds/triggers/api.ts';
import type { DatabasesServices } from '../databases/index.ts';
import type { ForksApi } from '../forks/api.ts';
import type { LinksApi } from '../links/api.ts';
import type { Forges } from './forges/forges.ts';

/** What the previews module needs from the machine. */
export interface PreviewsAdapters {
  readonly forges: Forges;
}

export type PreviewsModuleDeps = PreviewsAdapters &
  DatabasesServices &
  GitStacksModuleDeps & { readonly platform: BuildTriggersApi & GitStacksApi & LinksApi & ForksApi };

export type PreviewsDeps = PreviewsModuleDeps & { readonly records: CatalogView; readonly mayAct: () => boolean };
