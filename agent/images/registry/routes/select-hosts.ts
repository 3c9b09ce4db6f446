import type { FastifyRequest } from 'fastify';
import { ShoalError } from '../../../../protocol/errors.ts';
import { hasLeft, isUp } from '../../../../protocol/foundation/host-status.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Host } from '../../../../protocol/schemas/foundation/host.ts';
import { match } from '../../../foundation/hosts/core/constraints.ts';
import { abilitiesOf } from '../../../foundation/hosts/core/host-abilities.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import type { ImagesPlatform } from '../api.ts';

type Sender = Pick<FastifyRequest, 'may'>;

/** The hosts that a request targets. If neither field is set, it targets all hosts. */
export interface HostSelection {
  /** Host names or ids. */
  readonly hosts?: readonly string[];
  readonly cluster?: string;
}

/**
 * Returns the sorted, unique ids of the hosts that a request targets. Hosts that are named explicitly must be up. For a cluster or
 * the whole mesh, workers and hosts that are down are skipped.
 *
 * @throws ShoalError invalid-request, not-found or conflict, with a field error
 */
export function selectHosts(platform: ImagesPlatform, request: Sender & { readonly body: HostSelection }): HostId[] {
  const { hosts, cluster } = request.body;
  if (hosts !== undefined && cluster !== undefined) {
    throw new ShoalError('invalid-request', msg('images.hosts-and-cluster'), {
      fieldErrors: [{ pointer: '/cluster', detail: msg('images.field-conflicts-with-hosts') }],
    });
  }
  const found = hosts === undefined ? upHosts(platform, request, cluster) : namedHosts(platform, request, hosts);
  return [...new Set(found.map(({ id }) => id))].sort(compareText);
}

function namedHosts(platform: ImagesPlatform, sender: Sender, names: readonly string[]): Host[] {
  const found = names.map((name, index) => {
    const host = platform.host(name);
    if (host !== undefined && isVisible(sender, host)) return host;
    const fieldErrors = [{ pointer: `/hosts/${index}`, detail: msg('images.field-host-not-found') }];
    throw new ShoalError('not-found', msg('images.host-not-found', { name }), { fieldErrors });
  });
  const name = found.find(({ worker }) => worker)?.name;
  if (name !== undefined) {
    const detail = msg('images.host-is-worker', { name });
    throw new ShoalError('invalid-request', detail, { fieldErrors: [{ pointer: '/hosts', detail }] });
  }
  const down = found.filter((host) => !isUp(host.status));
  if (down.length === 0) return found;
  const hosts = [...new Map(down.map((host) => [host.id, host])).values()].map(({ name, status }) =>
    hasLeft(status) ? msg('images.host-left', { name }) : msg('images.host-dead', { name }),
  );
  throw new ShoalError('conflict', msg('images.hosts-down', { hosts }), {
    fieldErrors: [{ pointer: '/hosts', detail: msg('images.field-hosts-down', { hosts }) }],
  });
}

function upHosts(platform: ImagesPlatform, sender: Sender, cluster: string | undefined): Host[] {
  const selector = cluster === undefined || cluster === 'default' ? [] : selectorOf(platform, sender, cluster);
  const found = platform
    .hosts()
    .filter((host) => abilitiesOf(host).canShareBlobs)
    .filter((host) => isUp(host.status) && isVisible(sender, host) && match(host.labels, selector).ok);
  if (found.length > 0) return found;
  const message = cluster === undefined ? msg('images.no-hosts-up') : msg('images.no-cluster-hosts-up', { cluster });
  const pointer = cluster === undefined ? '/hosts' : '/cluster';
  throw new ShoalError('conflict', message, {
    fieldErrors: [{ pointer, detail: msg('images.field-no-hosts-up') }],
  });
}

function selectorOf(platform: ImagesPlatform, sender: Sender, name: string) {
  const cluster = platform.clusters().find(({ item }) => item.name === name);
  if (cluster !== undefined && sender.may('read', { type: 'cluster', cluster: name })) return cluster.item.selector;
  throw new ShoalError('not-found', msg('images.cluster-not-found', { name }), {
    fieldErrors: [{ pointer: '/cluster', detail: msg('images.field-cluster-not-found') }],
  });
}

const isVisible = (sender: Sender, { id }: Host): boolean => sender.may('read', { type: 'host', host: id });

/** A suspect host counts as up, because it is probably just slow. */
