import {
  choosePostgres,
  crashVariableOf,
  isBeforeFirstSuccess,
  type OfferFacts,
  type PostgresOffer,
  postgresOfferOf,
} from '../../../protocol/data/add-postgres.ts';
import type { StackPlan } from '../../../protocol/schemas/stacks/stack.ts';
import { canAsk, isAgreed } from '../ask.ts';
import type { StackDeployFlags } from '../flags/stack.ts';
import { followRestarts } from '../follow-restarts.ts';
import type { Session } from '../session.ts';
import { watchOperation } from '../watch.ts';
import { fetchLinks } from './fetch-links.ts';

type PostgresFlags = Pick<StackDeployFlags, 'addPostgres' | 'env' | 'yes' | 'confirm' | 'dryRun' | 'detach'>;

/** What the files of a deploy say. A plan has all of it. */
interface Files extends Pick<OfferFacts, 'notices'> {
  readonly unsetVariables?: StackPlan['unsetVariables'];
  readonly apps: readonly { readonly name: string; readonly image: string }[];
}

/**
 * Offers a PostgreSQL database before a deploy, or adds it for `--add-postgres`. Without a terminal, it only names that flag.
 *
 * @returns whether it has linked a database. The caller must then load the files again
 * @throws CliError if the database does not start
 */
export async function offerPostgres(
  session: Session,
  flags: PostgresFlags,
  stack: string,
  { apps, notices, unsetVariables = [] }: Files,
): Promise<boolean> {
  // A coding agent may not create databases.
  if (session.io.confinement) return false;
  const api = await session.api();
  const { item: found } = await api.find('getStack', { params: { stack } });
  const linkedVariables = (await fetchLinks(session, stack)).map(({ env }) => env);
  const images = apps.map(({ image }) => image);
  const isFirst = isBeforeFirstSuccess(found);
  // Listing problems can wait for the output of an app, so a usual deploy does without it.
  const mayCrash = found !== undefined && (flags.addPostgres || found.lastDeploy === 'failed');
  const crashVariable = mayCrash ? crashVariableOf(await api.list('listProblems', { query: { stack } })) : undefined;
  const offer = postgresOfferOf({ isFirst, linkedVariables, unsetVariables, crashVariable, notices, images });
  if (offer.isBlocked || linkedVariables.includes(offer.env)) return false;
  if (!(flags.addPostgres || (offer.isOffered && (await askUser(session, flags, stack, offer))))) return false;
  if (flags.dryRun) {
    session.info(`--dry-run creates no database, so this plan lacks ${offer.env}`);
    return false;
  }
  const names = [...apps, ...(found?.apps ?? [])].map(({ name }) => name);
  await addPostgres(session, flags, stack, offer, names);
  return true;
}

async function askUser(session: Session, flags: PostgresFlags, stack: string, { env, isMissing }: PostgresOffer) {
  if (!isMissing && flags.env?.some((text) => text.split('=', 1)[0] === env)) return false;
  const reason = isMissing ? `${env} has no value` : `${stack} has no database`;
  // --yes confirms what the user has asked for, and adds nothing to it.
  const isUnattended = flags.yes || flags.confirm !== undefined || session.options.json || session.options.quiet;
  if (canAsk(session) && !isUnattended && !flags.dryRun)
    return isAgreed(session, `${reason}. Add PostgreSQL, and give the apps its connection string in ${env}?`);
  session.info(`${reason}; to add PostgreSQL and link it as ${env}, run this command with --add-postgres`);
  return false;
}

async function addPostgres(
  session: Session,
  flags: PostgresFlags,
  stack: string,
  { env, isMissing }: PostgresOffer,
  apps: readonly string[],
): Promise<void> {
  const api = await session.api();
  const databases = await api.list('listDatabases', { query: { stack } });
  const { name, isNew } = choosePostgres(databases, apps);
  session.info(`${isNew ? 'creating' : 'using'} the PostgreSQL database ${stack}/${name}`);
  const { operationId } = isNew
    ? await api.send('createDatabase', { params: { stack }, body: { name, engine: 'postgres' } })
    : (databases.find((each) => each.name === name) ?? {});
  // With --json and --detach, stdout has only the deploy.
  if (operationId) await watchOperation(session, operationId, { isSilent: session.options.json || flags.detach });
  // The deploy replaces the apps that refer to the variable. Those that only read it need a restart.
  const { restarts = [] } = await api.call('linkDatabase', {
    params: { stack, database: name },
    body: { stack, env, restart: !isMissing, replace: isMissing },
  });
  session.info(`${stack} gets ${env} from database ${stack}/${name}`);
  // The deploy may be what repairs an app that does not restart.
  for (const failure of await followRestarts(session, {}, stack, restarts)) session.warn(failure);
}
