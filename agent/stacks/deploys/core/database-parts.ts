import { msg } from '../../../../protocol/messages/message.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { StackApp, StackDocument, StackNotice } from '../../../../protocol/schemas/stacks/stack-document.ts';
import type { StackInventory } from '../../../../protocol/schemas/workloads/stack.ts';
import { fromAllContainers } from '../../../../protocol/workloads/extra-containers.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import {
  haSecretOf,
  haVolumesOf,
  readDatabase,
  temporaryVolumeOf,
} from '../../../storage/volumes/core/database-owners.ts';
import { databaseRecords } from '../../../storage/volumes/records.ts';
import type { PinnedDocument } from './change-set.ts';
import { notice } from './draft.ts';
import { releaseCommandJobOf } from './release-command-jobs.ts';

type Part = 'app' | 'volume' | 'secret';

/** Returns the database that an app, volume or secret of a stack belongs to, as `stack/name`. */
export function databaseOf(view: CatalogView, stack: string, part: Part, name: string): string | undefined {
  const found = view.list(databaseRecords.prefix(stack)).find(({ value: database }) => {
    if (part === 'app') return name === database.name;
    if (part === 'secret') return [database.passwordSecret, haSecretOf(database.name)].includes(name);
    if (haVolumesOf(view, database).includes(name)) return true;
    return [database.volume, temporaryVolumeOf(view, database)].includes(name);
  });
  return found && `${stack}/${found.value.name}`;
}

/** Drops the names that a database has taken since a user deleted the stack's own app, volume or secret. */
export function withoutDatabases(view: CatalogView, stack: string, inventory: StackInventory): StackInventory {
  const own = (part: Part, names: readonly string[]) => names.filter((name) => !databaseOf(view, stack, part, name));
  const { apps, volumes, secrets } = inventory;
  return {
    ...inventory,
    apps: own('app', apps),
    volumes: own('volume', volumes),
    secrets: own('secret', secrets),
  };
}

/** Checks whether an app has been adopted as a database. Deploys and restores of its earlier definition leave it alone. */
export const isAdopted = (view: CatalogView, stack: string, name = ''): boolean =>
  readDatabase(view, stack, name)?.isAdopted === true;

/** Leaves some apps out, and the dependencies on them. */
export const withoutServices = <App extends StackApp>(
  apps: readonly App[],
  isLeftOut: (name: string) => boolean,
): App[] =>
  apps
    .filter(({ name }) => !isLeftOut(name))
    .map((app) => (app.dependsOn ? { ...app, dependsOn: app.dependsOn.filter((each) => !isLeftOut(each.app)) } : app));

/**
 * Leaves the services that have become databases out of a document, with their volumes and the dependencies on them. A volume that
 * another service still mounts stays, and one of a database counts as external.
 */
export function withoutAdopted<App extends StackApp, Document extends Omit<StackDocument, 'apps'>>(
  view: CatalogView,
  stack: string,
  document: Document & { readonly apps: readonly App[] },
): { document: Document & { apps: App[] }; notices: StackNotice[] } {
  const adopted = document.apps.filter(({ name }) => isAdopted(view, stack, name));
  const apps = withoutServices(document.apps, (name) => isAdopted(view, stack, name));
  const isMountedBy = (users: readonly App[], volume: string) =>
    users.some(({ spec }) => fromAllContainers(spec, ({ volumes }) => volumes).some(({ name }) => name === volume));
  const volumes = document.volumes?.flatMap((volume) => {
    const { name } = volume;
    const isData = isAdopted(view, stack, databaseOf(view, stack, 'volume', name)?.split('/')[1]);
    if (isMountedBy(apps, name)) return isData ? { name, external: true } : volume;
    return isData || isMountedBy(adopted, name) ? [] : volume;
  });
  return {
    document: { ...document, apps, ...(volumes && { volumes }) },
    notices: adopted.map(({ name, at }) =>
      notice('note', msg('databases.service-ignored', { name, database: `${stack}/${name}` }), at),
    ),
  };
}

/** Refuses a document that would replace a part of a database, or make it the stack's own. */
export function checkDatabaseNames(
  view: CatalogView,
  stack: string,
  { apps, volumes = [], secrets = [] }: PinnedDocument,
): StackNotice[] {
  const check = (part: Part, { name, at }: { readonly name: string; readonly at?: StackNotice['at'] }) => {
    const database = databaseOf(view, stack, part, name);
    return database ? notice('error', msg('links.name-of-database', { name, database, stack }), at) : [];
  };
  return [
    ...apps.flatMap((app) => check('app', app)),
    ...apps.flatMap(({ name, releaseCommand, at }) =>
      releaseCommand ? check('app', { name: releaseCommandJobOf(name), at }) : [],
    ),
    ...volumes.flatMap((volume) => (volume.external && !volume.seed ? [] : check('volume', volume))),
    ...secrets.flatMap((secret) => (secret.valueBase64 === undefined ? [] : check('secret', secret))),
  ];
}

/** Returns the part of a database that a stack's command would change. The database was then created after the plan. */
export function databasePartOf(view: CatalogView, stack: string, command: Command) {
  const target = targetOf(command);
  if (!target?.name) return undefined;
  const database = databaseOf(view, stack, target.part, target.name);
  return database ? { name: target.name, database } : undefined;
}

function targetOf(command: Command): { readonly part: Part; readonly name: string | undefined } | undefined {
  if ('app' in command) return { part: 'app', name: command.app };
  if ('volume' in command) return { part: 'volume', name: command.volume };
  if ('secret' in command) return { part: 'secret', name: command.secret };
  return undefined;
}
