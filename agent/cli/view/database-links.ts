import type { DatabaseLink } from '../../../protocol/schemas/data/database-link.ts';

const databaseOf = ({ database }: DatabaseLink): string => `${database.stack}/${database.name}`;
const targetOf = ({ stack, app }: DatabaseLink): string => (app ? `${stack}/${app}` : stack);

/** Lists the databases of a stack's links in one line. */
export const linkedDatabasesOf = (links: readonly DatabaseLink[]): string =>
  links.map((link) => `${databaseOf(link)} as ${link.env}${link.app ? ` in ${link.app}` : ''}`).join(', ');

/** Lists the stacks and apps of a database's links in one line. */
export const linkedTargetsOf = (links: readonly DatabaseLink[]): string =>
  links.map((link) => `${targetOf(link)} as ${link.env}`).join(', ');

/** Says for each link of a removed stack that its database stays. */
export const keptDatabaseLines = (links: readonly DatabaseLink[], areLinksKept: boolean): string[] => [
  ...new Set(
    links.map((link) =>
      areLinksKept
        ? `database ${databaseOf(link)} is kept with its data, and stays linked; to delete it: ` +
          `shoal db unlink ${databaseOf(link)} ${targetOf(link)} && shoal db rm ${databaseOf(link)}`
        : `database ${databaseOf(link)} is kept with its data; to delete it: shoal db rm ${databaseOf(link)}`,
    ),
  ),
];
