import { msg } from '../../../../protocol/messages/message.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { BackedUpVolume } from '../../../../protocol/schemas/data/backups/backup.ts';
import type { RestoreRequest } from '../../../../protocol/schemas/data/backups/restore.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import type { Draft } from '../../../stacks/deploys/core/draft.ts';
import { recreationIn } from '../../../stacks/deploys/running-stack.ts';
import { databaseOn, haSecretOf, haVolumesOf, readDatabase } from '../../../storage/volumes/core/database-owners.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { type SavedServer, serverFor } from '../../databases/core/saved-server.ts';
import { withSingleServers } from '../../databases/ha/core/single-servers.ts';
import { readSecret } from '../../forks/copy-definition.ts';
import { linksTo } from '../../links/core/links.ts';
import type { RestoredDatabase } from './core/changes.ts';
import type { SavedStack } from './core/saved-stack.ts';
import { otherClientsOf, targetFor } from './core/targets.ts';
import type { RestoreDeps } from './deps.ts';

/** A database whose data is replaced. It has a server if that is deployed again. */
export type PlannedDatabase = RestoredDatabase & Partial<SavedServer>;

/** Returns the saved value of a secret, encrypted for a current one, unless that has the same value. */
export function changedSecret(
  deps: RestoreDeps,
  old: CatalogView,
  from: { readonly stack: string; readonly name: string },
  to = from,
): string | undefined {
  const value = readSecret({ ...deps, records: old }, from.stack, from.name);
  if (value === undefined || value === readSecret(deps, to.stack, to.name)) return undefined;
  return deps.secretValues.encrypt(to.stack, to.name, Buffer.from(value, 'base64'));
}

/** Gives the database on a target the version and the login of its restored data. Errors are reported to the draft. */
export function planDatabase(
  deps: RestoreDeps,
  draft: Draft,
  { records: old }: SavedStack,
  stored: BackedUpVolume,
  { into, isDataOnly }: RestoreRequest,
): PlannedDatabase[] {
  const records = withSingleServers(deps.records);
  const { stack, volume } = targetFor(records, stored, into);
  const current = databaseOn(records, stack, volume);
  const saved = old && stored.database && readDatabase(old, stored.stack, stored.database.name);
  if (current === undefined && stored.database === undefined) return [];
  const base = into ? current : (saved ?? current);
  if (base === undefined) return [];
  const { name, passwordSecret } = base;
  const database = `${stack}/${name}`;
  const { engine, version, image } = stored.database ?? base;
  // The definition comes first, because a backup that was migrated has only the default login.
  const { databaseName, user, pgdata } = saved?.volume === stored.name ? saved : (stored.database ?? base);
  if (current && !saved) {
    // With a tar file or --into, the user has chosen this volume.
    if (into || !old) draft.report('warning', msg('restores.database-unchecked', { database, image }));
    else draft.report('error', msg('restores.database-unknown', { database, volume: stored.name }));
  }
  if (current === undefined && readApp(records, stack, name))
    draft.report('error', msg('restores.app-in-the-way', { database }));
  const { pgdata: _, ...others } = base;
  const record = {
    ...others,
    volume,
    version,
    image,
    databaseName,
    user,
    ...(pgdata && { pgdata }),
    createdAt: (current ?? base).createdAt,
  };
  // A restore must not bring back a password that was rotated. MariaDB and MongoDB cannot be opened without that of their data.
  const keepsPassword = current?.createdAt === saved?.createdAt && engine !== 'mariadb' && engine !== 'mongodb';
  const encryptedPassword =
    !keepsPassword &&
    old &&
    saved &&
    changedSecret(deps, old, { stack: saved.stack, name: saved.passwordSecret }, { stack, name: passwordSecret });
  const isSameServer = current?.engine === engine && current.version === version;
  if (current && !isSameServer) draft.report('warning', msg('restores.database-version', { database, image }));
  if (current && encryptedPassword) draft.report('warning', msg('restores.database-password', { database }));
  const [running] = current?.engine === engine ? recreationIn(records, stack, name) : [];
  const [deploy = running] = old && saved && !into ? recreationIn(old, stack, name) : [];
  // The backup of a removed database has no server that could replace the current one.
  if (engine !== base.engine || (current && !deploy && current.engine !== engine))
    draft.report('error', msg('restores.other-engine', { database, engine }));
  const { ha } = readDatabase(deps.records, stack, name) ?? {};
  if (ha) draft.report('warning', msg('ha.restored-in-place', { database }));
  else if (!current && old && readDatabase(old.saved, stack, name)?.ha)
    draft.report('warning', msg('ha.restored-single', { database }));
  const hasSameVariables = current?.databaseName === databaseName && current.user === user && current.pgdata === pgdata;
  const unchanged = isDataOnly && isSameServer && hasSameVariables && running;
  const wanted = unchanged ? ha && unchanged : deploy;
  const server = wanted && serverFor(wanted, base, record);
  return [{ record, ...(encryptedPassword && { encryptedPassword }), ...server, ...(ha && { ha }) }];
}

/** Returns the commands that delete the standbys, the etcd data and the credentials of a database that has become a single server. */
export function replicaDeletionsOf(view: CatalogView, { record, ha }: PlannedDatabase): Command[] {
  if (ha === undefined) return [];
  const { stack, name } = record;
  const volumes = haVolumesOf(view, record).map((volume): Command => ({ kind: 'volume.delete', stack, volume }));
  return [...volumes, { kind: 'secret.delete', stack, secret: haSecretOf(name) }];
}

/** Reports a database that others use, or that the stack no longer does. */
export function reportShared(
  draft: Draft,
  stack: string,
  { record }: PlannedDatabase,
  { allowShared, isDataOnly }: RestoreRequest,
): void {
  const { before: view } = draft;
  if (readDatabase(view, record.stack, record.name) === undefined) return;
  const database = `${record.stack}/${record.name}`;
  const names = otherClientsOf(view, stack, record);
  const isUsed =
    record.stack === stack || linksTo(view, record.stack, record.name).some((link) => link.stack === stack);
  if (names.length > 0 && allowShared) draft.report('warning', msg('restores.database-included', { database, names }));
  else if (names.length > 0) draft.report('error', msg('restores.database-shared', { database, names }));
  else if (!isUsed && isDataOnly && !allowShared)
    draft.report('error', msg('restores.database-unlinked', { database, stack }));
}
