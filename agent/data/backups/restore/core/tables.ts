import { ShoalError } from '../../../../../protocol/errors.ts';
import { msg } from '../../../../../protocol/messages/message.ts';
import type { DatabaseRecord } from '../../../../../protocol/schemas/data/database.ts';
import type { CatalogView } from '../../../../foundation/catalog/core/verdict.ts';
import { linkedDatabasesOf } from '../../../../stacks/deploys/core/stack-data.ts';
import { listDatabases } from '../../../../storage/volumes/core/database-owners.ts';
import { fullNameOf } from '../../../databases/core/databases.ts';
import { isSameTeam } from './start-restore.ts';

const TABLE_NAME = /^(?:([^".]+|(?:"[^"]*")+)\.)?([^".]+|(?:"[^"]*")+)$/;

/** Quotes `TABLE` or `SCHEMA.TABLE`, so that SQL keeps its case and pg_dump sees no pattern. @throws ShoalError invalid-request */
export function quotedTableName(text: string): string {
  const [, schema = 'public', name] = TABLE_NAME.exec(text) ?? [];
  if (name === undefined || /\p{Cc}/u.test(text)) throw new ShoalError('invalid-request', msg('tables.bad-name'));
  return [schema, name].map((part) => (part.startsWith('"') ? part : `"${part}"`)).join('.');
}

/** Returns the shortest text from which `quotedTableName` gets this table, such as `orders` or `sales."a.b"`. */
export const shortTableName = (schema: string, name: string): string =>
  (schema === 'public' ? [name] : [schema, name])
    .map((part) => (/[".]/.test(part) ? `"${part.replaceAll('"', '""')}"` : part))
    .join('.');

/** Returns the one PostgreSQL database that a stack has or is linked to, or the named one. @throws ShoalError invalid-request */
export function chooseDatabase(view: CatalogView, stack: string, only: readonly string[] = []): DatabaseRecord {
  const own = listDatabases(view, stack);
  const linked = linkedDatabasesOf(view, stack).filter((each) => each.stack !== stack);
  const all = [...own, ...linked].filter((each) => each.engine === 'postgres' && isSameTeam(view, stack, each.stack));
  if (all.length === 0) throw new ShoalError('invalid-request', msg('tables.no-database', { stack }));
  const [found, other] = all.filter((each) =>
    only.every((name) => [name, `${stack}/${name}`].includes(fullNameOf(each))),
  );
  if (found && !other) return found;
  throw new ShoalError('invalid-request', msg('tables.which-database', { names: all.map(fullNameOf) }));
}
