import { ShoalError } from '../../../../protocol/errors.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { extrasWithPointers } from '../../../../protocol/workloads/extra-containers.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { specOfCommand } from '../../../workloads/apps/core/command-spec.ts';
import { currentCopy, readVolume } from './copies.ts';
import { isSoleWriter, type Mount, normalPath, volumeNameOf, workloadsOf } from './mounts.ts';

/** The commands that can add a writer to a volume. */
export const writerCommands = ['app.deploy', 'app.rollback', 'app.scale', 'autoscale.set'] as const;
type WriterCommand = CommandOf<(typeof writerCommands)[number]>;

/** Checks that a command makes no replica share data, or lose sight of it, without saying so. @throws ShoalError invalid-request */
export function checkSharing(view: CatalogView, command: WriterCommand): void {
  const { stack, app, cluster } = command;
  const isScaling = command.kind === 'app.scale' || command.kind === 'autoscale.set';
  const spec = specOfCommand(isScaling ? { kind: 'app.deploy', stack, app, cluster } : command, view);
  if (spec === undefined || (command.kind === 'app.scale' && command.replicas === 0)) return;
  const containers = [{ extra: spec, pointer: '/spec' }, ...extrasWithPointers<Pick<VersionSpec, 'volumes'>>(spec)];
  const fieldErrors = containers.flatMap(({ extra, pointer }) =>
    (extra.volumes ?? []).flatMap((mount, index) => {
      const detail = whyNotDeclared(view, command, mount) ?? whyHidesData(view, command, mount);
      return detail === undefined ? [] : { pointer: `${pointer}/volumes/${index}`, detail };
    }),
  );
  if (fieldErrors.length === 0) return;
  const lines = fieldErrors.map(({ detail }) => detail);
  throw new ShoalError('invalid-request', msg('common.lines', { lines }), 'spec' in command ? { fieldErrors } : {});
}

/** Returns the most replicas that the app can have in all clusters after the command. */
function mostReplicas(view: CatalogView, command: WriterCommand): number {
  const { own: [own] = [], others = [] } = Object.groupBy(
    readApp(view, command.stack, command.app)?.deployments ?? [],
    ({ cluster }) => (cluster === command.cluster ? 'own' : 'others'),
  );
  const policy = autoscaleAfter(command, own);
  const replicas = ('replicas' in command ? command.replicas : own?.replicas) ?? 1;
  return others.reduce((sum, other) => sum + other.replicas, policy?.max ?? replicas);
}

/** Returns the autoscaling policy that a command sets, or else the one that the deployment has. */
function autoscaleAfter(command: WriterCommand, deployment: Deployment | undefined) {
  if ('policy' in command) return command.policy;
  if ('autoscale' in command) return command.autoscale;
  return deployment?.autoscale;
}

function whyNotDeclared(view: CatalogView, command: WriterCommand, mount: Mount): Message | undefined {
  const { stack, app } = command;
  const { name, target, sharing } = mount;
  const { nfs, plugin } = readVolume(view, stack, name) ?? {};
  const isNfs = nfs !== undefined;
  const isGlobal = ('mode' in command ? command.mode : readApp(view, stack, app)?.mode) === 'global';
  if (isNfs && sharing === 'per-replica') return msg('volumes.nfs-per-replica', { name });
  if (plugin && sharing === 'per-replica') return msg('volumes.plugin-per-replica', { name });
  if (plugin && mount.subpath) return msg('volumes.plugin-subpath', { name });
  if (isGlobal && !isNfs && !plugin && sharing !== 'per-replica')
    return msg('volumes.global-sharing', { name, target });
  if (!isSoleWriter(view, stack, mount)) return undefined;
  const hasReplicas = isGlobal || mostReplicas(view, command) > 1;
  if (plugin && hasReplicas) return msg('volumes.plugin-writers', { name, target });
  if (sharing === undefined && hasReplicas)
    return msg(isNfs ? 'volumes.declare-nfs-sharing' : 'volumes.declare-sharing', { name, target });
  const other = workloadsOf(view, stack).find(
    (workload) =>
      workload.app.name !== app &&
      workload.mounts.some((each) => each.name === name && isSoleWriter(view, stack, each)),
  );
  if (plugin && other) return msg('volumes.plugin-writers', { name, target });
  return other && msg('volumes.other-writer', { name, target, app: other.app.name });
}

/** A new volume would hide data if it covers an image's `VOLUME`, or if a change of `sharing` gives the first replica another volume. */
function whyHidesData(view: CatalogView, { stack, app, cluster }: WriterCommand, mount: Mount): Message | undefined {
  const name = volumeNameOf(mount, cluster, 0);
  if (readVolume(view, stack, name) !== undefined) return undefined;
  const [hidden] = workloadsOf(view, stack)
    .filter((workload) => workload.app.name === app && workload.cluster === cluster)
    .flatMap(({ mounts }) => mounts)
    .filter((old) => old.name === mount.name || (old.isFromImage === true && old.target === normalPath(mount.target)))
    .flatMap((old) => currentCopy(view, stack, volumeNameOf(old, cluster, 0)) ?? [])
    .filter(({ isDisposable }) => isDisposable !== true);
  return hidden && msg('volumes.hides-data', { target: mount.target, old: hidden.volume, volume: `${stack}/${name}` });
}
