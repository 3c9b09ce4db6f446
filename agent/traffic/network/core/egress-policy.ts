import type { FieldError } from '../../../../protocol/errors.ts';
import { isMetadata, parseDestination } from '../../../../protocol/foundation/egress.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { NetworkExceptions } from '../../../../protocol/schemas/traffic/egress.ts';
import { DEFAULT_NETWORK } from '../../../../protocol/schemas/traffic/network.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import { allowListOf } from '../../../foundation/access/core/allow-lists.ts';
import { allowListRecords, teamRecords } from '../../../foundation/access/records.ts';
import { type CatalogView, type Refused, refuse, type Verdict } from '../../../foundation/catalog/core/verdict.ts';
import { hasForkLimit } from '../../../workloads/apps/core/stacks.ts';
import { appRecords } from '../../../workloads/apps/records.ts';
import { exceptionRecords, networkRecords } from '../records.ts';
import type { NetworkContainer } from './network-state.ts';

interface AppIdentity {
  readonly stack: string;
  readonly app: string;
  readonly appUid: string;
}

/** A later app with the same name inherits nothing. */
function storedExceptions(view: CatalogView, { stack, app, appUid }: AppIdentity): NetworkExceptions {
  const stored = view.get(exceptionRecords.key(stack, app));
  return stored?.appUid === appUid ? stored : {};
}

/** Returns the exceptions that are in effect for an app. */
export function exceptionsOf(
  view: CatalogView,
  app: AppIdentity,
  stored = storedExceptions(view, app),
): Required<NetworkExceptions> {
  const { canReachMetadata = false, canUseAnyAddress = false } = stored;
  return { canReachMetadata, canUseAnyAddress };
}

/** Returns what the host of a container on these networks enforces. All lists apply, so joining another network lifts none. */
export function policyOf(
  view: CatalogView,
  app: AppIdentity,
  networks: readonly string[],
): Pick<NetworkContainer, 'egress' | 'canUseAnyAddress'> {
  // An empty list also ends the connections that a fork had opened before its limit was applied again.
  if (hasForkLimit(view, app.stack, 'network')) return { egress: { canReachMetadata: false, allowLists: [[]] } };
  const { canReachMetadata, canUseAnyAddress } = exceptionsOf(view, app);
  const allowLists = [
    allowListOf(view, 'team', ownerOf(view, 'stack', app.stack)),
    ...networks.map((name) => allowListOf(view, 'network', name)),
  ].filter((list) => list !== undefined);
  return { egress: { canReachMetadata, allowLists }, ...(canUseAnyAddress && { canUseAnyAddress }) };
}

/** Changes the exceptions of an app, and responds with those in effect. */
export function setExceptions(
  { kind: _kind, stack, app, ...change }: CommandOf<'network-exceptions.set'>,
  view: CatalogView,
): Verdict {
  const appUid = view.get(appRecords.key(stack, app))?.uid;
  if (appUid === undefined) return refuse('not-found', msg('apps.app-not-found', { stack, app }));
  const identity = { stack, app, appUid };
  const key = exceptionRecords.key(stack, app);
  const value = { ...storedExceptions(view, identity), ...identity, ...change };
  return { ok: true, writes: [{ key, value }], body: exceptionsOf(view, identity, value), primaryKey: key };
}

/** Replaces or removes the allow-list of a team or a named network. */
export function setAllowList(command: CommandOf<'egress.set'>, view: CatalogView): Verdict {
  const refused = refuseSubject(command, view);
  if (refused !== undefined) return refused;
  const errors = command.allowList?.flatMap(validateDestination) ?? [];
  if (errors[0] !== undefined) return refuse('invalid-request', errors[0].detail, errors);
  const { type, name } = command;
  const allowList = command.allowList && [...new Set(command.allowList)];
  const key = allowListRecords.key(type, name);
  const value = allowList === null ? undefined : { type, name, allowList };
  return { ok: true, writes: [{ key, value }], body: { allowList }, primaryKey: key };
}

function refuseSubject({ type, name, allowList }: CommandOf<'egress.set'>, view: CatalogView): Refused | undefined {
  // A list outlives a network that its team has deleted.
  if (allowList === null && allowListOf(view, type, name) !== undefined) return undefined;
  if (type === 'team')
    return view.get(teamRecords.key(name))
      ? undefined
      : refuse('not-found', msg('access.not-found', { kind: type, name }));
  if (name === DEFAULT_NETWORK) return refuse('invalid-request', msg('egress.default-network'));
  const network = view.get(networkRecords.key(name));
  if (network === undefined) return refuse('not-found', msg('network.not-found', { name }));
  return network.macvlan && refuse('conflict', msg('egress.macvlan-network', { name }));
}

function validateDestination(text: string, index: number): FieldError[] {
  const pointer = `/allowList/${index}`;
  const range = parseDestination(text)?.range;
  if (range === undefined) return [{ pointer, detail: msg('egress.invalid-destination', { text }) }];
  return isMetadata(range) ? [{ pointer, detail: msg('egress.metadata-destination', { text }) }] : [];
}
