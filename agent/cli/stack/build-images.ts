import { isDeepStrictEqual } from 'node:util';
import type { Build } from '../../../protocol/compose/map-project.ts';
import type { Build as MeshBuild } from '../../../protocol/schemas/build.ts';
import type { StackDocument } from '../../../protocol/schemas/stack-document.ts';
import type { StackDeployFlags } from '../flags/stack.ts';
import { followBuild } from '../follow-build.ts';
import type { Session } from '../session.ts';
import { uploadBuild } from '../upload-build.ts';
import { buildLocally } from './build-locally.ts';

/** Not `latest`, so that a build never replaces an image that a user pushed to the same repository. */
const TAG = 'compose-build';

/** Builds the images of a stack, on the mesh where possible. Returns the document with their digests. */
export async function buildImages(
  session: Session,
  {
    name,
    document,
    builds,
  }: { readonly name: string; readonly document: StackDocument; readonly builds: readonly Build[] },
  flags: StackDeployFlags,
): Promise<StackDocument> {
  const isLocal = flags.localBuild || flags.registry !== undefined;
  const pushed = new Map<string, string>();
  for (const build of builds) {
    // Services often share one build, and differ only in their command.
    const first = builds.find((other) =>
      isDeepStrictEqual({ ...other, service: build.service, image: build.image }, build),
    );
    const shared = first && pushed.get(first.image);
    if (shared !== undefined) {
      pushed.set(build.image, shared);
      continue;
    }
    const setting = localOnlySetting(build);
    if (setting && !isLocal) session.info(`${build.service} has ${setting}, so it is built with this machine's Docker`);
    const digest = await (setting || isLocal
      ? buildLocally(session, build, TAG, flags.registry)
      : buildOnMesh(session, name, build, flags));
    pushed.set(build.image, `${build.image}@${digest}`);
  }
  const pin = <T extends { readonly image: string }>(container: T): T => ({
    ...container,
    image: pushed.get(container.image) ?? container.image,
  });
  const services = document.services.map(({ spec, ...service }) => ({
    ...service,
    spec: {
      ...pin(spec),
      ...(spec.sidecars && { sidecars: spec.sidecars.map(pin) }),
      ...(spec.initContainers && { initContainers: spec.initContainers.map(pin) }),
    },
  }));
  return { ...document, services };
}

/** Names a setting that builds on the mesh do not support. */
function localOnlySetting(build: Build): string | undefined {
  const settings = {
    'a URL as build.context': !build.context.startsWith('/'),
    'a platform': build.platform,
    'build.labels': Object.keys(build.labels ?? {}).length,
    'build.network': build.network,
    'build.no_cache': build.noCache,
    'build.extra_hosts': build.extraHosts?.length,
    'build.shm_size': build.shmSizeBytes,
  };
  return Object.entries(settings).find(([, value]) => value)?.[0];
}

async function buildOnMesh(session: Session, group: string, build: Build, { buildMemory }: StackDeployFlags) {
  const { context, dockerfile, dockerfileInline, target, args } = build;
  session.info(`building ${build.service}`);
  const queued = await uploadBuild(session, {
    group,
    directory: context,
    dockerfileInline,
    recipe: { type: 'dockerfile', args, ...(dockerfile && { dockerfile }), ...(target && { target }) },
    repository: build.image,
    tag: TAG,
    ...(buildMemory !== undefined && { limits: { memoryBytes: buildMemory } }),
  });
  const built = await followBuild(session, queued);
  return ((await findDeployedEquivalent(session, built)) ?? built).result?.digest;
}

/** Finds a deployed build with the same inputs. Even a cached build can get a new digest, which would restart the service. */
async function findDeployedEquivalent(session: Session, built: MeshBuild): Promise<MeshBuild | undefined> {
  const { group, repository } = built;
  const api = await session.api();
  const services = (await api.find('getStack', { params: { group } })).item?.services ?? [];
  const deployed = services.map(({ image }) => image).filter((image) => image.startsWith(`${repository}@`));
  if (deployed.length === 0) return undefined;
  const inputsOf = ({ source, recipe, result }: MeshBuild) => [
    source.type === 'upload' && source.contextHash,
    recipe,
    result?.baseImages,
  ];
  return (await api.list('listBuilds', { query: { group, repository } })).find(
    (each) =>
      deployed.includes(`${repository}@${each.result?.digest}`) && isDeepStrictEqual(inputsOf(each), inputsOf(built)),
  );
}
