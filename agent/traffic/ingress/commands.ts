import { msg } from '../../../protocol/messages/message.ts';
import { formatRoute } from '../../../protocol/route-syntax.ts';
import { ownerRecords } from '../../foundation/access/records.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import { appResource, meshResource } from '../../foundation/catalog/core/permission.ts';
import { appRecords, groupRecords } from '../../workloads/apps/records.ts';
import { deleteRoute, putRoute, setIngress } from './core/route-decisions.ts';
import { ingressSettingsRecord, routeRecords } from './records.ts';

/** One steward decides all routes, so that two apps cannot bind one address at the same time. */
const stewardKey = () => ingressSettingsRecord.key();

export const ingressCommands = [
  defineCommand('route.put', {
    action: 'route.put',
    resource: appResource,
    stewardKey,
    references: ({ group, app, options }) => [
      stewardKey(),
      groupRecords.key(group),
      appRecords.key(group, app),
      ...(options?.fallback && 'app' in options.fallback ? [appRecords.key(group, options.fallback.app)] : []),
      ...(options?.policies ?? []).flatMap(({ forwardAuth: auth }) =>
        auth ? [appRecords.key(auth.group ?? group, auth.app), ownerRecords.key('group', auth.group ?? group)] : [],
      ),
    ],
    decide: putRoute,
    event: (command) => {
      const { group, app } = command;
      const message = msg('ingress.route-set', { route: formatRoute(command), app: `${group}/${app}` });
      return { kind: 'route.set', group, app, message };
    },
  }),
  defineCommand('route.delete', {
    action: 'route.delete',
    resource: appResource,
    stewardKey,
    references: ({ group, app, route }) => [routeRecords.key(group, app, route)],
    decide: deleteRoute,
    event: ({ group, app, route }) => {
      const message = msg('ingress.route-deleted', { route, app: `${group}/${app}` });
      return { kind: 'route.deleted', group, app, message };
    },
  }),
  defineCommand('ingress.set', {
    action: 'ingress.set',
    resource: meshResource,
    stewardKey,
    references: () => [stewardKey()],
    decide: setIngress,
    event: () => ({ kind: 'ingress.set', message: msg('ingress.settings-changed') }),
  }),
];
