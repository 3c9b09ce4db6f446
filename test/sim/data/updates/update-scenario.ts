import { FakeExec } from '../../../../agent/foundation/docker/exec-fake.ts';
import { labelKeys } from '../../../../agent/workloads/runtime/labels.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { DAY_MS, passDays } from '../../framework/passing-time.ts';
import { descriptorOf, namedBy, testImage } from '../../images/registry/image-scenario.ts';
// They are loaded on demand, which would take real time while the virtual clock runs.
import '../../../../agent/data/backups/restore/plan-restore.ts';
import '../../../../agent/data/forks/plan-fork.ts';

export const DOCKER_HUB_URL = 'https://registry-1.docker.io';
const INDEX_TYPE = 'application/vnd.oci.image.index.v1+json';
/** The check command that fails in an image with the flaw `fails-check`. */
export const CHECK = ['check-orders'];

/** What is wrong with a published image. One that `breaks-on-data` exits only if one of its volumes has a file. */
export type Flaw = 'crashes' | 'crashes-later' | 'breaks-on-data' | 'fails-check' | 'cannot-be-pulled';

interface Release {
  readonly name: string;
  readonly digest: string;
  flaw: Flaw | undefined;
}

/** Publishes versions of images on a simulated Docker Hub, and makes their containers behave as described. */
export class Publisher {
  readonly #mesh: MemoryMesh;
  readonly #releases: Release[] = [];
  /** Each container that was created from a published image, as `STACK/APP NAME`. */
  readonly #created: string[] = [];

  constructor(mesh: MemoryMesh) {
    this.#mesh = mesh;
    for (const host of mesh.hosts) this.#imitate(host);
  }

  /** Points a tag such as `acme/shop:1` at a version, and returns its digest. A name always stands for the same digest. */
  publish(image: string, name: string, flaw?: Flaw): string {
    const [repository = '', tag = 'latest'] = image.split(':');
    const { config, layers, manifest, mediaType, digest } = testImage(`${repository} ${name}`, 10);
    const path = repository.includes('/') ? repository : `library/${repository}`;
    for (const bytes of [config, ...layers]) this.#mesh.upstream.addBlob(bytes);
    this.#mesh.upstream.addManifest(DOCKER_HUB_URL, path, tag, manifest, mediaType);
    Object.assign(this.#releaseOf(digest) ?? {}, { flaw });
    this.#releases.push({ name, digest, flaw });
    return digest;
  }

  /** Points a tag at an index with a version for amd64, and some build for ARM. */
  publishIndex(image: string, name: string, armBuild: string): void {
    const [repository = '', tag = 'latest'] = image.split(':');
    const manifests = Object.entries({ amd64: name, arm64: armBuild }).map(([architecture, build]) => {
      this.publish(`${repository}:${build}`, build);
      const { manifest, mediaType } = testImage(`${repository} ${build}`, 10);
      return { ...descriptorOf(manifest, mediaType), platform: { os: 'linux', architecture } };
    });
    const { manifest, mediaType, digest } = namedBy(INDEX_TYPE, { manifests }, testImage(name));
    this.#mesh.upstream.addManifest(DOCKER_HUB_URL, repository, tag, manifest, mediaType);
    this.#releases.push({ name, digest, flaw: undefined });
  }

  /** Lists the versions that an app such as `shop/web` has ever had a container of, in order. A trial has other apps. */
  everRan(app: string): string[] {
    return [
      ...new Set(this.#created.filter((each) => each.startsWith(`${app} `)).map((each) => each.slice(app.length + 1))),
    ];
  }

  /** Lists the versions that the containers of an app run now. */
  running(app: string): string[] {
    const containers = this.#mesh.running.flatMap(({ engine }) => engine.containers);
    const own = containers.filter(({ labels, state }) => state === 'running' && appOf(labels) === app);
    return [...new Set(own.flatMap(({ image }) => this.#releaseOf(image)?.name ?? []))];
  }

  #releaseOf(reference: string): Release | undefined {
    return this.#releases.find(({ digest }) => reference.endsWith(digest));
  }

  #imitate({ engine }: MemoryHost): void {
    const pull = engine.pull.bind(engine);
    const create = engine.create.bind(engine);
    const exec = engine.exec.bind(engine);
    engine.pull = async (reference, onProgress, signal) => {
      const release = this.#releaseOf(reference);
      if (release?.flaw === 'cannot-be-pulled') throw new ShoalError('image-not-found', verbatim('toomanyrequests'));
      return release ? engine.importImage(reference, new Uint8Array(), signal) : pull(reference, onProgress, signal);
    };
    engine.create = (request, signal) => {
      const release = this.#releaseOf(request.image);
      if (release === undefined) return create(request, signal);
      this.#created.push(`${appOf(request.labels)} ${release.name}`);
      const hasData = request.volumes.some(({ name }) => engine.volumes.get(name)?.files.size);
      const scripts: Partial<Record<Flaw, string | false>> = {
        crashes: 'echo panic: no config; exit 1',
        'crashes-later': 'sleep 4; echo panic: out of handles; exit 1',
        'breaks-on-data': hasData && 'echo cannot read the orders; exit 1',
      };
      const script = release.flaw && scripts[release.flaw];
      return create(script ? { ...request, entrypoint: [], command: ['sh', '-c', script] } : request, signal);
    };
    engine.exec = async (engineId, request, signal) => {
      if (request.command.join() !== CHECK.join()) return exec(engineId, request, signal);
      const { image = '' } = engine.containers.find((each) => each.engineId === engineId) ?? {};
      const command = this.#releaseOf(image)?.flaw === 'fails-check' ? ['false', '0 of 3 orders'] : ['true'];
      return new FakeExec({ ...request, command });
    };
  }
}

const appOf = (labels: Readonly<Record<string, string>>) => `${labels[labelKeys.stack]}/${labels[labelKeys.app]}`;

const updatesIn = (mesh: MemoryMesh) => {
  const { updates } = mesh.running.find(({ number }) => !mesh.isWorker(number))?.platform ?? mesh.host(1).platform;
  return updates.stacks().flatMap((stack) => updates.of(stack) ?? []);
};

/** Channels get only failures of the last hour, so a message must be on its way before the next day passes. */
const MESSAGE_MS = 15_000;

/** Runs the agents until no update is running or due, and until a problem of the last one has been sent. */
export async function finishUpdates(mesh: MemoryMesh): Promise<void> {
  const soonMs = () => mesh.clock.nowMs() + 90_000;
  const isIdle = () =>
    updatesIn(mesh).every(
      ({ operationId, nextUpdateAt }) => !operationId && !(Date.parse(nextUpdateAt ?? '') < soonMs()),
    );
  if (isIdle()) return;
  for (let seconds = 0; !isIdle(); seconds++) {
    if (seconds === 1_800) throw new Error(`the updates did not end: ${JSON.stringify(updatesIn(mesh))}`);
    await mesh.advance(1_000);
  }
  await mesh.advance(MESSAGE_MS);
}

/**
 * Like `passDays`, for a mesh with image updates. A step ends early when an update is due, so that it lands in the window. The next one
 * begins only after that update, because a day that passes in the middle of a trial looks like a frozen host, and the trial is repeated.
 */
export async function passDaysWithUpdates(mesh: MemoryMesh, days: number, stepDays = 1, settleMs = 15_000) {
  const endMs = mesh.clock.nowMs() + days * DAY_MS;
  await finishUpdates(mesh);
  while (endMs - mesh.clock.nowMs() > settleMs) {
    const dueMs = updatesIn(mesh).flatMap(({ nextUpdateAt }) =>
      nextUpdateAt ? Date.parse(nextUpdateAt) + settleMs : [],
    );
    const stepMs = Math.min(stepDays * DAY_MS, ...[endMs, ...dueMs].map((atMs) => atMs - mesh.clock.nowMs()));
    await passDays(mesh, stepMs / DAY_MS, stepDays, settleMs);
    await finishUpdates(mesh);
  }
}
