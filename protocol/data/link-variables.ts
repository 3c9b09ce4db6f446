import type { DatabaseEngine } from '../schemas/data/database.ts';

/** The variable that a link sets unless the user names another. */
export const linkVariables: Readonly<Record<DatabaseEngine, string>> = {
  postgres: 'DATABASE_URL',
  mariadb: 'DATABASE_URL',
  redis: 'REDIS_URL',
  valkey: 'REDIS_URL',
  mongodb: 'MONGO_URL',
};

/** The default variable of a link for reads. */
export const READ_VARIABLE = 'DATABASE_READ_URL';

/** The names of variables that a Compose file can refer to. */
export const LINK_VARIABLE_PATTERN = '^(?!__proto__$)[A-Za-z_][A-Za-z0-9_]{0,127}$';

const PLACEHOLDER = /\{\{link:(\w+)\}\}/g;

/** Returns the text that stands for a linked variable in specs and plans. A host replaces it when it creates a container. */
export const linkPlaceholderOf = (variable: string): string => `{{link:${variable}}}`;

/** Lists the variables whose placeholders are in a text. */
export const placeholdersIn = (text: string): string[] => [...text.matchAll(PLACEHOLDER)].map(([, name = '']) => name);

/** Replaces the placeholders in a text. As in a Compose file, a variable without a value is empty. */
export const fillPlaceholders = (text: string, values: ReadonlyMap<string, string>): string =>
  text.replace(PLACEHOLDER, (_, name: string) => values.get(name) ?? '');
