import type Docker from 'dockerode';
import { isImageReference } from '../../../../protocol/images/image-reference.ts';
import type { CreateContainer } from '../engine.ts';
import { isInit } from './create-options.ts';
import { type DockerClient, ignoreNotFound, WRITE_MS } from './docker-client.ts';
import type { DockerImages } from './docker-images.ts';
import type { DockerVolumes } from './docker-volumes.ts';
import { createOptionsWithSubpaths } from './subpaths.ts';

/** Creates containers. It adds the options that depend on the image, on volumes and on the engine's settings. */
export class ContainerCreator {
  readonly #client: DockerClient;
  readonly #docker: Docker;
  readonly #images: DockerImages;
  readonly #volumes: DockerVolumes;
  #hasSelinux: boolean | undefined;

  constructor(client: DockerClient, images: DockerImages, volumes: DockerVolumes) {
    this.#client = client;
    this.#docker = client.docker;
    this.#images = images;
    this.#volumes = volumes;
  }

  /** Creates a container and returns its id. By default it gets Docker's init process, unless its program is one. */
  async create(container: CreateContainer, signal: AbortSignal): Promise<string> {
    const init = container.init ?? !isInit(await this.#programOf(container, signal));
    const options = { ...container.options };
    if (container.isUserOfBoundVolumes && options.binds)
      options.binds = await Promise.all(options.binds.map((bind) => this.#byVolumeName(bind, signal)));
    const { name, ...body } = await createOptionsWithSubpaths({ ...container, init, options }, (volume) =>
      this.#volumes.volumePath(volume, signal),
    );
    this.#hasSelinux ??= (await this.#client.info(signal)).SecurityOptions?.includes('name=selinux') ?? false;
    if (this.#hasSelinux) body.HostConfig = relabelFiles(body.HostConfig ?? {});
    // Without `_query` and `_body`, dockerode also puts every option into the URL, including secrets in the environment. Docker logs URLs.
    const request = { _query: { name }, _body: body };
    const created = await this.#client.call('create', WRITE_MS, signal, (abortSignal) =>
      this.#docker.createContainer({ ...request, abortSignal }),
    );
    return created.id;
  }

  /** Makes the next create ask again whether Docker uses SELinux. */
  forgetEngineSettings(): void {
    this.#hasSelinux = undefined;
  }

  /** Replaces the path of a volume's data in a bind with the volume's name. Docker allows no propagation for a volume. */
  async #byVolumeName(bind: string, signal: AbortSignal): Promise<string> {
    const [path = '', target, mode = 'rw'] = bind.split(':');
    const name = /\/volumes\/([^/]+)\/_data$/.exec(path)?.[1];
    if (name === undefined || /shared|slave|private/.test(mode)) return bind;
    return (await this.#volumes.volumePath(name, signal)) === path ? `${name}:${target}:${mode},nocopy` : bind;
  }

  /** Returns the program that a container would run first. Docker ignores the image's command if the entrypoint is overridden. */
  async #programOf({ image, entrypoint, command }: CreateContainer, signal: AbortSignal): Promise<string | undefined> {
    if (entrypoint !== undefined) return entrypoint[0] ?? command?.[0];
    if (!isImageReference(image)) return undefined;
    // The create request reports a missing image.
    const found = await this.#images.inspect(image, signal).catch(ignoreNotFound);
    return [found?.Config?.Entrypoint ?? [], command ?? [], found?.Config?.Cmd ?? []].flat()[0];
  }
}

/**
 * Makes an engine with SELinux label the files that Shoal mounts, such as secrets and resolv.conf, so that the container may read them.
 * Only `Binds` have that option. The label is the shared one, because several containers mount the same file.
 */
function relabelFiles(host: Docker.HostConfig): Docker.HostConfig {
  // Such a container needs no labels. A volume helper mounts the host's own programs, which must keep theirs.
  if (host.SecurityOpt?.includes('label=disable')) return host;
  const { files = [], others = [] } = Object.groupBy(host.Mounts ?? [], ({ Type, Source, Target, BindOptions }) =>
    Type === 'bind' && BindOptions === undefined && !`${Source}${Target}`.includes(':') ? 'files' : 'others',
  );
  const binds = files.map(({ Source, Target, ReadOnly }) => `${Source}:${Target}:${ReadOnly ? 'ro' : 'rw'},z`);
  return { ...host, Mounts: others, Binds: [...(host.Binds ?? []), ...binds] };
}
