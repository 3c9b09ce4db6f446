import { Readable } from 'node:stream';
import { type Digest, isDigest } from '../../../protocol/digest.ts';
import type { UpstreamRecord } from '../../../protocol/schemas/images/upstream.ts';
import { itemsOf } from '../../framework/deploys.ts';
import { type Image, randomLayer } from '../../framework/random-image.ts';
import { type CommandOutput, hasNewEngine, type RealCluster, runInCluster } from '../../framework/real-cluster.ts';
import type { RealHost } from '../../framework/real-host.ts';
import { waitFor } from '../../framework/wait.ts';

/** The address of the mesh's registry, as seen from a host's Docker engine. */
export const MESH_REGISTRY = '127.0.0.1:5000';
export const MB = 1_000_000;

/** Runs the docker client in a host. Does not throw on a non-zero exit code. */
export const docker = (cluster: RealCluster, host: RealHost, ...args: string[]): Promise<CommandOutput> =>
  runInCluster(cluster, host.name, ['docker', ...args]);

/** Runs the docker client in a host and returns its standard output. @throws Error with its output if it fails */
export async function dockerOutput(cluster: RealCluster, host: RealHost, ...args: string[]): Promise<string> {
  const { exitCode, out, err } = await docker(cluster, host, ...args);
  if (exitCode !== 0) throw new Error(`docker ${args.join(' ')} on ${host.name} ended with ${exitCode}: ${out}${err}`);
  return out;
}

/** Pulls an image and returns its id in that engine. */
export async function pulled(cluster: RealCluster, host: RealHost, reference: string): Promise<string> {
  await dockerOutput(cluster, host, 'pull', '--quiet', reference);
  return imageId(host, reference);
}

/** Pulls an image on all hosts at once and returns the distinct image ids. */
export async function pulledOnAll(
  cluster: RealCluster,
  hosts: readonly RealHost[],
  reference: string,
): Promise<readonly string[]> {
  return [...new Set(await Promise.all(hosts.map((host) => pulled(cluster, host, reference))))];
}

/** Pushes an image and returns its digest. */
export async function pushed(cluster: RealCluster, host: RealHost, reference: string): Promise<Digest> {
  const out = await dockerOutput(cluster, host, 'push', reference);
  const digest = /digest: (\S+) size/.exec(out)?.[1] ?? '';
  if (!isDigest(digest)) throw new Error(`docker push names no digest: ${out}`);
  return digest;
}

export const imageId = async (host: RealHost, reference: string): Promise<string> =>
  (await host.docker.getImage(reference).inspect()).Id;

/** Returns the id that a Docker engine will give an image. */
export const idOf = ({ manifest, config }: Image): Digest => (hasNewEngine ? manifest : config).digest;

/** Waits until all hosts know an upstream registry, with or without credentials. */
export async function reachable(hosts: readonly RealHost[], registry: string, hasLogin = false): Promise<void> {
  const knows = async (host: RealHost) =>
    (await itemsOf<UpstreamRecord>(host, '/v1/upstreams')).some(
      (it) => it.name === registry && (it.username !== undefined) === hasLogin,
    );
  await waitFor(`all to know ${registry}`, async () => (await Promise.all(hosts.map(knows))).every(Boolean));
}

/** Imports an image with one incompressible layer into a host's engine, and returns its id. */
export async function makeImage(host: RealHost, name: string, sizeBytes: number): Promise<string> {
  const at = name.lastIndexOf(':');
  const stream = Readable.from(randomLayer(name, sizeBytes).chunks());
  const options = { repo: name.slice(0, at), tag: name.slice(at + 1) };
  const progress = await host.docker.importImage(stream, options);
  await new Promise<void>((resolve, reject) => {
    host.docker.modem.followProgress(progress, (error) => (error === null ? resolve() : reject(error)));
  });
  return imageId(host, name);
}
