import { msg } from '../../../protocol/messages/message.ts';
import { EgressSettings, NetworkExceptions } from '../../../protocol/schemas/traffic/egress.ts';
import { allowListRecords, teamRecords } from '../../foundation/access/records.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import { appResource, type Resource } from '../../foundation/catalog/core/permission.ts';
import { appRecords } from '../../workloads/apps/records.ts';
import { setAllowList, setExceptions } from './core/egress-policy.ts';
import { createNetwork, deleteNetwork } from './core/networks.ts';
import { exceptionRecords, networkRecords } from './records.ts';

/** All networks share one steward, so that two of them cannot take the same LAN subnet at once. */
const onNetwork = {
  resource: ({ network }: { readonly network: string }): Resource => ({ type: 'network', network }),
  stewardKey: () => networkRecords.prefix(),
  references: ({ network }: { readonly network: string }) => [networkRecords.key(network)],
};

const subjectRecords = { team: teamRecords, network: networkRecords };

export const networkCommands = [
  defineCommand('network.create', {
    ...onNetwork,
    decide: createNetwork,
    event: ({ network }) => ({ kind: 'network.created', message: msg('network.event-created', { name: network }) }),
  }),
  defineCommand('network.delete', {
    ...onNetwork,
    route: {
      id: 'deleteNetwork',
      at: 'DELETE /v1/networks/:network',
      on: 'network',
      tag: 'networks',
      description: 'Deletes a network. Fails if a deployed app is on it.',
    },
    decide: deleteNetwork,
    event: ({ network }) => ({ kind: 'network.deleted', message: msg('network.event-deleted', { name: network }) }),
  }),
  defineCommand('egress.set', {
    route: {
      id: 'setEgress',
      at: 'PUT /v1/egress/:type/:name',
      on: 'mesh',
      tag: 'networks',
      summary: 'Limit the egress of a team or a network',
      description:
        "Replaces the destinations that a team's containers and builds, or the containers on a named network, can reach. It also applies to open connections.",
      body: EgressSettings,
      example: { allowList: ['10.0.0.0/8'] },
      returns: EgressSettings,
    },
    resource: ({ type, name }) => ({ type, [type]: name }),
    // The steward that would delete the team or the network.
    stewardKey: ({ type }) => subjectRecords[type].prefix(),
    references: ({ type, name }) => [subjectRecords[type].key(name), allowListRecords.key(type, name)],
    decide: setAllowList,
    event: ({ type, name, allowList }) => ({
      kind: `${type}.egress-set`,
      message:
        allowList === null
          ? msg('egress.event-unlimited', { subject: `${type}/${name}` })
          : msg('egress.event-limited', { subject: `${type}/${name}`, count: allowList.length }),
    }),
  }),
  defineCommand('network-exceptions.set', {
    route: {
      id: 'setNetworkExceptions',
      at: 'PUT /v1/stacks/:stack/apps/:app/network-exceptions',
      on: 'app',
      tag: 'networks',
      summary: 'Exempt an app from network rules',
      description:
        "Changes an app's exceptions without restarting it. They last until the app is deleted, and are shown with its address.",
      body: NetworkExceptions,
      example: { canReachMetadata: true },
      returns: NetworkExceptions,
    },
    resource: appResource,
    stewardKey: ({ stack, app }) => appRecords.key(stack, app),
    references: ({ stack, app }) => [appRecords.key(stack, app), exceptionRecords.key(stack, app)],
    decide: setExceptions,
    event: ({ kind: _kind, stack, app, ...change }) => {
      const changes = Object.entries(change).map((entry) => entry.join('='));
      return {
        kind: 'network.exceptions-set',
        stack,
        app,
        message: msg('egress.event-exceptions-set', { stack, app, changes }),
      };
    },
  }),
];
