import type { RestoreSource } from '../../../protocol/schemas/stacks/stack-snapshot.ts';
import type { Actor } from '../../foundation/catalog/core/permission.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import { definePoint } from '../../foundation/lib/extensions.ts';
import type { ChangeSet, PinnedDocument } from './core/change-set.ts';
import type { RestoreFiller } from './snapshots/restore-parts.ts';
import type { StackStep } from './stack-step.ts';

/** The steps of a stack's operations that only forks have. The later `forks` module provides them. Each can be repeated. */
export interface ForkSteps {
  /** Gives a new fork its secrets, data and databases. @throws ShoalError */
  copyData(step: StackStep, changes: ChangeSet): Promise<void>;
  /** Deletes everything in a fork. @throws ShoalError that says what is left */
  remove(step: StackStep): Promise<void>;
}

export const forkSteps = definePoint<ForkSteps>({
  name: 'deploys.forkSteps',
  description: "Performs the steps of a stack's operations that only forks have",
  isExclusive: true,
});

export const isDeployedByBuild = definePoint<(view: CatalogView, stack: string, app: string, image: string) => boolean>(
  {
    name: 'deploys.isDeployedByBuild',
    description: 'Checks whether the image of an app comes from a build definition, so that a deploy keeps it',
    isExclusive: true,
  },
);

export const stackNeeds = definePoint<
  (view: CatalogView, stack: string, document: PinnedDocument, actor: Actor) => string[]
>({
  name: 'deploys.stackNeeds',
  description: "Lists the privileges and foreign names that a stack's files use",
  isExclusive: true,
});

export const restoreSource = <Key extends RestoreSource['type']>(...keys: readonly Key[]) =>
  definePoint<RestoreFiller<Extract<RestoreSource, { type: Key }>>>({
    name: 'deploys.restoreSource',
    description: 'Fills a volume from one type of source when a stack is restored',
    keys,
    isExclusive: true,
  });
