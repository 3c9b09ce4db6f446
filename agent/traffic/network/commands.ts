import { msg } from '../../../protocol/messages/message.ts';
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
    decide: deleteNetwork,
    event: ({ network }) => ({ kind: 'network.deleted', message: msg('network.event-deleted', { name: network }) }),
  }),
  defineCommand('egress.set', {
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
