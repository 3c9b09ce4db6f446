import type { FieldError } from '../../../../protocol/errors.ts';
import { contains, formatCidr, overlaps, parseCidr } from '../../../../protocol/foundation/ipv4.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import {
  DEFAULT_NETWORK,
  DEFAULT_NETWORK_RANGE,
  type Macvlan,
  type Network,
  type NetworkRecord,
  networkLimits,
} from '../../../../protocol/schemas/traffic/network.ts';
import { allowListDeletion, allowListField } from '../../../foundation/access/core/allow-lists.ts';
import { mapReadable, skippingView } from '../../../foundation/catalog/core/reading.ts';
import {
  type CatalogView,
  type DecideContext,
  refuse,
  timestamp,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { networkSettingsRecord } from '../../../foundation/hosts/records.ts';
import { appRecords, stackRecords } from '../../../workloads/apps/records.ts';
import { networkRecords } from '../records.ts';
import { deployedAttachments, qualifiedName } from './desired-state.ts';

/** These have a meaning of their own after `--network`, in Shoal or in Docker. */
const reservedNames: ReadonlySet<string> = new Set([DEFAULT_NETWORK, 'host', 'none', 'bridge']);
const APPS_NAMED_MAX = 5;

/** Lists the named networks, then the default network of each stack. */
export function listNetworks(view: CatalogView): readonly Network[] {
  const apps = appsByNetwork(skippingView(view));
  return [
    ...mapReadable(view.listReadable(networkRecords.prefix()), ({ value }) => ({
      ...value,
      ...allowListField(view, 'network', value.name),
      apps: apps.get(value.name) ?? [],
    })),
    ...view.listReadable(stackRecords.prefix()).map(({ value: { name: stack, createdAt } }) => ({
      name: DEFAULT_NETWORK,
      stack,
      createdAt,
      apps: apps.get(qualifiedName(stack, DEFAULT_NETWORK)) ?? [],
    })),
  ];
}

/** Returns the deployed apps on each network, as `stack/app`, by the network's qualified name. */
function appsByNetwork(view: CatalogView): ReadonlyMap<string, string[]> {
  const pairs = view.list(appRecords.prefix()).flatMap(({ value: app }) =>
    deployedAttachments(view, app).map(({ name }) => ({
      network: qualifiedName(app.stack, name),
      app: `${app.stack}/${app.name}`,
    })),
  );
  const grouped = Map.groupBy(pairs, ({ network }) => network);
  return new Map([...grouped].map(([network, same]) => [network, same.map(({ app }) => app)]));
}

/** Creates a named network. It cannot be changed afterwards. */
export function createNetwork(
  command: CommandOf<'network.create'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const { kind: _kind, network: name, ...options } = command;
  const key = networkRecords.key(name);
  if (view.get(key) !== undefined) return refuse('already-exists', msg('network.already-exists', { name }));
  const others = view.list(networkRecords.prefix()).map(({ value }) => value);
  if (others.length >= networkLimits.networks)
    return refuse('conflict', msg('network.too-many', { max: networkLimits.networks }));
  const meshRange = view.get(networkSettingsRecord.key())?.range ?? DEFAULT_NETWORK_RANGE;
  const { internal, macvlan } = options;
  const fieldErrors = [
    ...errorIf(reservedNames.has(name), '/name', msg('network.field-reserved', { name })),
    ...errorIf(internal === true && macvlan !== undefined, '/internal', msg('network.field-internal-macvlan')),
    ...(macvlan === undefined ? [] : validateMacvlan(macvlan, meshRange, others)),
  ];
  if (fieldErrors.length > 0)
    return refuse('invalid-request', msg('network.invalid', { errors: labelled(fieldErrors) }), fieldErrors);
  const network: NetworkRecord = { name, ...options, createdAt: timestamp(context) };
  return { ok: true, writes: [{ key, value: network }], body: { ...network, apps: [] }, primaryKey: key };
}

/** Deletes a named network, unless a deployed app is on it. */
export function deleteNetwork(
  { network: name }: CommandOf<'network.delete'>,
  view: CatalogView,
  { actor }: DecideContext,
): Verdict {
  const key = networkRecords.key(name);
  if (name === DEFAULT_NETWORK) return refuse('conflict', msg('network.default-undeletable'));
  if (view.get(key) === undefined) return refuse('not-found', msg('network.not-found', { name }));
  const apps = appsByNetwork(view).get(name) ?? [];
  if (apps.length > 0)
    return refuse('conflict', msg('network.in-use', { name, count: apps.length, apps: apps.slice(0, APPS_NAMED_MAX) }));
  // A team must not lift a limit by creating its network again.
  const limit = actor.role === 'admin' ? allowListDeletion(view, 'network', name) : [];
  return { ok: true, writes: [{ key, value: undefined }, ...limit], body: {}, primaryKey: key };
}

function validateMacvlan(macvlan: Macvlan, meshRange: string, others: readonly NetworkRecord[]): FieldError[] {
  const { parent, subnet, gateway, range } = macvlan;
  const outside = msg('network.field-outside-subnet', { subnet });
  const hostBits = (field: 'subnet' | 'range'): FieldError[] => {
    const { first, prefixLength } = parseCidr(macvlan[field]);
    const expected = formatCidr(first, prefixLength);
    return errorIf(macvlan[field] !== expected, `/macvlan/${field}`, msg('network.field-host-bits', { expected }));
  };
  // Docker refuses overlapping subnets, and version 20.10 also a second network on one parent interface.
  const clashes = others.flatMap(({ name, macvlan: other }) =>
    other === undefined
      ? []
      : [
          ...errorIf(other.parent === parent, '/macvlan/parent', msg('network.field-parent-taken', { name })),
          ...errorIf(overlaps(other.subnet, subnet), '/macvlan/subnet', msg('network.field-subnet-taken', { name })),
        ],
  );
  return [
    ...hostBits('subnet'),
    ...hostBits('range'),
    ...errorIf(
      overlaps(subnet, meshRange),
      '/macvlan/subnet',
      msg('network.field-in-mesh-range', { range: meshRange }),
    ),
    ...errorIf(!contains(subnet, range), '/macvlan/range', outside),
    ...errorIf(gateway !== undefined && !contains(subnet, gateway), '/macvlan/gateway', outside),
    ...clashes,
  ];
}

/** Returns a list with one field error if the condition holds, and otherwise an empty one. */
export const errorIf = (isWrong: boolean, pointer: string, detail: Message): FieldError[] =>
  isWrong ? [{ pointer, detail }] : [];

/** Converts field errors to messages that name their field. */
export const labelled = (fieldErrors: readonly FieldError[]): Message[] =>
  fieldErrors.map(({ pointer, detail }) => msg('common.labelled', { label: pointer, text: detail }));
