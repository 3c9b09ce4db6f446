import { msg } from '../../messages/message.ts';
import type { StackDocument } from '../../schemas/stacks/stack-document.ts';
import { DEFAULT_NETWORK, type Macvlan } from '../../schemas/traffic/network.ts';
import type { VersionSpec } from '../../schemas/workloads/version.ts';
import { compact, uniqueBy } from './compact.ts';
import { type App, type Context, customNameOf } from './context.ts';
import type { Field } from './field.ts';
import { appNameOf, networkNameOf, projectNameOf } from './names.ts';

type Network = NonNullable<StackDocument['networks']>[number];

/** Returns the network fields of an app's spec, and the named networks that it joins. */
export function mapNetworks(
  context: Context,
  { main }: App,
): { spec: Pick<VersionSpec, 'networkMode' | 'networks'>; networks: Network[] } {
  const listed = main.get('networks').entries();
  const attachments = listed.length > 0 ? listed : [main.get('networks', DEFAULT_NETWORK)];
  const definitionOf = ({ key }: Field) => context.root.get('networks', key);
  // Swarm has no `network_mode`, so its stacks join the external network `host`.
  const isOnHost = attachments.some((each) => customNameOf(context, definitionOf(each)) === 'host');
  const mode = isOnHost ? 'host' : main.get('network_mode').choice('host', 'none', 'bridge', 'default');
  if (mode === 'host' || mode === 'none') {
    if (listed.length > (isOnHost ? 1 : 0)) main.get('networks').refuse(msg('mapping.why-network-mode', { mode }));
    return { spec: { networkMode: mode }, networks: [] };
  }
  if (mode !== undefined) main.get('network_mode').warn(msg('mapping.bridge'));
  const common = aliasesOf(context, main);
  const joined = attachments.map((attachment) => {
    const network = mapNetwork(context, definitionOf(attachment));
    const aliases = [...new Set([...common, ...attachment.get('aliases').texts()])]
      .filter((alias) => alias !== '' && alias !== appNameOf(main.key))
      .sort();
    // The stack's own network has a route out, which would defeat `internal`.
    const names =
      attachment.key === DEFAULT_NETWORK && !network.internal ? [DEFAULT_NETWORK, network.name] : [network.name];
    return { network, attached: names.map((name) => ({ name, aliases })) };
  });
  return {
    spec: {
      networks: uniqueBy(
        joined.flatMap(({ attached }) => attached),
        ({ name }) => name,
      ),
    },
    networks: joined.map(({ network }) => network),
  };
}

/** Returns the DNS names that a service has on all its networks. */
export function aliasesOf({ stack, stackId = stack, services }: Context, service: Field): string[] {
  const links = services.flatMap((other) => other.get('links').texts()).map((link) => link.split(':'));
  return [
    service.key,
    `${projectNameOf(stackId)}_${service.key}`,
    service.get('container_name').text() ?? '',
    service.get('hostname').text() ?? '',
    ...links.flatMap(([name, alias]) => (name === service.key ? (alias ?? []) : [])),
  ].filter((alias) => /^\w(.*\w)?$/.test(alias) && !alias.includes('{{'));
}

function mapNetwork(context: Context, network: Field): Network {
  const name = networkNameOf(customNameOf(context, network) ?? `${context.stackId ?? context.stack}_${network.key}`);
  if (network.get('external').flag()) return { name, external: true, at: network.at };
  const isMacvlan = network.get('driver').choice('bridge', 'overlay', 'macvlan') === 'macvlan';
  network.get('ipam', 'driver').choice('default');
  if (network.get('enable_ipv4').flag() === false) network.get('enable_ipv4').refuse(msg('mapping.why-ipv6'));
  for (const option of network.get('driver_opts').entries()) {
    const isIsolation = /enable_(icc|ip_masquerade)$/.test(option.key)
      ? !option.flag()
      : option.key.endsWith('host_binding_ipv4');
    if (isIsolation) option.refuse(msg('mapping.why-own-network'));
    else if (option.key !== (isMacvlan ? 'parent' : 'encrypted')) option.ignore(msg('mapping.why-own-network'));
  }
  for (const config of network
    .get('ipam', 'config')
    .items()
    .slice(isMacvlan ? 1 : 0))
    config.ignore(msg('mapping.why-addresses'));
  return {
    name,
    ...compact({
      internal: network.get('internal').flag() || undefined,
      macvlan: isMacvlan ? macvlanOf(network) : undefined,
    }),
    at: network.at,
  };
}

function macvlanOf(network: Field): Macvlan | undefined {
  const parent = network.get('driver_opts', 'parent').text();
  const [config] = network.get('ipam', 'config').items();
  const [subnet, range, gateway] = ['subnet', 'ip_range', 'gateway'].map((key) => config?.get(key).text());
  return parent && subnet && range
    ? { parent, subnet, range, ...compact({ gateway }) }
    : network.error(msg('mapping.macvlan'));
}
