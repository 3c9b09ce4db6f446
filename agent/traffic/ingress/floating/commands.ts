import { msg } from '../../../../protocol/messages/message.ts';
import { floatingRange } from '../../../../protocol/schemas/traffic/floating.ts';
import { defineCommand } from '../../../foundation/catalog/core/command.ts';
import { appResource, meshResource } from '../../../foundation/catalog/core/permission.ts';
import { serveResource } from '../../../foundation/resources/serve-resource.ts';
import { appRecords, stackRecords } from '../../../workloads/apps/records.ts';
import { ingressSettingsRecord } from '../records.ts';
import { refuseNewRange, refuseNoRange, releaseAddress, takeAddress, takeForApp } from './core/allocation.ts';
import { floatingRangeRecord, floatingRecords } from './records.ts';

/** The steward of the routes also decides all floating addresses, so that two apps cannot take one at the same time. */
const stewardKey = () => ingressSettingsRecord.key();

const onMesh = {
  action: 'ingress.put',
  resource: meshResource,
  stewardKey,
  references: () => [floatingRangeRecord.key(), floatingRecords.key({})],
} as const;

const onApp = {
  resource: appResource,
  stewardKey,
  references: ({ stack, app }: { readonly stack: string; readonly app: string }) => [
    floatingRangeRecord.key(),
    floatingRecords.key({ stack, app }),
    stackRecords.key(stack),
    appRecords.key(stack, app),
  ],
};

export const floatingRangeResource = serveResource(floatingRange, {
  stewardKey: stewardKey(),
  references: [floatingRecords.key({})],
  decide: ({ after }, view) => (after === undefined ? refuseNoRange(view) : refuseNewRange(after, view)),
});

export const floatingCommands = [
  defineCommand('floating-ingress.put', {
    ...onMesh,
    decide: ({ address }, view, context) => takeAddress({ ports: [] }, address, view, context),
    event: () => ({ kind: 'floating.set', message: msg('floating.ingress-set') }),
  }),
  defineCommand('floating-ingress.delete', {
    ...onMesh,
    decide: (_, view) => releaseAddress({}, view),
    event: () => ({ kind: 'floating.released', message: msg('floating.ingress-deleted') }),
  }),
  defineCommand('floating-app.put', {
    ...onApp,
    action: 'route.put',
    decide: takeForApp,
    event: ({ stack, app }) => {
      return { kind: 'floating.set', stack, app, message: msg('floating.app-set', { app: `${stack}/${app}` }) };
    },
  }),
  defineCommand('floating-app.delete', {
    ...onApp,
    action: 'route.delete',
    decide: releaseAddress,
    event: ({ stack, app }) => {
      const message = msg('floating.app-deleted', { app: `${stack}/${app}` });
      return { kind: 'floating.released', stack, app, message };
    },
  }),
];
