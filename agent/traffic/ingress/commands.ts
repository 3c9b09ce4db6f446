import { msg } from '../../../protocol/messages/message.ts';
import { formatRoute } from '../../../protocol/route-syntax.ts';
import { ownerRecords } from '../../foundation/access/records.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import { appResource, meshResource } from '../../foundation/catalog/core/permission.ts';
import { appRecords, stackRecords } from '../../workloads/apps/records.ts';
import { deleteRoute, putRoute, setIngress } from './core/route-decisions.ts';
import { ingressSettingsRecord, routeRecords } from './records.ts';

/** One steward decides all routes, so that two apps cannot bind one address at the same time. */
const stewardKey = () => ingressSettingsRecord.key();

export const ingressCommands = [
  defineCommand('route.put', {
    resource: appResource,
    stewardKey,
    references: ({ stack, app, options }) => [
      stewardKey(),
      stackRecords.key(stack),
      appRecords.key(stack, app),
      ...(options?.fallback && 'app' in options.fallback ? [appRecords.key(stack, options.fallback.app)] : []),
      ...(options?.policies ?? []).flatMap(({ forwardAuth: auth }) =>
        auth ? [appRecords.key(auth.stack ?? stack, auth.app), ownerRecords.key('stack', auth.stack ?? stack)] : [],
      ),
    ],
    decide: putRoute,
    event: (command) => {
      const { stack, app } = command;
      const message = msg('ingress.route-set', { route: formatRoute(command), app: `${stack}/${app}` });
      return { kind: 'route.set', stack, app, message };
    },
  }),
  defineCommand('route.delete', {
    resource: appResource,
    stewardKey,
    references: ({ stack, app, route }) => [routeRecords.key(stack, app, route)],
    decide: deleteRoute,
    event: ({ stack, app, route }) => {
      const message = msg('ingress.route-deleted', { route, app: `${stack}/${app}` });
      return { kind: 'route.deleted', stack, app, message };
    },
  }),
  defineCommand('ingress.set', {
    resource: meshResource,
    stewardKey,
    references: () => [stewardKey()],
    decide: setIngress,
    event: () => ({ kind: 'ingress.set', message: msg('ingress.settings-changed') }),
  }),
];
