import { ShoalError } from '../../../protocol/errors.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import type { ContainerState } from '../../../protocol/schemas/foundation/host.ts';
import type { VolumeCopy } from '../../../protocol/schemas/storage/volume.ts';
import { extraNameIn } from '../../../protocol/workloads/extra-containers.ts';
import { isReachable } from '../../foundation/hosts/core/placed-container.ts';
import { type ContainerIdentity, runsOnce } from '../../workloads/runtime/core/container.ts';
import { labelKeys } from '../../workloads/runtime/labels.ts';
import type { VolumesContext } from './context.ts';
import type { CopyRecorder } from './copy-recorder.ts';
import {
  copiesOf,
  copyKey,
  currentCopy,
  isActive,
  isAwaitingSwitch,
  isCurrent,
  isHandingOver,
  isSwitching,
  isUsable,
  readVolume,
} from './core/copies.ts';
import { fitsContents, readDatabase } from './core/database-owners.ts';
import { isContainerOf, isExclusive, isSoleWriter, normalPath, usesOfAll } from './core/mounts.ts';
import { canStartOnCopy } from './extension-points.ts';
import type { LocalCopies } from './local-copies.ts';
import { checkNfsVolume } from './nfs-volumes.ts';
import type { PluginVolumes } from './plugin-volumes.ts';
import { mountsOf, type NamedMount } from './volume-mounter.ts';

/** How long a start waits for another writer to stop, and a restarted agent for its catalog to sync. */
const WAIT_MS = 30_000;

/** A mount of a container that exists. `copy` is undefined for NFS and plugins. */
interface Mounted {
  readonly mount: NamedMount;
  readonly dockerName: string;
  readonly copy: VolumeCopy | undefined;
}

/** What the target of a move does when a container is about to start on the copies that it has received. */
export interface Arrivals {
  /** Asks the source to make these copies current, if they belong to a move. They stay unusable if it has given up the move. */
  takeOver(copies: readonly VolumeCopy[], signal: AbortSignal): Promise<void>;
  start(copies: readonly VolumeCopy[], start: () => Promise<void>): Promise<void>;
}

/** The last check before every start: no container starts on an outdated copy, during a switch, as a second writer, or on a database that it does not fit. */
export class StartGuard {
  readonly #context: VolumesContext;
  readonly #copies: LocalCopies;
  readonly #target: Arrivals;
  readonly #plugins: PluginVolumes;
  readonly #copyRecorder: CopyRecorder;

  constructor(
    context: VolumesContext,
    copies: LocalCopies,
    target: Arrivals,
    plugins: PluginVolumes,
    copyRecorder: CopyRecorder,
  ) {
    this.#context = context;
    this.#copies = copies;
    this.#target = target;
    this.#plugins = plugins;
    this.#copyRecorder = copyRecorder;
  }

  async start(
    identity: ContainerIdentity,
    engineId: string,
    start: () => Promise<void>,
    signal: AbortSignal,
  ): Promise<void> {
    const { waitUntil, isReady, mesh, findLocalContainer, clock, records, abilities } = this.#context;
    if (mountsOf(this.#context, identity).length === 0) return start();
    await waitUntil(() => isReady() && mesh.isCaughtUp() && mesh.hasEveryRecord(), WAIT_MS, signal);
    const mounted = await this.#inspect(identity, engineId, signal);
    const copies = mounted.flatMap(({ copy }) => copy ?? []);
    await this.#target.takeOver(copies, signal);
    const names = mounted.map(({ mount }) => mount.volume);
    const masked = () => this.#plugins.startMasked(identity.stack, names, start);
    const deadlineMs = clock.monotonicMs() + WAIT_MS;
    const tryStart = async (): Promise<boolean> => {
      if (findLocalContainer(identity.containerId)?.phase === 'removing')
        throw new ShoalError('interrupted', msg('operations.no-longer-needed'));
      if (copies.some((copy) => this.#copies.isHeld(copy))) return false;
      if (names.some((name) => isAwaitingSwitch(records, identity.stack, name))) return false;
      if (this.#latestOf(copies).some((copy) => isSwitching(records, copy))) return false;
      // The member that moves these copies holds no containers here, so the records must keep them stopped.
      if (!abilities.canRunDataTasks && copies.some((copy) => isHandingOver(records, copy))) return false;
      if (!this.#context.extensions.all(canStartOnCopy).every((canStart) => copies.every(canStart))) return false;
      for (const each of mounted) {
        const container = await this.#otherWriter(identity, each, signal);
        if (container === undefined) continue;
        if (clock.monotonicMs() < deadlineMs) return false;
        throw new ShoalError(
          'create-failed',
          msg('volumes.second-writer', { container, volume: `${identity.stack}/${each.mount.volume}` }),
        );
      }
      for (const copy of copies) this.#checkUsable(copy);
      const misfit = this.#misfitOf(identity, mounted);
      // The record of a conversion can arrive after its container.
      if (misfit !== undefined && clock.monotonicMs() < deadlineMs) return false;
      if (misfit !== undefined) throw new ShoalError('create-failed', misfit);
      if (!(await this.#resume(copies))) return false;
      await this.#target.start(copies, () => this.#withSubpaths(identity, engineId, mounted, masked, signal));
      return true;
    };
    // A copy is held for as long as its operation runs, which users can cancel.
    await waitUntil(() => this.#copies.exclusively(identity.stack, names, tryStart), Number.POSITIVE_INFINITY, signal);
  }

  async #withSubpaths(
    { stack }: ContainerIdentity,
    engineId: string,
    mounted: readonly Mounted[],
    start: () => Promise<void>,
    signal: AbortSignal,
  ): Promise<void> {
    await using held = new AsyncDisposableStack();
    for (const [dockerName, all] of Map.groupBy(mounted, (each) => each.dockerName)) {
      const subpaths = all.flatMap(({ mount }) =>
        mount.subpath ? { ...mount.subpath, target: normalPath(mount.target) } : [],
      );
      try {
        if (subpaths.length > 0)
          held.use(await this.#context.volumeFiles.holdSubpaths(dockerName, engineId, subpaths, signal));
      } catch (cause) {
        if (!(cause instanceof ShoalError) || cause.code === 'timeout') throw cause;
        const params = { volume: `${stack}/${all[0]?.mount.volume}`, reason: cause.codedMessage };
        throw new ShoalError('create-failed', msg('volumes.subpath-failed', params), { cause });
      }
    }
    await start();
  }

  /** Finds the copies that Docker has mounted in the container, and checks that its NFS servers and plugins respond. */
  async #inspect(identity: ContainerIdentity, engineId: string, signal: AbortSignal): Promise<Mounted[]> {
    const { engine, records } = this.#context;
    const { stack } = identity;
    const dockerNames = (await engine.inspect(engineId, signal))?.volumes ?? {};
    const mounted: Mounted[] = [];
    for (const mount of mountsOf(this.#context, identity)) {
      const dockerName = dockerNames[normalPath(mount.target)];
      if (dockerName === undefined && mount.subpath) throw outdated({ stack, volume: mount.volume });
      if (dockerName === undefined) continue;
      const { nfs, plugin } = readVolume(records, stack, mount.volume) ?? {};
      if (plugin !== undefined && plugin.dockerName !== dockerName) throw outdated({ stack, volume: mount.volume });
      let copy: VolumeCopy | undefined;
      for (const each of copiesOf(records, stack, mount.volume))
        if (
          each.dockerName === dockerName &&
          !(copy && isCurrent(records, copy)) &&
          (await this.#copies.exists(each, signal))
        )
          copy = each;
      if (plugin !== undefined) await this.#plugins.provide(stack, mount.volume, plugin, signal);
      else if (nfs !== undefined) await checkNfsVolume(this.#context, stack, dockerName, nfs, signal);
      else if (copy === undefined && mount.isFromImage === true) continue;
      else if (copy === undefined) throw outdated({ stack, volume: mount.volume });
      mounted.push({ mount, dockerName, copy });
    }
    return mounted;
  }

  #latestOf(copies: readonly VolumeCopy[]): VolumeCopy[] {
    return copies.flatMap((copy) => this.#context.records.get(copyKey(copy)) ?? []);
  }

  /** Records that copies get writes again, if this host had confirmed a switch that did not happen. Returns false if it must wait. */
  async #resume(copies: readonly VolumeCopy[]): Promise<boolean> {
    for (const copy of this.#latestOf(copies))
      if (isActive(copy) && copy.confirmedFor !== undefined && !(await this.#copyRecorder.resume(copy))) return false;
    return true;
  }

  /** Returns why a database's server would misread its data. The copy of the first replica says what all replicas hold. */
  #misfitOf({ stack, app, name, spec }: ContainerIdentity, mounted: readonly Mounted[]): Message | undefined {
    const { records, abilities } = this.#context;
    // A worker has no record of most databases.
    if (extraNameIn(name) !== undefined || (abilities.hasCatalog && !readDatabase(records, stack, app)))
      return undefined;
    for (const { mount } of mounted) {
      const { database } = currentCopy(records, stack, mount.name) ?? {};
      if (database?.name === app && !fitsContents(spec, mount.name, database))
        return msg('volumes.server-does-not-fit', {
          volume: `${stack}/${mount.name}`,
          image: spec.image,
          needed: database.ha?.image ?? database.image,
        });
    }
    return undefined;
  }

  #checkUsable(copy: VolumeCopy): void {
    const latest = this.#context.records.get(copyKey(copy));
    if (latest === undefined || !isUsable(this.#context.records, latest)) throw outdated(copy);
  }

  /** Returns the name of a container that must stop before this one may write to the volume. */
  async #otherWriter(identity: ContainerIdentity, mounted: Mounted, signal: AbortSignal): Promise<string | undefined> {
    const { records, view, hostId } = this.#context;
    const { stack, containerId } = identity;
    const { mount } = mounted;
    if (!isExclusive(records, stack, mount)) return undefined;
    const writers = usesOfAll(records, stack, [mount.volume]).filter((use) => use.mount.readOnly !== true);
    const isShared = [mount, ...writers.map((use) => use.mount)].some((each) => !isSoleWriter(records, stack, each));
    const isSameReplica = (other: ContainerState | undefined) =>
      !runsOnce({ identity }) &&
      other?.app === identity.app &&
      other.cluster === identity.cluster &&
      other.replica === identity.replica;
    const local = (await this.#copies.users([mounted], signal)).find(
      ({ isRunning, isWriter, labels, replica }) =>
        isRunning && isWriter && labels[labelKeys.container] !== containerId && (!isShared || isSameReplica(replica)),
    );
    if (local !== undefined || mounted.copy !== undefined) return local?.name;
    const canFailOver = readVolume(records, stack, mount.volume)?.failover === true;
    return [...new Set([identity.app, ...writers.map(({ app }) => app.name)])]
      .flatMap((app) => view.containersOf(stack, app))
      .filter((other) => other.hostId !== hostId && (isReachable(other) || !canFailOver))
      .filter(({ phase }) => ['running', 'paused', 'stopping', 'removing'].includes(phase))
      .find((other) => isSameReplica(other) || (!isShared && writers.some((use) => isContainerOf(use, other))))?.name;
  }
}

const outdated = ({ stack, volume }: Pick<VolumeCopy, 'stack' | 'volume'>): ShoalError =>
  new ShoalError('create-failed', msg('volumes.not-here', { volume: `${stack}/${volume}` }));
