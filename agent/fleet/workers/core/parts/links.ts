import type { DatabaseRecord } from '../../../../../protocol/schemas/data/database.ts';
import { databaseWrite, readDatabase } from '../../../../storage/volumes/core/database-owners.ts';
import { brokenRuleOf, covers, storedLinksOf } from '../../../../traffic/network/core/database-links.ts';
import { secretAt, secretsEndOf } from '../secrets.ts';
import { HIDDEN, redactedLink, type ViewPart, type ViewRecord } from '../view-part.ts';

/** Gives a worker what it needs to build the connection strings of its replicas. A password follows the rules of any other secret. */
export const linksPart: ViewPart = {
  records: ({ catalog, assignments, versions }) =>
    versions.flatMap((version) => {
      const links = storedLinksOf(catalog, version.stack).filter((link) => covers(link, version.app));
      if (links.length === 0) return [];
      // A database gets no connection strings, so the worker must know that the app is one.
      const own = readDatabase(catalog, version.stack, version.app);
      if (own !== undefined) return [redactedDatabase(own)];
      const endAt = secretsEndOf(catalog, assignments, version);
      return links
        .filter(({ createdAt }) => endAt === undefined || createdAt <= endAt)
        .flatMap((link) => {
          const database = readDatabase(catalog, link.database.stack, link.database.name);
          // With the link alone, the worker refuses to create the container, as a member does.
          if (database === undefined || brokenRuleOf(catalog, link)) return [redactedLink(link)];
          const password = secretAt(catalog, database.stack, database.passwordSecret, endAt);
          return [redactedLink(link), redactedDatabase(database), ...password];
        });
    }),
};

/** Keeps the parts of the connection string. */
function redactedDatabase(database: DatabaseRecord): ViewRecord {
  const { stack, name, engine, user, databaseName, passwordSecret, createdAt } = database;
  // A link for reads leads to the standbys only if there are some.
  const ha = database.ha && { ha: { image: `hidden@sha256:${'0'.repeat(64)}`, base: {} } };
  const hidden = { volume: HIDDEN, version: '0', image: HIDDEN, ...ha };
  const { key, value = {} } = databaseWrite({
    stack,
    name,
    engine,
    user,
    databaseName,
    passwordSecret,
    createdAt,
    ...hidden,
  });
  return { key, value };
}
