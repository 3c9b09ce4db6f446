import Type from 'typebox';
import type { HostId } from '../../../../protocol/ids.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { AdoptedProject, AdoptionHost, OldContainer } from '../../../../protocol/schemas/fleet/adoption.ts';
import {
  type CatalogView,
  type DecideContext,
  refuse,
  type Verdict,
  type Write,
} from '../../../foundation/catalog/core/verdict.ts';
import { readOperation } from '../../../foundation/operations/core/lifecycle.ts';
import { runningOperationsOf } from '../../../foundation/operations/core/locks.ts';
import { operationType } from '../../../foundation/operations/core/operation-type.ts';
import { runningOperationOf } from '../../../stacks/deploys/core/stacks.ts';
import { startDeploy } from '../../../stacks/deploys/core/start-deploy.ts';
import { adoptedProjectRecords } from '../../../stacks/deploys/records.ts';
import { volumeLockOf } from '../../../storage/volumes/core/operations.ts';
import { copyRecords, databaseRecords, volumeRecords } from '../../../storage/volumes/records.ts';
import { appRecords } from '../../../workloads/apps/records.ts';
import { adoptionHostRecords } from '../records.ts';
import { lostVolumesOf } from './adopted-volumes.ts';

export const adoptionUndo = operationType('adoption-undo', Type.Object({}));
export const adoptionFinish = operationType('adoption-finish', Type.Object({}));

export const readAdoption = (view: CatalogView, stack: string) => view.get(adoptedProjectRecords.key(stack));
export const adoptionWrite = (value: AdoptedProject): Write => ({ key: adoptedProjectRecords.key(value.stack), value });

export const adoptionsOn = (view: CatalogView, hostId: HostId): AdoptedProject[] =>
  view.list(adoptedProjectRecords.prefix()).flatMap(({ value }) => (value.hostId === hostId ? value : []));

export const readAdoptionHost = (view: CatalogView, hostId: HostId): AdoptionHost =>
  view.get(adoptionHostRecords.key(hostId)) ?? { stopped: [], networks: [], restarts: [] };

export const hasApps = (view: CatalogView, stack: string): boolean => view.list(appRecords.prefix(stack)).length > 0;

/** Checks whether an adoption still has its old containers, and so can be undone. */
export const isKept = (adoption: AdoptedProject | undefined): adoption is AdoptedProject =>
  adoption !== undefined && adoption.containers.length > 0;

/** Checks whether another operation has replaced an adoption before it had taken over any data or stopped any container. */
export function isReplaced(view: CatalogView, stack: string): boolean {
  const adoption = readAdoption(view, stack);
  if (adoption === undefined || readOperation(view, adoption.id)?.problem?.code !== 'superseded') return false;
  const hasNoData = lostVolumesOf(view, adoption).length === adoption.volumes.length;
  return hasNoData && !readAdoptionHost(view, adoption.hostId).stopped.includes(adoption.id);
}

export const isBeingUndone = (view: CatalogView, stack: string): boolean =>
  runningOperationsOf(view).some((operation) => adoptionUndo.is(operation) && operation.stack === stack);

interface Labelled {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
}

/** Checks whether a container is an old one, a replacement with its name, or a task of an old service. */
export const isInstanceOf = ({ name, service }: OldContainer, container: Labelled): boolean =>
  (service ? container.labels['com.docker.swarm.service.name'] : container.name) === name;

/** Checks whether a container belongs to an adopted project. A manager may have given it a new name. */
export const isOfProject = ({ project, containers, proxy }: AdoptedProject, container: Labelled): boolean =>
  containers.some((old) => isInstanceOf(old, container)) ||
  // An image that Compose has built has the project's label too, but not this one.
  (container.labels['com.docker.compose.config-hash'] !== undefined &&
    container.labels['com.docker.compose.project'] === project &&
    !(proxy && isInstanceOf(proxy.container, container)));

/** Returns why a project cannot become this stack. */
export function whyNotAdoptable(
  view: CatalogView,
  stack: string,
  { hostId, project, volumes }: CommandOf<'adoption.start'>['adoption'],
): Message | undefined {
  const earlier = adoptionsOn(view, hostId).find((each) => isKept(each) && each.project === project);
  if (earlier) return msg('adoption.adopted-already', { project, stack: earlier.stack });
  if (hasApps(view, stack) || view.list(volumeRecords.prefix(stack)).length > 0 || isKept(readAdoption(view, stack)))
    return msg('adoption.stack-exists', { stack, project });
  const owner = view
    .list(copyRecords.prefix())
    .find(({ value }) => value.hostId === hostId && volumes.some(({ dockerName }) => dockerName === value.dockerName));
  const { dockerName: name = '', stack: other, volume } = owner?.value ?? {};
  return owner && msg('volumes.adopt-taken', { name, volume: `${other}/${volume}` });
}

/** Starts the stack's first deploy, and records what it replaces before anything is stopped. */
export function startAdoption(
  { adoption, ...deploy }: CommandOf<'adoption.start'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const { stack } = deploy;
  const isBusy = runningOperationOf(view, stack) !== undefined;
  const reason = isBusy ? undefined : whyNotAdoptable(view, stack, adoption);
  if (reason) return refuse('conflict', reason);
  const verdict = startDeploy({ ...deploy, kind: 'stack.deploy' }, view, context, 'stack-adopt');
  if (!verdict.ok || isBusy || verdict.operation === undefined) return verdict;
  const { id, createdAt } = verdict.operation;
  return { ...verdict, writes: [...verdict.writes, adoptionWrite({ ...adoption, stack, id, createdAt })] };
}

/** Returns why the old containers could not run as they did. */
function whyNotUndoable(view: CatalogView, adoption: AdoptedProject): Message | undefined {
  const { stack, hostId, hostName: host, proxy } = adoption;
  const names = lostVolumesOf(view, adoption);
  if (names.length > 0) return msg('adoption.data-left', { names, host, stack });
  const database = view.list(databaseRecords.prefix(stack)).find(({ value }) => value.isAdopted)?.value.name;
  if (database) return msg('adoption.is-database', { database, stack });
  const owner = adoptionsOn(view, hostId).find(
    (other) => other.stack !== stack && other.containers.some(({ name }) => name === proxy?.container.name),
  );
  return owner && msg('adoption.proxy-adopted', { proxy: proxy?.container.name ?? '', stack: owner.stack });
}

/** Starts the return to the old containers, or their removal. */
export function endAdoption(
  { kind, stack }: CommandOf<'adoption.undo' | 'adoption.finish'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const adoption = readAdoption(view, stack);
  if (!isKept(adoption)) return refuse('not-found', msg('adoption.not-found', { stack }));
  const running = runningOperationOf(view, stack);
  if (running) return refuse('in-progress', msg('stacks.in-progress', { stack, id: running.id }));
  const common = { stack, subject: { type: 'stack' as const }, input: {}, isCommitted: true };
  if (kind === 'adoption.finish') {
    const title = msg('operation-kinds.adoption-finish', { stack });
    return adoptionFinish.start({ ...common, title, locks: ['adoption'] }, view, context);
  }
  const reason = whyNotUndoable(view, adoption);
  if (reason) return refuse('conflict', reason);
  const locks = ['adoption', ...adoption.volumes.map(({ name }) => volumeLockOf(name))];
  return adoptionUndo.start(
    { ...common, title: msg('operation-kinds.adoption-undo', { stack }), locks },
    view,
    context,
  );
}

/** Lists the Docker networks on which an adopted app has running neighbours. They reach it only on that host. */
export function neededNetworksOf(view: CatalogView, { hostId, sharedNetworks }: AdoptedProject, app: string): string[] {
  const { networks } = readAdoptionHost(view, hostId);
  const own = sharedNetworks.find((each) => each.app === app)?.networks ?? [];
  return own.flatMap(({ name }) => (networks.includes(name) ? name : []));
}
