import { ShoalError } from '../../../protocol/errors.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { VolumeCopy } from '../../../protocol/schemas/storage/volume.ts';
import { isRemote } from '../../../protocol/storage/volume-mounts.ts';
import { extraNameIn } from '../../../protocol/workloads/extra-containers.ts';
import { timestamp } from '../../foundation/catalog/core/verdict.ts';
import type { CreateContainer } from '../../foundation/docker/engine.ts';
import { outsidePauseOf } from '../../foundation/hosts/core/outside-pause.ts';
import { readApp } from '../../workloads/apps/core/apps.ts';
import { type ContainerIdentity, runsOnce } from '../../workloads/runtime/core/container.ts';
import type { VolumesContext } from './context.ts';
import type { CopyReconciler } from './copy-reconciler.ts';
import type { CopyRecorder } from './copy-recorder.ts';
import {
  copiesOf,
  copyKey,
  currentCopy,
  isArriving,
  readVolume,
  runningMoveOf,
  runningOperationOf,
} from './core/copies.ts';
import { changesRemote, containerMounts, type Mount, volumeNameOf } from './core/mounts.ts';
import type { LocalCopies } from './local-copies.ts';
import { createNfsVolume } from './nfs-volumes.ts';
import type { PluginVolumes } from './plugin-volumes.ts';

/** How long a new container waits for its volume: long enough for a lost steward to be replaced. */
const ASSIGN_MS = 30_000;

/** A mount, with the name of the volume that it means for one replica. */
export type NamedMount = Mount & { readonly volume: string };

/** Lists the mounts of a container on this host. */
export function mountsOf(
  { records, name: hostName }: VolumesContext,
  identity: ContainerIdentity,
  imagePaths?: readonly string[],
): NamedMount[] {
  const { stack, app, cluster, spec } = identity;
  const replica = readApp(records, stack, app)?.mode === 'global' ? hostName : identity.replica;
  return containerMounts(records, { stack, name: app }, spec, extraNameIn(identity.name), imagePaths).map((mount) => ({
    ...mount,
    volume: volumeNameOf(mount, cluster, replica),
  }));
}

/** Provides the Docker volumes of new containers. Only the steward of a stack's volumes can allow an empty one. */
export class VolumeMounter {
  readonly #context: VolumesContext;
  readonly #copies: LocalCopies;
  readonly #reconciler: CopyReconciler;
  readonly #plugins: PluginVolumes;
  readonly #copyRecorder: CopyRecorder;

  constructor(
    context: VolumesContext,
    copies: LocalCopies,
    reconciler: CopyReconciler,
    plugins: PluginVolumes,
    copyRecorder: CopyRecorder,
  ) {
    this.#context = context;
    this.#copies = copies;
    this.#reconciler = reconciler;
    this.#plugins = plugins;
    this.#copyRecorder = copyRecorder;
  }

  async mounts(
    identity: ContainerIdentity,
    imagePaths: readonly string[],
    signal: AbortSignal,
  ): Promise<CreateContainer['volumes']> {
    const { records, waitUntil } = this.#context;
    const { stack, app, appUid } = identity;
    if (imagePaths.length > limits.volumes || imagePaths.some((path) => path.length > 1_024))
      throw new ShoalError('create-failed', msg('volumes.too-many-in-image', { max: limits.volumes }));
    if (mountsOf(this.#context, identity, imagePaths).length === 0) return [];
    // The names depend on the app's mode, and an award can arrive before the app's record.
    if (!(await waitUntil(() => readApp(records, stack, app)?.uid === appUid, ASSIGN_MS, signal)))
      throw new ShoalError('create-failed', msg('catalog.not-synced'));
    const mounts = [];
    for (const mount of mountsOf(this.#context, identity, imagePaths)) {
      const provide = () => this.#provide(identity, mount, signal);
      // Replicas that wait for a plugin must not wait one after another.
      const isPlugin = readVolume(records, stack, mount.volume)?.plugin !== undefined;
      const name = await (isPlugin ? provide() : this.#copies.exclusively(stack, [mount.volume], provide));
      const volume = readVolume(records, stack, mount.volume);
      // Docker cannot copy the image's files to a share that is exported with root_squash.
      const noCopy = (mount.noCopy || isRemote(volume)) && { noCopy: true };
      mounts.push({
        name,
        target: mount.target,
        readOnly: mount.readOnly ?? false,
        ...noCopy,
        ...(volume?.plugin && { plugin: volume.plugin.driver }),
        ...(mount.subpath && { subpath: mount.subpath }),
      });
    }
    return mounts;
  }

  /** Returns the Docker name of a mount's volume. */
  async #provide(identity: ContainerIdentity, mount: NamedMount, signal: AbortSignal): Promise<string> {
    const { records } = this.#context;
    const { stack } = identity;
    if (outsidePauseOf(records) && changesRemote(records, stack, mount))
      throw new ShoalError(
        'create-failed',
        msg('offsite-restore.volume-paused', { volume: `${stack}/${mount.volume}` }),
      );
    if (!this.#isHere(stack, mount.volume)) await this.#askSteward(identity, mount, signal);
    const { nfs, plugin } = readVolume(records, stack, mount.volume) ?? {};
    if (plugin !== undefined) return this.#plugins.provide(stack, mount.volume, plugin, signal);
    if (nfs !== undefined) return createNfsVolume(this.#context, stack, mount.volume, nfs, signal);
    const copy = this.#arriving(stack, mount.volume) ?? (await this.#copies.current(stack, mount.volume, signal));
    this.#reconciler.reserve(copy, identity.containerId);
    return copy.dockerName;
  }

  #isHere(stack: string, name: string): boolean {
    const { records, hostId } = this.#context;
    if (isRemote(readVolume(records, stack, name))) return true;
    return (this.#arriving(stack, name) ?? currentCopy(records, stack, name))?.hostId === hostId;
  }

  /** Returns the copy that a move to this host has filled. A container can be created on it, but starts only after the switch. */
  #arriving(stack: string, name: string): VolumeCopy | undefined {
    const { records, hostId } = this.#context;
    const move = runningMoveOf(records, stack, name);
    if (move?.input.toHostId !== hostId || !isArriving(records, move)) return undefined;
    return copiesOf(records, stack, name).find(
      (copy) => copy.operationId === move.id && copy.state === 'filling' && copy.handover,
    );
  }

  /** Offers an empty copy until the steward accepts it or shows that the volume's data is elsewhere. */
  async #askSteward(identity: ContainerIdentity, mount: NamedMount, signal: AbortSignal): Promise<void> {
    const { records, engine, events, clock, waitUntil } = this.#context;
    const { stack, app } = identity;
    const { volume: name, sharing = 'shared', target: path } = mount;
    const image = mount.isFromImage && { image: { app, path } };
    const volume = {
      stack,
      name,
      sharing,
      ...image,
      isAutomatic: true,
      createdAt: timestamp({ nowMs: clock.nowMs() }),
    };
    const copy = { ...(await this.#copies.create(stack, name, signal)), sizeBytes: 0 };
    const isDecided = async () => {
      const assignment = { volume, copy, isJob: runsOnce({ identity }) };
      await this.#copyRecorder.offer(assignment, identity.containerId, signal).catch((error: unknown) => {
        if (!(error instanceof ShoalError)) throw error;
      });
      if (this.#isHere(stack, name)) return true;
      const current = currentCopy(records, stack, name);
      const isBusy = runningOperationOf(records, readVolume(records, stack, name)) !== undefined;
      return current !== undefined && !isBusy && !(image && current.isDisposable);
    };
    await waitUntil(isDecided, ASSIGN_MS, signal);
    if (records.get(copyKey(copy)) === undefined) await engine.removeVolume(copy.dockerName, signal);
    else if (image) {
      const message = msg('volumes.event-from-image', { path, volume: `${stack}/${name}` });
      events.record({ kind: 'volume.created', message, stack, app, operation: identity.operationId });
    }
  }
}
