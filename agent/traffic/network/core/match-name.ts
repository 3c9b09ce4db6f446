import { compareText } from '../../../foundation/lib/core/order.ts';
import type { NameEntry, NameIndex } from './name-index.ts';
import type { NetworkApp, NetworkContainer } from './network-state.ts';
import { namedEndpoints } from './ruleset.ts';

/*
 * Decides what a name means to one client. An app name may contain dots, and apps choose their aliases, so a name can have several meanings.
 *
 * - A container sees only the names on its own networks. The host is on every network, so it sees only internal names, which are unique.
 * - A meaning in the client's own stack wins. Then the form decides, and then a whole name wins against one with a prefix.
 *   For example, `tasks.web` means the app `tasks.web` if there is one, and otherwise the replicas of `web`.
 * - Several apps may share an alias or a host name, and are then all meant.
 */

/** The container that asks. It is undefined for the host and its host-mode containers, which share one address. */
export type Client = NetworkContainer | undefined;

/** An entry that matches a query, after the prefix `tasks.`, `N.` or `ROLE.` was removed, if it has one. */
export type Match = NameEntry & { readonly prefix?: string };

/** The lowest rank wins. */
const FORM_RANKS = { internal: 0, short: 1, qualified: 2, alias: 3, hostname: 4 } as const;
const OTHER_STACK_RANK = 10;

/** Returns the meanings of a name in lower case that the client can see, and that rank best. */
export function matchName(index: NameIndex, name: string, client: Client): readonly Match[] {
  const matches: readonly Match[] = [...index.entriesNamed(name), ...matchesWithPrefix(index, name)];
  const visible = matches.filter((match) => canSee(client, match));
  const bestRank = Math.min(...visible.map((match) => rankOf(match, client)));
  const best = visible.filter((match) => rankOf(match, client) === bestRank);
  return best.filter((match) => !losesToNamesake(match, best));
}

export const canReach = (client: Client, networks: readonly string[]): boolean =>
  client === undefined || networks.some((network) => client.networks.includes(network));

export const isReplicaNumber = (prefix = ''): boolean => /^(0|[1-9]\d{0,5})$/.test(prefix);

/** Reads the first label of a name as a prefix, and the rest as a name of an app. */
function matchesWithPrefix(index: NameIndex, name: string): Match[] {
  const [, prefix, rest = ''] = /^([^.]+)\.(.+)$/.exec(name) ?? [];
  if (prefix === undefined) return [];
  return index
    .entriesNamed(rest)
    .filter(({ form, app }) => form !== 'hostname' && hasPrefix(app, prefix))
    .map((entry) => ({ ...entry, prefix }));
}

const hasPrefix = ({ roles = [] }: NetworkApp, prefix: string): boolean =>
  prefix === 'tasks' || isReplicaNumber(prefix) || roles.some((role) => role.name === prefix);

function canSee(client: Client, match: Match): boolean {
  if (client === undefined) return match.form === 'internal';
  return canReach(client, match.networks) || isOfStoppedNeighbour(match, client);
}

/**
 * An undeployed app, such as a database during its upgrade, is on no network. Its stack still gets its address, which refuses
 * connections at once. A forwarded query could take many seconds to fail.
 */
const isOfStoppedNeighbour = ({ app, form, prefix }: Match, client: NetworkContainer): boolean =>
  form === 'internal' && prefix === undefined && app.stack === client.stack && namedEndpoints(app).length === 0;

function rankOf({ app, form, prefix }: Match, client: Client): number {
  const stackRank = app.stack === client?.stack ? 0 : OTHER_STACK_RANK;
  const prefixRank = prefix === undefined ? 0 : 1;
  return stackRank + 2 * FORM_RANKS[form] + prefixRank;
}

/** Two stewards can create the apps `Web` and `web` at the same time. Their traffic must never be mixed, so the first in order gets the name. */
function losesToNamesake({ form, app }: Match, others: readonly Match[]): boolean {
  if (form === 'alias' || form === 'hostname') return false;
  return others.some((other) => other.app.stack === app.stack && compareText(other.app.app, app.app) < 0);
}
