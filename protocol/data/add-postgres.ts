import type { Database } from '../schemas/data/database.ts';
import type { HealthProblem } from '../schemas/health/health-problem.ts';
import type { Stack } from '../schemas/stacks/stack.ts';
import type { StackNotice } from '../schemas/stacks/stack-document.ts';
import { linkVariables } from './link-variables.ts';

// The CLI and the console offer "Add PostgreSQL" before a stack's first deploy, and when its files or a crashing app need a connection
// string that they do not get. It creates a database in the stack and links it, and the deploy is then planned again.

/** The usual names of a connection string for PostgreSQL. */
const CONNECTION_VARIABLE = /^(DATABASE|DB|PG|POSTGRES(QL)?)_(URL|URI|DSN|CONNECTION_STRING)$/;
/** How programs say that a variable has no value, on the line that names it. */
const SAYS_MISSING =
  /KeyError|key not found|not found|missing|required|undefined|unbound|unset|empty|not (been )?(set|defined|provided|specified|configured)|must be (set|defined|provided)|could not fetch|\bset the\b/i;
const DATABASE_IMAGE = /(^|\/)(postgres|postgresql|postgis|pgvector|timescaledb|mysql|mariadb|mongo)([:@]|$)/;

/** What a client has learned from the files of a deploy. */
export interface OfferFacts {
  /** Whether no deploy of the stack has worked yet. */
  readonly isFirst: boolean;
  readonly linkedVariables: readonly string[];
  readonly unsetVariables: readonly string[];
  /** The variable that a problem of the stack names as the cause of a crash. */
  readonly crashVariable?: string | undefined;
  readonly notices: readonly StackNotice[];
  /** The images of the stack's services. */
  readonly images: readonly string[];
}

export interface PostgresOffer {
  /** The variable that gets the connection string. */
  readonly env: string;
  /** Whether the files use that variable, and it has no value. */
  readonly isMissing: boolean;
  /** Whether a client offers the database. A user can also ask for it without an offer. */
  readonly isOffered: boolean;
  /** Whether the files have errors that no database can correct. No database is created for such a deploy. */
  readonly isBlocked: boolean;
}

/** Checks whether no deploy of a stack has worked yet. A first deploy that crashes after its rollout stays the current one, but has failed. */
export function isBeforeFirstSuccess(stack: Pick<Stack, 'deploy' | 'deploys'> | undefined): boolean {
  if (stack?.deploy === undefined) return true;
  return stack.deploy.state === 'failed' && !stack.deploys?.some(({ state }) => state === 'succeeded');
}

/** Finds the connection variable that an app's output calls missing, as in `KeyError: 'DATABASE_URL'`. */
export const missingConnectionIn = (output: string): string | undefined =>
  output
    .split('\n')
    .filter((line) => SAYS_MISSING.test(line))
    .flatMap((line) => line.split(/\W+/))
    .findLast((word) => CONNECTION_VARIABLE.test(word));

/** Returns the variable under which one of a stack's problems advises to add PostgreSQL. */
export const crashVariableOf = (problems: readonly HealthProblem[]): string | undefined =>
  problems
    .flatMap((problem) => [problem, ...problem.effects])
    .flatMap(({ next, advice }) =>
      'operation' in next && next.operation === 'createDatabase' ? [advice?.codedDetail?.params.env] : [],
    )
    .find((env) => typeof env === 'string');

/** Decides whether to offer a database, and under which variable. */
export function postgresOfferOf({
  isFirst,
  linkedVariables,
  unsetVariables,
  crashVariable,
  notices,
  images,
}: OfferFacts): PostgresOffer {
  const candidates = unsetVariables.filter((name) => CONNECTION_VARIABLE.test(name) && !linkedVariables.includes(name));
  // The loader reports a variable only if it has no default.
  const missing = candidates.find((name) => notices.some(({ codedDetail }) => codedDetail?.params.name === name));
  const hasDatabase =
    linkedVariables.some((name) => CONNECTION_VARIABLE.test(name)) ||
    images.some((image) => DATABASE_IMAGE.test(image));
  const isMissing = missing !== undefined;
  const isBlocked = !isMissing && notices.some(({ level }) => level === 'error');
  const isCrashing = crashVariable !== undefined && !linkedVariables.includes(crashVariable);
  return {
    env: missing ?? crashVariable ?? candidates[0] ?? linkVariables.postgres,
    isMissing,
    isOffered: isMissing || ((isCrashing || (isFirst && !hasDatabase)) && !isBlocked),
    isBlocked,
  };
}

/**
 * Chooses the database to link. One that the stack has is used again, so that a second attempt creates no second database.
 *
 * @param apps the names of the stack's apps and services
 */
export function choosePostgres(
  databases: readonly Pick<Database, 'name' | 'engine' | 'status'>[],
  apps: readonly string[],
): { readonly name: string; readonly isNew: boolean } {
  const existing = databases.find(({ engine, status }) => engine === 'postgres' && status !== 'removed');
  if (existing) return { name: existing.name, isNew: false };
  // Creating a removed database again starts it with the data that it has kept.
  const taken = [...apps, ...databases.flatMap(({ name, engine }) => (engine === 'postgres' ? [] : name))];
  let name = 'postgres';
  for (let count = 2; taken.includes(name); count++) name = `postgres-${count}`;
  return { name, isNew: true };
}
