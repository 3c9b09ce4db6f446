/** What a fork or a preview has besides what its source declares, whether a build or a member has put it there. */

import type { Command, CommandOf } from '../../../../protocol/schemas/commands.ts';
import { isCopyName } from '../../../../protocol/stacks/internal-names.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import type { KeyPrefix } from '../../../foundation/catalog/core/record-kind.ts';
import { projectOfStack } from '../../../foundation/catalog/core/stack-id.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { manifestRecords, repositoryRecords } from '../../../images/registry/records.ts';
import { buildRecords, definitionRecords } from '../../../stacks/builds/records.ts';
import { backupRecords, seedRecords } from '../../../storage/archives/records.ts';
import { databaseOperationOf, readDatabase } from '../../../storage/volumes/core/database-owners.ts';
import { databaseRecords, volumeRecords } from '../../../storage/volumes/records.ts';
import { storedLinksOf } from '../../../traffic/network/core/database-links.ts';
import { appRecords } from '../../../workloads/apps/records.ts';
import { liveSecret } from '../../../workloads/secrets/core/usage.ts';
import { secretRecords } from '../../../workloads/secrets/records.ts';

const valuesOf = <T>(view: CatalogView, prefix: KeyPrefix<T>): T[] => view.list(prefix).map(({ value }) => value);

/** Checks whether a container or a build may still use or create something. */
export const isBusy = (view: CatalogView, stack: string): boolean =>
  valuesOf(view, appRecords.prefix(stack)).length > 0 ||
  valuesOf(view, databaseRecords.prefix(stack)).length > 0 ||
  valuesOf(view, buildRecords.prefix(stack)).some(({ finishedAt }) => finishedAt === undefined);

/** Returns the commands that remove the builds, links, databases and apps of a stack, except for some apps. */
export function workloadDeletions(view: CatalogView, stack: string, apps: readonly string[] = []): Command[] {
  return [
    ...valuesOf(view, definitionRecords.prefix(stack)).map(
      ({ name }): Command => ({ kind: 'build-definition.delete', stack, name }),
    ),
    ...storedLinksOf(view, stack).map(
      ({ app, env, database }): Command => ({ kind: 'database.unlink', stack, ...(app && { app }), env, database }),
    ),
    ...valuesOf(view, databaseRecords.prefix(stack))
      .filter((database) => databaseOperationOf(view, database) === undefined)
      .map(({ name: database }): Command => ({ kind: 'database.delete', stack, database, volumes: true })),
    ...valuesOf(view, appRecords.prefix(stack))
      .filter(({ name, state }) => state === 'active' && !apps.includes(name) && !readDatabase(view, stack, name))
      .map(({ name: app }): Command => ({ kind: 'app.delete', stack, app })),
  ];
}

/** Marks the backup that a fork takes of its source. Users see it, so a temporary fork appears only with the end of its name. */
export const forkActorIdOf = (stack: string): string =>
  `fork:${isCopyName(stack) ? `temporary.${stack.slice(-8)}` : stack}`;

/** Returns the commands that delete the backup which a fork has taken of its source. */
export const sourceBackupDeletions = (view: CatalogView, stack: string, source: string): CommandOf<'backup.delete'>[] =>
  valuesOf(view, backupRecords.prefix(source))
    .filter(
      ({ createdBy }) =>
        createdBy === forkActorIdOf(stack) && ownerOf(view, 'stack', source) === ownerOf(view, 'stack', stack),
    )
    .map(({ id: backup }) => ({ kind: 'backup.delete', stack: source, backup }));

export const objectDeletions = (view: CatalogView, stack: string): Command[] => [
  ...valuesOf(view, volumeRecords.prefix(stack)).map(
    ({ name: volume }): Command => ({ kind: 'volume.delete', stack, volume }),
  ),
  ...valuesOf(view, seedRecords.prefix(stack)).map(({ id: seed }): Command => ({ kind: 'seed.delete', stack, seed })),
  ...valuesOf(view, secretRecords.prefix(stack))
    .filter(({ name }) => liveSecret(view, stack, name))
    .map(({ name: secret }): Command => ({ kind: 'secret.delete', stack, secret })),
];

export function imageDeletions(view: CatalogView, stack: string): Command[] {
  const namespace = projectOfStack(view, stack);
  if (ownerOf(view, 'namespace', namespace) !== ownerOf(view, 'stack', stack)) return [];
  const names = new Set([
    ...valuesOf(view, repositoryRecords.prefix(namespace)).map(({ name }) => name),
    ...valuesOf(view, manifestRecords.prefix(namespace)).map(({ repository }) => repository),
  ]);
  return [...names].map((repository) => ({ kind: 'repository.delete', repository }));
}
