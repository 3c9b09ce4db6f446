import { limits } from '../../../protocol/limits.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import { isAppOperation, Operation } from '../../../protocol/schemas/foundation/operation.ts';
import { App, AppChange, ScaleRequest } from '../../../protocol/schemas/workloads/app.ts';
import { versionName } from '../../../protocol/stacks/deploy-history.ts';
import { fromAllContainers } from '../../../protocol/workloads/extra-containers.ts';
import { type CommandEvent, defineCommand } from '../../foundation/catalog/core/command.ts';
import { appResource, meshResource, type Resource } from '../../foundation/catalog/core/permission.ts';
import type { Accepted } from '../../foundation/catalog/core/verdict.ts';
import { onCluster, onHost } from '../../foundation/hosts/commands.ts';
import { clusterRecords, rebalanceRecord } from '../../foundation/hosts/records.ts';
import { deleteApp, putApp } from './core/apps.ts';
import { withChangeTimes } from './core/change-times.ts';
import { deleteUnusedCluster } from './core/clusters.ts';
import { deleteVersion } from './core/delete-versions.ts';
import { deploy, scale, undeploy } from './core/deployments.ts';
import { drainHost } from './core/drains.ts';
import { chunkKeysOf } from './core/file-chunks.ts';
import { startRebalance } from './core/rebalances.ts';
import { restart } from './core/restart.ts';
import { actOnRollout, rollback, setTraffic } from './core/rollouts.ts';
import { putStack } from './core/stacks.ts';
import { createVersion } from './core/versions.ts';
import { appRecords, stackDefaultsRecord, stackRecords, versionRecords } from './records.ts';

interface OnStack {
  readonly stack: string;
}

interface OnApp extends OnStack {
  readonly app: string;
}

const onStack = {
  resource: ({ stack }: OnStack): Resource => ({ type: 'stack', stack }),
  stewardKey: ({ stack }: OnStack) => stackRecords.key(stack),
  references: ({ stack }: OnStack) => [stackRecords.key(stack)],
};

/** All records of an app share one steward, so that its versions, deployments and operations change in one order. */
const onApp = {
  resource: appResource,
  stewardKey: ({ stack, app }: OnApp) => appRecords.key(stack, app),
  references: ({ stack, app }: OnApp) => [stackRecords.key(stack), appRecords.key(stack, app)],
  responseKeys: ({ operation }: Accepted) =>
    operation !== undefined && isAppOperation(operation) && operation.version !== undefined
      ? [versionRecords.key(operation.stack, operation.app, operation.version)]
      : [],
};

export const onDeployment = {
  ...onApp,
  references: (command: OnApp & { readonly cluster: string }) => [
    ...onApp.references(command),
    clusterRecords.key(command.cluster),
  ],
};

const stackRecordCommands = [
  defineCommand('stack.put', {
    ...onStack,
    decide: putStack,
    event: ({ stack }) => ({ kind: 'stack.set', message: msg('apps.event-stack-set', { stack }), stack }),
  }),
  // Declared here and not in `hosts`, because a cluster with deployments cannot be deleted.
  defineCommand('cluster.delete', {
    ...onCluster,
    route: {
      id: 'deleteCluster',
      at: 'DELETE /v1/clusters/:cluster',
      on: 'cluster',
      tag: 'clusters',
      description: 'Deletes a cluster. Fails while an app is deployed in it.',
    },
    decide: deleteUnusedCluster,
    event: ({ cluster }) => ({ kind: 'cluster.deleted', message: msg('apps.event-cluster-deleted', { cluster }) }),
  }),
];

const deploymentCommands = [
  defineCommand('app.put', {
    ...onApp,
    route: {
      id: 'putApp',
      at: 'PUT /v1/stacks/:stack/apps/:app',
      on: 'app',
      tag: 'apps',
      body: AppChange,
      example: { description: 'The storefront', rollout: { batch: 2 } },
      returns: { 200: App, 201: App },
    },
    decide: withChangeTimes(putApp),
    event: (command) => {
      const params = { app: nameOf(command) };
      if (command.suspended === true) return appEvent(command, 'cron.suspended', msg('cron.event-suspended', params));
      if (command.suspended === false) return appEvent(command, 'cron.resumed', msg('cron.event-resumed', params));
      return appEvent(command, 'app.set', msg('apps.event-app-set', params));
    },
  }),
  defineCommand('app.delete', {
    ...onApp,
    route: {
      id: 'deleteApp',
      at: 'DELETE /v1/stacks/:stack/apps/:app',
      on: 'app',
      tag: 'apps',
      description:
        "Removes the app's containers, then deletes the app and its versions. Named volumes stay on their hosts.",
      returns: { 202: Operation },
    },
    decide: deleteApp,
    event: (command) => appEvent(command, 'app.deleting', msg('apps.event-app-deleting', { app: nameOf(command) })),
  }),
  defineCommand('version.create', {
    ...onApp,
    references: (command) => [...onApp.references(command), stackDefaultsRecord.key(), ...fileKeys(command)],
    decide: createVersion,
    event: (command) =>
      appEvent(
        command,
        'version.created',
        msg('apps.event-version-created', { app: nameOf(command), image: command.spec.image }),
      ),
  }),
  defineCommand('version.delete', {
    ...onApp,
    references: (command) => [
      ...onApp.references(command),
      versionRecords.key(command.stack, command.app, command.version),
    ],
    decide: deleteVersion,
    event: (command) =>
      appEvent(
        command,
        'version.deleted',
        msg('integrity.event-version-deleted', { app: nameOf(command), version: command.version }),
      ),
  }),
  defineCommand('app.deploy', {
    ...onDeployment,
    references: (command) => [
      ...onDeployment.references(command),
      ...(command.version === undefined ? [] : [versionRecords.key(command.stack, command.app, command.version)]),
      stackDefaultsRecord.key(),
      ...fileKeys(command),
    ],
    decide: withChangeTimes(deploy),
    event: (command) =>
      command.startsRun === true
        ? appEvent(command, 'run.requested', msg('apps.event-run', { app: nameOf(command) }))
        : appEvent(
            command,
            'app.deployed',
            msg('apps.event-deploy', { ...namesOf(command), target: deployTarget(command) }),
          ),
  }),
  defineCommand('app.scale', {
    ...onDeployment,
    route: {
      id: 'scale',
      at: 'PATCH /v1/stacks/:stack/apps/:app/deployments/:cluster',
      on: 'app',
      tag: 'deployments',
      summary: 'Scale an app',
      body: ScaleRequest,
      example: { replicas: 5 },
      returns: { 202: Operation },
    },
    decide: withChangeTimes(scale),
    event: (command) =>
      appEvent(command, 'app.scaled', msg('apps.event-scale', { ...namesOf(command), count: command.replicas })),
  }),
  defineCommand('app.undeploy', {
    ...onDeployment,
    route: {
      id: 'undeploy',
      at: 'DELETE /v1/stacks/:stack/apps/:app/deployments/:cluster',
      on: 'app',
      tag: 'deployments',
      summary: 'Remove an app from a cluster',
      returns: { 202: Operation },
    },
    decide: withChangeTimes(undeploy),
    event: (command) => appEvent(command, 'app.undeployed', msg('apps.event-undeploy', namesOf(command))),
  }),
  defineCommand('app.rollback', {
    ...onDeployment,
    decide: withChangeTimes(rollback),
    event: (command) => {
      const target = command.to === undefined ? msg('apps.target-previous-version') : `v${command.to}`;
      return appEvent(command, 'app.rolled-back', msg('apps.event-rollback', { ...namesOf(command), target }));
    },
  }),
  defineCommand('app.restart', {
    ...onDeployment,
    decide: restart,
    event: (command) => appEvent(command, 'app.restarted', msg('apps.event-restart', namesOf(command))),
  }),
  defineCommand('app.rollout', {
    ...onDeployment,
    decide: actOnRollout,
    event: (command) =>
      appEvent(command, `rollout.${command.action}`, msg(rolloutEvents[command.action], namesOf(command))),
  }),
  defineCommand('app.traffic', {
    ...onDeployment,
    action: 'app.rollout',
    decide: setTraffic,
    event: (command) => appEvent(command, 'rollout.traffic', msg('apps.event-rollout-traffic', namesOf(command))),
  }),
];

const moveCommands = [
  defineCommand('host.drain', {
    ...onHost,
    decide: drainHost,
    event: ({ hostId }, hostName) => ({
      kind: 'host.draining',
      message: msg('apps.event-drain', { host: hostName(hostId) }),
      host: hostId,
    }),
  }),
  defineCommand('rebalance.start', {
    resource: meshResource,
    stewardKey: () => rebalanceRecord.key(),
    references: () => [],
    decide: startRebalance,
    event: ({ moves }) => ({
      kind: 'mesh.rebalance',
      message: msg('apps.event-rebalance', { count: moves.length }),
    }),
  }),
];

export const appCommands = [...stackRecordCommands, ...deploymentCommands, ...moveCommands];

const nameOf = ({ stack, app }: OnApp): string => `${stack}/${app}`;

const namesOf = (command: OnApp & { readonly cluster: string }) => ({ app: nameOf(command), cluster: command.cluster });

const rolloutEvents = {
  continue: 'apps.event-rollout-continue',
  pause: 'apps.event-rollout-pause',
  resume: 'apps.event-rollout-resume',
  abort: 'apps.event-rollout-abort',
} as const;

const appEvent = ({ stack, app }: OnApp, kind: string, message: CommandEvent['message']): CommandEvent => ({
  kind,
  message,
  stack,
  app,
});

/** Returns the keys of the file contents that a spec refers to by digest. */
function fileKeys({ stack, app, spec }: CommandOf<'version.create'> | CommandOf<'app.deploy'>): string[] {
  const digests = new Set(
    (spec === undefined ? [] : fromAllContainers(spec, ({ files }) => files)).flatMap(({ sha256 }) => sha256 ?? []),
  );
  return [...digests].flatMap((sha256) => chunkKeysOf({ stack, app, sha256 }, limits.fileBytes));
}

/** A version is named by its number only if a user has asked for that number. */
function versionTarget({ version, stackOperationId }: CommandOf<'app.deploy'>): Message {
  if (version === undefined) return msg('apps.target-current-version');
  return stackOperationId === undefined ? versionName(version) : msg('apps.target-earlier-version');
}

function deployTarget(command: CommandOf<'app.deploy'>): Message | string {
  const { replicas, spec, image } = command;
  const target = image ?? spec?.image ?? versionTarget(command);
  return replicas === undefined ? target : msg('apps.target-replicas', { count: replicas, target });
}
