import { ShoalError } from '../../../protocol/errors.ts';
import type { MeshId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { optionsOf, optionsWhere } from '../../../protocol/workloads/container-options.ts';
import { extraName, extrasOf, fromAllContainers, PAUSE } from '../../../protocol/workloads/extra-containers.ts';
import type { CreateContainer, Engine, EngineContainer } from '../../foundation/docker/engine.ts';
import type { ContainerIdentity } from './core/container.ts';
import { PAUSE_IMAGE } from './core/engine-garbage.ts';
import { identityOfExtra } from './core/extra-identity.ts';
import { extraLabels, extraOf } from './labels.ts';
import { PAUSE_PROGRAM, pauseArchive, scratchPath } from './pause-image.ts';

/** The process needs 0.4 MiB, but the container runtime needs more to start it. */
const PAUSE_MEMORY_BYTES = 32 * 1024 ** 2;

export interface ExtraCreatorDeps {
  readonly engine: Pick<Engine, 'inspect' | 'findImage' | 'importImage'>;
  readonly meshId: MeshId;
  readonly arch: () => string;
}

/** The steps that an extra container shares with a main container. */
export interface ExtraSteps {
  /** Builds the request that would create a container if it ran alone, without a network. */
  requestOf(identity: ContainerIdentity): Promise<CreateContainer>;
  /** Creates a container within the replica's confinement. `env` has the variables of its spec. */
  createConfined(request: CreateContainer, env?: ContainerIdentity['spec']['env']): Promise<string>;
}

/** Creates a replica's pause container, init containers and sidecars. The main container comes last, so it implies the others. */
export class ExtraCreator {
  readonly #deps: ExtraCreatorDeps;
  #importing: Promise<void> | undefined;

  constructor(deps: ExtraCreatorDeps) {
    this.#deps = deps;
  }

  /**
   * Creates the extra containers that do not exist yet.
   *
   * @param main the request that would create the main container if it ran alone
   * @returns the request that creates the main container next to them
   */
  async create(
    replica: ContainerIdentity,
    main: CreateContainer,
    steps: ExtraSteps,
    signal: AbortSignal,
  ): Promise<CreateContainer> {
    if (extrasOf(replica.spec).length === 0) {
      const anonymous = (replica.spec.scratch ?? []).map(({ target }) => ({ name: '', target, readOnly: false }));
      return { ...main, volumes: [...main.volumes, ...anonymous] };
    }
    const { meshId } = this.#deps;
    const scratchNames = [
      ...new Set(fromAllContainers(replica.spec, ({ scratch }) => scratch).map(({ name }) => name)),
    ];
    await this.#ensureImage(signal);
    const ofPause = { ...pauseRequest(main, scratchNames.length), labels: extraLabels(replica, PAUSE, meshId) };
    const pause = await this.#ensure(replica, ofPause.name, () => steps.createConfined(ofPause), signal);
    const joined = (request: CreateContainer, { spec }: ContainerIdentity): CreateContainer => ({
      ...withoutNetwork(request),
      network: { container: pause.engineId, isAttached: typeof main.network === 'object' },
      ...(main.resolver === undefined ? {} : { resolver: main.resolver }),
      scratch: (spec.scratch ?? []).map(({ name, target, readOnly = false }) => {
        const volume = pause.volumes?.[scratchPath(scratchNames.indexOf(name))];
        if (volume === undefined) throw new ShoalError('create-failed', msg('runtime.extra-removed', { name: PAUSE }));
        return { name: volume, target, readOnly };
      }),
    });
    for (const extra of extrasOf(replica.spec)) {
      const identity = identityOfExtra(replica, extra);
      const labels = extraLabels(replica, extra.name, meshId);
      const request = { ...joined(await steps.requestOf(identity), identity), labels };
      await this.#ensure(replica, request.name, () => steps.createConfined(request, extra.env), signal);
    }
    return joined(main, replica);
  }

  /** The container exists already if the response to an earlier attempt was lost. */
  async #ensure(
    replica: ContainerIdentity,
    name: string,
    create: () => Promise<string>,
    signal: AbortSignal,
  ): Promise<EngineContainer> {
    const { engine, meshId } = this.#deps;
    const existing = await engine.inspect(name, signal);
    if (existing !== undefined && extraOf(existing, meshId)?.containerId === replica.containerId) return existing;
    const created = await engine.inspect(await create(), signal);
    if (created !== undefined) return created;
    throw new ShoalError('create-failed', msg('runtime.extra-removed', { name }));
  }

  /** Checks before every create, because `docker image prune` may have removed the image. */
  #ensureImage(signal: AbortSignal): Promise<void> {
    const { engine, arch } = this.#deps;
    this.#importing ??= engine
      .findImage(PAUSE_IMAGE, signal)
      .then((found) =>
        found === undefined ? engine.importImage(PAUSE_IMAGE, pauseArchive(arch()), signal) : undefined,
      )
      .finally(() => {
        this.#importing = undefined;
      });
    return this.#importing;
  }
}

const SHARED_OPTIONS = optionsWhere(({ isPerReplica }) => isPerReplica);
const OWN_OPTIONS = optionsWhere(({ isPerReplica }) => !isPerReplica);

/** Docker accepts these settings only on the container that owns the network. */
const splitNetworkOptions = ({ options = {} }: CreateContainer) => ({
  shared: optionsOf(options, SHARED_OPTIONS),
  own: optionsOf(options, OWN_OPTIONS),
});

const withoutNetwork = (request: CreateContainer): CreateContainer => ({
  ...request,
  ports: [],
  options: splitNetworkOptions(request).own,
});

/** Its anonymous volumes are the scratch volumes, so Docker deletes them with it. */
const pauseRequest = (main: CreateContainer, scratchCount: number): Omit<CreateContainer, 'labels'> => ({
  name: extraName(main.name, PAUSE),
  image: PAUSE_IMAGE,
  entrypoint: [PAUSE_PROGRAM],
  env: {},
  ...(main.network === undefined ? {} : { network: main.network }),
  ...(main.resolver === undefined ? {} : { resolver: main.resolver }),
  ports: main.ports,
  memoryLimitBytes: PAUSE_MEMORY_BYTES,
  ...(main.priority === 'critical' && { priority: main.priority }),
  cpuMilli: 0,
  volumes: Array.from({ length: scratchCount }, (_, at) => ({ name: '', target: scratchPath(at), readOnly: false })),
  files: [],
  init: false,
  stopSignal: 'SIGKILL',
  stopGraceMs: 1_000,
  options: {
    ...splitNetworkOptions(main).shared,
    user: '65534:65534',
    readOnly: true,
    capDrop: ['ALL'],
    securityOpt: ['no-new-privileges'],
  },
  logMaxBytes: main.logMaxBytes,
});
