import type { DatabaseLink } from '../../../../protocol/schemas/data/database-link.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { hashHex } from '../../../foundation/lib/core/hash.ts';
import { databaseKeyOf, linksOf } from '../../../traffic/network/core/database-links.ts';

/** A link of a fork or a preview, and the database of its source that it stands in for. */
export type CopiedLink = Pick<DatabaseLink, 'stack' | 'app' | 'env' | 'database'> & {
  readonly source: DatabaseLink['database'];
};

/** Leaves room for a suffix in a database's name. */
const NAME_LENGTH_MAX = 40;

/** Returns the links that a copy of a stack needs. A database from another stack gets a suffix, because an app may have its name. */
export const copiedLinksOf = (view: CatalogView, parent: string, stack: string): CopiedLink[] =>
  linksOf(view, parent).map((link) => {
    const { app, env, database: source } = link;
    const suffixed = `${source.name.slice(0, NAME_LENGTH_MAX)}-${hashHex(databaseKeyOf(link)).slice(0, 6)}`;
    const name = source.stack === parent ? source.name : suffixed;
    return { stack, ...(app && { app }), env, database: { stack, name }, source };
  });
