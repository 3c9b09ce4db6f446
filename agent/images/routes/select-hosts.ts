import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Host } from '../../../protocol/schemas/host.ts';
import { match } from '../../hosts/core/constraints.ts';
import { compareText } from '../../lib/core/order.ts';
import type { ImagesPlatform } from '../api.ts';

/** The hosts that a request targets. If neither field is set, it targets all hosts. */
export interface HostSelection {
  /** Host names or ids. */
  readonly hosts?: readonly string[];
  readonly cluster?: string;
}

/**
 * Returns the sorted, unique ids of the hosts that a request targets. Hosts that are named explicitly must be up. For a cluster or
 * the whole mesh, hosts that are down are skipped.
 *
 * @throws ShoalError invalid-request, not-found or conflict, with a field error
 */
export function selectHosts(platform: ImagesPlatform, { hosts, cluster }: HostSelection): HostId[] {
  if (hosts !== undefined && cluster !== undefined) {
    throw new ShoalError('invalid-request', msg('images.hosts-and-cluster'), {
      fieldErrors: [{ pointer: '/cluster', detail: msg('images.field-conflicts-with-hosts') }],
    });
  }
  const found = hosts === undefined ? upHosts(platform, cluster) : namedHosts(platform, hosts);
  return [...new Set(found.map(({ id }) => id))].sort(compareText);
}

function namedHosts(platform: ImagesPlatform, names: readonly string[]): Host[] {
  const found = names.map((name, index) => {
    const host = platform.host(name);
    if (host !== undefined) return host;
    const fieldErrors = [{ pointer: `/hosts/${index}`, detail: msg('images.field-host-not-found') }];
    throw new ShoalError('not-found', msg('images.host-not-found', { name }), { fieldErrors });
  });
  const down = found.filter((host) => !isUp(host));
  if (down.length === 0) return found;
  const hosts = [...new Map(down.map((host) => [host.id, host])).values()].map(({ name, status }) =>
    status === 'left' ? msg('images.host-left', { name }) : msg('images.host-dead', { name }),
  );
  throw new ShoalError('conflict', msg('images.hosts-down', { hosts }), {
    fieldErrors: [{ pointer: '/hosts', detail: msg('images.field-hosts-down', { hosts }) }],
  });
}

function upHosts(platform: ImagesPlatform, cluster: string | undefined): Host[] {
  const selector = cluster === undefined || cluster === 'default' ? [] : selectorOf(platform, cluster);
  const found = platform.hosts().filter((host) => isUp(host) && match(host.labels, selector).ok);
  if (found.length > 0) return found;
  const message = cluster === undefined ? msg('images.no-hosts-up') : msg('images.no-cluster-hosts-up', { cluster });
  const pointer = cluster === undefined ? '/hosts' : '/cluster';
  throw new ShoalError('conflict', message, {
    fieldErrors: [{ pointer, detail: msg('images.field-no-hosts-up') }],
  });
}

function selectorOf(platform: ImagesPlatform, name: string) {
  const cluster = platform.clusters().find(({ item }) => item.name === name);
  if (cluster !== undefined) return cluster.item.selector;
  throw new ShoalError('not-found', msg('images.cluster-not-found', { name }), {
    fieldErrors: [{ pointer: '/cluster', detail: msg('images.field-cluster-not-found') }],
  });
}

/** A suspect host counts as up, because it is probably just slow. */
const isUp = ({ status }: Host): boolean => status === 'alive' || status === 'suspect';
