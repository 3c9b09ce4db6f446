import type { Command } from '../../protocol/schemas/commands.ts';
import type { AccessServices } from '../access/index.ts';
import type { AppsPlatform } from '../apps/api.ts';
import type { AppsModuleDeps } from '../apps/index.ts';
import type { CatalogView } from '../catalog/core/verdict.ts';
import type { SecretsServices } from '../secrets/index.ts';
import type { ContainerTasks, ContainerTasksDeps } from './container-tasks.ts';

export type DatabasesModuleDeps = AppsModuleDeps &
  AccessServices &
  SecretsServices &
  ContainerTasksDeps & { readonly platform: Pick<AppsPlatform, 'images'> };

export type DatabasesDeps = DatabasesModuleDeps & {
  readonly records: CatalogView;
  readonly tasks: ContainerTasks;
  /** The commands that this module sends itself, to which its checks of ordinary commands do not apply. */
  readonly ownCommands: WeakSet<Command>;
};
