import { fillPlaceholders, placeholdersIn } from '../../../protocol/data/link-variables.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { readDatabase } from '../../storage/volumes/core/database-owners.ts';
import { brokenRuleOf, covers, linksOf, storedLinksOf } from '../../traffic/network/core/database-links.ts';
import type { VariablesOwner } from '../../workloads/runtime/container-secrets.ts';
import { namesOf } from './core/links.ts';
import type { LinksDeps } from './deps.ts';

/** Reads the connection strings of an app, by variable. @throws ShoalError create-failed */
async function connectionStringsOf(deps: LinksDeps, { stack, app }: VariablesOwner, signal: AbortSignal) {
  const { records } = deps;
  const values = new Map<string, string>();
  for (const link of storedLinksOf(records, stack)) {
    if (!covers(link, app) || readDatabase(records, stack, app)) continue;
    const database = readDatabase(records, link.database.stack, link.database.name);
    // Without the variable, many apps would start on an empty local database.
    if (database === undefined || brokenRuleOf(records, link))
      throw new ShoalError('create-failed', msg('links.unavailable', namesOf(link)));
    const { url, readUrl = url } = await deps.databases.connection(database.stack, database.name, signal);
    values.set(link.env, link.forReads ? readUrl : url);
  }
  return values;
}

/** Checks whether a secret is the password of a database that is linked to a replica on a worker. */
export const isPasswordUsedOn = (
  { records, view }: LinksDeps,
  hostId: HostId,
  stack: string,
  secret: string,
): boolean =>
  view
    .assignmentsOn(hostId)
    .flatMap((replica) => linksOf(records, replica.stack).filter((link) => covers(link, replica.app)))
    .some(
      ({ database }) =>
        database.stack === stack && readDatabase(records, stack, database.name)?.passwordSecret === secret,
    );

/** Adds the connection strings of linked databases to the variables that containers get from secrets. */
export async function withLinkedVariables(
  deps: LinksDeps,
  owner: VariablesOwner,
  readSecrets: () => Promise<Readonly<Record<string, string>>>,
  signal: AbortSignal,
): Promise<Record<string, string>> {
  const { env = {} } = owner.spec;
  const values = await connectionStringsOf(deps, owner, signal);
  const filled = Object.entries(env)
    .filter(([, text]) => placeholdersIn(text).length > 0)
    .map(([name, text]) => [name, fillPlaceholders(text, values)] as const);
  // A file can add options to the variable itself, as in `URL: ${URL}?pool=5`.
  const isExtended = (name: string) => placeholdersIn(env[name] ?? '').includes(name);
  const linked = [...values].filter(([name]) => !Object.hasOwn(env, name) || !isExtended(name));
  return { ...Object.fromEntries(filled), ...(await readSecrets()), ...Object.fromEntries(linked) };
}
