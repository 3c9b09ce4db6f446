import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { DatabaseLink, DatabaseLinkRecord } from '../../../../protocol/schemas/data/database-link.ts';
import {
  accept,
  type CatalogView,
  type DecideContext,
  refuse,
  refuseField,
  timestamp,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { lockHolderOf, refuseLocked } from '../../../foundation/operations/core/locks.ts';
import { ownValuesOf } from '../../../stacks/deploys/core/linked-variables.ts';
import { releaseCommandJobOf } from '../../../stacks/deploys/core/release-command-jobs.ts';
import { databaseLock, readDatabase } from '../../../storage/volumes/core/database-owners.ts';
import { brokenRuleOf, databaseKeyOf, storedLinksOf, targetOf } from '../../../traffic/network/core/database-links.ts';
import { linkRecords } from '../../../traffic/network/records.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { noSuchStack, readStack } from '../../../workloads/apps/core/stacks.ts';
import { refuseStopped } from '../../../workloads/apps/core/stopped-stacks.ts';
import { NAMES_LISTED_MAX } from '../../../workloads/secrets/core/usage.ts';
import { clientsOf, deployedSpecsOf } from './clients.ts';

export const presentLink = ({ releaseCommandJob: _, ...link }: DatabaseLinkRecord): DatabaseLink => link;

/** Returns the parameters with which messages name a link. */
export const namesOf = (link: Pick<DatabaseLink, 'stack' | 'app' | 'env' | 'database'>) => ({
  database: databaseKeyOf(link),
  target: targetOf(link),
  env: link.env,
});

/** Lists the links of a database. */
export const linksTo = (view: CatalogView, stack: string, name: string): DatabaseLinkRecord[] =>
  view.list(linkRecords.prefix()).flatMap(({ value }) => (databaseKeyOf(value) === `${stack}/${name}` ? value : []));

/** Links a database to an app or a stack, which need not exist. Making the same link again changes nothing. */
export function link(command: CommandOf<'database.link'>, view: CatalogView, context: DecideContext): Verdict {
  const { kind: _, replace, ...wanted } = command;
  const { stack, app, env, database } = wanted;
  const names = namesOf(wanted);
  if (readDatabase(view, database.stack, database.name) === undefined)
    return refuse('not-found', msg('databases.not-found', { database: names.database }));
  if (readApp(view, database.stack, database.name)?.state !== 'active')
    return refuse('conflict', msg('links.database-removed', { database: names.database }));
  if (readStack(view, stack) === undefined) return noSuchStack(stack);
  const rule = brokenRuleOf(view, wanted);
  if (rule === 'team')
    return refuseField('forbidden', '/stack', msg('links.other-team', { database: names.database, stack }));
  if (rule === 'preview') return refuseField('forbidden', '/stack', msg('links.outside-preview'));
  if (rule === 'fork') return refuseField('forbidden', '/stack', msg('forks.link-outside'));
  const stopped = refuseStopped(view, database.stack);
  if (stopped !== undefined) return stopped;
  if (app !== undefined && readDatabase(view, stack, app))
    return refuseField('invalid-request', '/app', msg('links.target-is-database', { target: names.target }));

  const key = linkRecords.key(wanted);
  const before = view.get(key);
  if (before && databaseKeyOf(before) === names.database && !before.forReads === !wanted.forReads)
    return accept(presentLink(before), { key, value: before });
  // A restore has asked only about the clients that it knew. It would discard what a new one writes meanwhile.
  const lock = { stack: database.stack, name: databaseLock(database.name) };
  const holder = lockHolderOf(view, lock);
  const locked = holder?.kind === 'restore' && holder.stack !== stack ? refuseLocked(view, lock) : undefined;
  if (locked !== undefined) return locked;
  const others = storedLinksOf(view, stack).filter((each) => linkRecords.key(each) !== key || !replace);
  if (others.length >= limits.linksPerStack)
    return refuse('conflict', msg('links.too-many', { max: limits.linksPerStack }));
  const rival = others.find((each) => each.env === env && (each.app ?? app) === (app ?? each.app));
  if (rival) return refuseField('conflict', '/env', msg('links.variable-taken', namesOf(rival)));

  const value: DatabaseLinkRecord = {
    ...wanted,
    ...(app && { releaseCommandJob: releaseCommandJobOf(app) }),
    createdAt: timestamp(context),
    createdBy: context.actor.id,
  };
  const apps = clientsOf(view, value)
    .filter((each) => deployedSpecsOf(view, each).some((spec) => ownValuesOf(spec, env).length > 0))
    .map(({ name }) => name)
    .slice(0, NAMES_LISTED_MAX);
  if (apps.length > 0 && !replace) return refuseField('conflict', '/env', msg('links.has-own-value', { env, apps }));
  return accept(presentLink(value), { key, value });
}

export function unlink(command: CommandOf<'database.unlink'>, view: CatalogView): Verdict {
  const key = linkRecords.key(command);
  const before = view.get(key);
  const { database, target } = namesOf(command);
  if (before === undefined || databaseKeyOf(before) !== database)
    return refuse('not-found', msg('links.not-found', { database, target }));
  return accept(presentLink(before), { key, value: undefined });
}
