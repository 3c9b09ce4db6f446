/** What is in the group of a fork or a preview besides its stack, whether a build or a member has put it there. */

import type { Command, CommandOf } from '../../../../protocol/schemas/commands.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import type { KeyPrefix } from '../../../foundation/catalog/core/record-kind.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { manifestRecords, repositoryRecords } from '../../../images/registry/records.ts';
import { buildRecords, definitionRecords } from '../../../stacks/builds/records.ts';
import { snapshotRecords, stackSnapshotRecords } from '../../../storage/snapshots/records.ts';
import { databaseOperationOf, readDatabase } from '../../../storage/volumes/core/database-owners.ts';
import { databaseRecords, volumeRecords } from '../../../storage/volumes/records.ts';
import { storedLinksOf } from '../../../traffic/network/core/database-links.ts';
import { appRecords } from '../../../workloads/apps/records.ts';
import { liveSecret } from '../../../workloads/secrets/core/usage.ts';
import { secretRecords } from '../../../workloads/secrets/records.ts';

const valuesOf = <T>(view: CatalogView, prefix: KeyPrefix<T>): T[] => view.list(prefix).map(({ value }) => value);

/** Checks whether a container or a build may still use or create something. */
export const isBusy = (view: CatalogView, group: string): boolean =>
  valuesOf(view, appRecords.prefix(group)).length > 0 ||
  valuesOf(view, databaseRecords.prefix(group)).length > 0 ||
  valuesOf(view, buildRecords.prefix(group)).some(({ finishedAt }) => finishedAt === undefined);

/** Returns the commands that remove the builds, links, databases and apps of a group, except for some services. */
export function workloadDeletions(view: CatalogView, group: string, services: readonly string[] = []): Command[] {
  return [
    ...valuesOf(view, definitionRecords.prefix(group)).map(
      ({ name }): Command => ({ kind: 'build-definition.delete', group, name }),
    ),
    ...storedLinksOf(view, group).map(
      ({ app, env, database }): Command => ({ kind: 'database.unlink', group, ...(app && { app }), env, database }),
    ),
    ...valuesOf(view, databaseRecords.prefix(group))
      .filter((database) => databaseOperationOf(view, database) === undefined)
      .map(({ name: database }): Command => ({ kind: 'database.delete', group, database, volumes: true })),
    ...valuesOf(view, appRecords.prefix(group))
      .filter(({ name, state }) => state === 'active' && !services.includes(name) && !readDatabase(view, group, name))
      .map(({ name: app }): Command => ({ kind: 'app.delete', group, app })),
  ];
}

/** Marks the snapshot that a fork takes of its source. */
export const forkActorIdOf = (group: string): string => `fork:${group}`;

export const snapshotDeletions = (
  view: CatalogView,
  group: string,
  source: string,
): CommandOf<'stack-snapshot.delete'>[] =>
  valuesOf(view, stackSnapshotRecords.prefix(source))
    .filter(
      ({ createdBy }) =>
        createdBy === forkActorIdOf(group) && ownerOf(view, 'group', source) === ownerOf(view, 'group', group),
    )
    .map(({ id: snapshot }) => ({ kind: 'stack-snapshot.delete', group: source, snapshot }));

export const objectDeletions = (view: CatalogView, group: string): Command[] => [
  ...valuesOf(view, volumeRecords.prefix(group)).map(
    ({ name: volume }): Command => ({ kind: 'volume.delete', group, volume }),
  ),
  ...valuesOf(view, stackSnapshotRecords.prefix(group)).map(
    ({ id: snapshot }): Command => ({ kind: 'stack-snapshot.delete', group, snapshot }),
  ),
  ...valuesOf(view, snapshotRecords.prefix(group)).map(
    ({ id: snapshot }): Command => ({ kind: 'snapshot.delete', group, snapshot }),
  ),
  ...valuesOf(view, secretRecords.prefix(group))
    .filter(({ name }) => liveSecret(view, group, name))
    .map(({ name: secret }): Command => ({ kind: 'secret.delete', group, secret })),
];

export function imageDeletions(view: CatalogView, group: string): Command[] {
  if (ownerOf(view, 'namespace', group) !== ownerOf(view, 'group', group)) return [];
  const names = new Set([
    ...valuesOf(view, repositoryRecords.prefix(group)).map(({ name }) => name),
    ...valuesOf(view, manifestRecords.prefix(group)).map(({ repository }) => repository),
  ]);
  return [...names].map((repository) => ({ kind: 'repository.delete', repository }));
}
