import type { CommandOf } from '../../protocol/schemas/commands.ts';
import { isAppOperation } from '../../protocol/schemas/operation.ts';
import { type CommandEvent, defineCommand } from '../catalog/core/command.ts';
import { appResource, meshResource, type Resource } from '../catalog/core/permission.ts';
import type { Accepted } from '../catalog/core/verdict.ts';
import { operationRecords } from '../catalog/records.ts';
import { onCluster, onHost } from '../hosts/commands.ts';
import { clusterRecords, rebalanceRecord } from '../hosts/records.ts';
import { plural } from '../lib/core/format.ts';
import { deleteApp, putApp } from './core/apps.ts';
import { deleteUnusedCluster } from './core/clusters.ts';
import { deploy, scale, undeploy } from './core/deployments.ts';
import { cancelDrain, drainHost } from './core/drains.ts';
import { deleteGroup, putGroup } from './core/groups.ts';
import { cancelOperation } from './core/operations.ts';
import { cancelRebalance, startRebalance } from './core/rebalances.ts';
import { actOnRollout, rollback } from './core/rollouts.ts';
import { createVersion } from './core/versions.ts';
import { appRecords, fileRecords, groupRecords, versionRecords } from './records.ts';

interface OnGroup {
  readonly group: string;
}

interface OnApp extends OnGroup {
  readonly app: string;
}

const onGroup = {
  resource: ({ group }: OnGroup): Resource => ({ type: 'group', group }),
  stewardKey: ({ group }: OnGroup) => groupRecords.key(group),
  references: ({ group }: OnGroup) => [groupRecords.key(group)],
};

/** All records of an app share one steward, so that its versions, deployments and operations change in one order. */
const onApp = {
  resource: appResource,
  stewardKey: ({ group, app }: OnApp) => appRecords.key(group, app),
  references: ({ group, app }: OnApp) => [groupRecords.key(group), appRecords.key(group, app)],
  responseKeys: ({ operation }: Accepted) =>
    operation !== undefined && isAppOperation(operation) && operation.version !== undefined
      ? [versionRecords.key(operation.group, operation.app, operation.version)]
      : [],
};

const onDeployment = {
  ...onApp,
  references: (command: OnApp & { readonly cluster: string }) => [
    ...onApp.references(command),
    clusterRecords.key(command.cluster),
  ],
};

const groupCommands = [
  defineCommand('group.put', {
    ...onGroup,
    action: 'group.put',
    decide: putGroup,
    event: ({ group }) => ({ kind: 'group.set', message: `group ${group} was set`, group }),
  }),
  defineCommand('group.delete', {
    ...onGroup,
    action: 'group.delete',
    decide: deleteGroup,
    event: ({ group }) => ({ kind: 'group.deleted', message: `group ${group} was deleted`, group }),
  }),
  // Declared here and not in `hosts`, because a cluster with deployments cannot be deleted.
  defineCommand('cluster.delete', {
    ...onCluster,
    action: 'cluster.delete',
    decide: deleteUnusedCluster,
    event: ({ cluster }) => ({ kind: 'cluster.deleted', message: `cluster ${cluster} was deleted` }),
  }),
];

const deploymentCommands = [
  defineCommand('app.put', {
    ...onApp,
    action: 'app.put',
    decide: putApp,
    event: (command) => appEvent(command, 'app.set', `${nameOf(command)} was set`),
  }),
  defineCommand('app.delete', {
    ...onApp,
    action: 'app.delete',
    decide: deleteApp,
    event: (command) => appEvent(command, 'app.deleting', `${nameOf(command)} is to be deleted`),
  }),
  defineCommand('version.create', {
    ...onApp,
    action: 'version.create',
    references: (command) => [...onApp.references(command), ...fileKeys(command)],
    decide: createVersion,
    event: (command) =>
      appEvent(command, 'version.created', `a version of ${nameOf(command)} was made: ${command.spec.image}`),
  }),
  defineCommand('app.deploy', {
    ...onDeployment,
    action: 'app.deploy',
    references: (command) => [
      ...onDeployment.references(command),
      ...(command.version === undefined ? [] : [versionRecords.key(command.group, command.app, command.version)]),
      ...fileKeys(command),
    ],
    decide: deploy,
    event: (command) =>
      appEvent(command, 'app.deployed', `${nameOf(command)} is to run ${deployTarget(command)} in ${command.cluster}`),
  }),
  defineCommand('app.scale', {
    ...onDeployment,
    action: 'app.scale',
    decide: scale,
    event: (command) =>
      appEvent(
        command,
        'app.scaled',
        `${nameOf(command)} is to have ${plural(command.replicas, 'replica')} in ${command.cluster}`,
      ),
  }),
  defineCommand('app.undeploy', {
    ...onDeployment,
    action: 'app.undeploy',
    decide: undeploy,
    event: (command) =>
      appEvent(command, 'app.undeployed', `${nameOf(command)} is to run no more in ${command.cluster}`),
  }),
  defineCommand('app.rollback', {
    ...onDeployment,
    action: 'app.rollback',
    decide: rollback,
    event: (command) => {
      const target = command.to === undefined ? 'what ran before' : `v${command.to}`;
      return appEvent(
        command,
        'app.rolled-back',
        `${nameOf(command)} is to go back to ${target} in ${command.cluster}`,
      );
    },
  }),
  defineCommand('app.rollout', {
    ...onDeployment,
    action: 'app.rollout',
    decide: actOnRollout,
    event: (command) =>
      appEvent(
        command,
        `rollout.${command.action}`,
        `${command.action} of the rollout of ${nameOf(command)} in ${command.cluster}`,
      ),
  }),
  defineCommand('operation.cancel', {
    ...onApp,
    action: 'operation.cancel',
    references: (command) => [...onApp.references(command), operationRecords.key(command.operationId)],
    decide: cancelOperation,
    event: (command) =>
      appEvent(
        command,
        'operation.cancel',
        `operation ${command.operationId} of ${nameOf(command)} is to be cancelled`,
      ),
  }),
];

const moveCommands = [
  defineCommand('host.drain', {
    ...onHost,
    action: 'host.drain',
    decide: drainHost,
    event: ({ hostId }, hostName) => ({
      kind: 'host.draining',
      message: `${hostName(hostId)} is to be drained`,
      host: hostId,
    }),
  }),
  defineCommand('drain.cancel', {
    ...onHost,
    action: 'drain.cancel',
    references: (command) => [...onHost.references(command), operationRecords.key(command.operationId)],
    decide: cancelDrain,
    event: ({ hostId }, hostName) => ({
      kind: 'host.drain-cancelled',
      message: `the drain of ${hostName(hostId)} is to be cancelled`,
      host: hostId,
    }),
  }),
  defineCommand('rebalance.start', {
    action: 'rebalance.start',
    resource: meshResource,
    stewardKey: () => rebalanceRecord.key(),
    references: () => [],
    decide: startRebalance,
    event: ({ moves }) => ({
      kind: 'mesh.rebalance',
      message: `${moves.length} containers are to be moved so that hosts are evenly used`,
    }),
  }),
  defineCommand('rebalance.cancel', {
    action: 'rebalance.cancel',
    resource: meshResource,
    stewardKey: () => rebalanceRecord.key(),
    references: ({ operationId }) => [operationRecords.key(operationId)],
    decide: cancelRebalance,
    event: ({ operationId }) => ({ kind: 'operation.cancel', message: `rebalance ${operationId} is to be cancelled` }),
  }),
];

export const appCommands = [...groupCommands, ...deploymentCommands, ...moveCommands];

const nameOf = ({ group, app }: OnApp): string => `${group}/${app}`;

const appEvent = ({ group, app }: OnApp, kind: string, message: CommandEvent['message']): CommandEvent => ({
  kind,
  message,
  group,
  app,
});

/** Returns the keys of the file contents that a spec refers to by digest. */
function fileKeys({ group, app, spec }: CommandOf<'version.create'> | CommandOf<'app.deploy'>): string[] {
  const digests = new Set((spec?.files ?? []).flatMap(({ sha256 }) => sha256 ?? []));
  return [...digests].map((sha256) => fileRecords.key(group, app, sha256));
}

function deployTarget({ replicas, version, spec, image }: CommandOf<'app.deploy'>): string {
  const what = image ?? spec?.image ?? (version === undefined ? 'its version' : `v${version}`);
  return replicas === undefined ? what : `${plural(replicas, 'replica')} of ${what}`;
}
