import { msg } from '../../protocol/messages/message.ts';
import { defineCommand } from '../catalog/core/command.ts';
import type { Resource } from '../catalog/core/permission.ts';
import { createNetwork, deleteNetwork } from './core/networks.ts';
import { networkRecords } from './records.ts';

/** All networks share one steward, so that two of them cannot take the same LAN subnet at once. */
const onNetwork = {
  resource: ({ network }: { readonly network: string }): Resource => ({ type: 'network', network }),
  stewardKey: () => networkRecords.prefix(),
  references: ({ network }: { readonly network: string }) => [networkRecords.key(network)],
};

export const networkCommands = [
  defineCommand('network.create', {
    ...onNetwork,
    action: 'network.create',
    decide: createNetwork,
    event: ({ network }) => ({ kind: 'network.created', message: msg('network.event-created', { name: network }) }),
  }),
  defineCommand('network.delete', {
    ...onNetwork,
    action: 'network.delete',
    decide: deleteNetwork,
    event: ({ network }) => ({ kind: 'network.deleted', message: msg('network.event-deleted', { name: network }) }),
  }),
];
