import { existsSync, readdirSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Build } from '../../../protocol/compose/map-project.ts';
import { notice } from '../../../protocol/compose/notices.ts';
import { buildTargetIn, settingsHashOf } from '../../../protocol/compose/source/built-images.ts';
import { checkBuilds } from '../../../protocol/compose/source/check-builds.ts';
import type { LoadedSource } from '../../../protocol/compose/source/load-source.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Build as MeshBuild } from '../../../protocol/schemas/stacks/build.ts';
import type { BuildSecret } from '../../../protocol/schemas/stacks/build-context.ts';
import type { BuildTarget } from '../../../protocol/schemas/stacks/build-definition.ts';
import type { StackNotice } from '../../../protocol/schemas/stacks/stack-document.ts';
import type { BuiltImage } from '../../../protocol/schemas/stacks/stack-source.ts';
import { INSTALL_FILES } from '../../../protocol/stacks/build-inputs.ts';
import { COMPOSE_BUILD_TAG as TAG } from '../../../protocol/stacks/build-summary.ts';
import { SUMMARY_PATH } from '../../../protocol/stacks/exported-files.ts';
import { usageError } from '../cli-error.ts';
import { checkInside, filesOf } from '../disk-files.ts';
import type { StackDeployFlags } from '../flags/stack.ts';
import { followBuild } from '../follow-build.ts';
import { parseMemory } from '../parse/values.ts';
import type { Session } from '../session.ts';
import { uploadBuild } from '../upload-build.ts';
import { buildLocally } from './build-locally.ts';
import { type LocalStack, PLACEHOLDER } from './local-project.ts';
import { printNotices } from './print-notices.ts';

/** Checks that the builds of this machine get the secrets and arguments that they ask for. */
export async function checkLocalBuilds(
  session: Session,
  { name: stack, linkedVariables }: LocalStack,
  loaded: LoadedSource,
): Promise<StackNotice[]> {
  const builds = loaded.builds.filter((build) => !keepsImage(build, loaded.source));
  const needsNames = builds.some(({ secrets = [] }) => secrets.some(({ secret }) => secret));
  const secrets = needsNames ? await (await session.api()).list('listSecrets', { query: { stack } }) : [];
  const textOf = ({ context }: Build, path: string) =>
    context.startsWith('/') ? new TextDecoder().decode(filesOf(session.io).read(resolve(context, path))) : '';
  const read = builds.map((build) => ({
    build,
    dockerfile: build.dockerfileInline ?? textOf(build, build.dockerfile ?? 'Dockerfile'),
    installFiles: INSTALL_FILES.map((path) => textOf(build, path)).join('\n'),
  }));
  return checkBuilds(read, loaded, {
    stack,
    linkedVariables,
    hasSecret: (name) => secrets.some((each) => each.name === name),
  });
}

/** Builds the images of a stack, on the mesh where possible. A service whose code is not on this machine keeps its stored image. */
export async function buildImages(
  session: Session,
  name: string,
  { builds, source, document }: LoadedSource,
  flags: StackDeployFlags,
): Promise<BuiltImage[]> {
  const isLocal = flags.localBuild || flags.registry !== undefined;
  const pushed = new Map<string, string>();
  const shareable = (build: Build) => [
    { ...build, service: '', image: '' },
    { ...buildTargetIn(document, build), app: '' },
  ];
  for (const build of builds) {
    if (keepsImage(build, source)) {
      printNotices(session, [
        notice('warning', msg('sources.image-kept', { service: build.service, path: build.context })),
      ]);
      continue;
    }
    // Services often share one build, and differ only in their command. Other placement rules may mean another architecture.
    const first = builds.find((other) => isDeepStrictEqual(shareable(other), shareable(build)));
    const shared = first && pushed.get(first.image);
    if (shared !== undefined) {
      pushed.set(build.image, shared);
      continue;
    }
    const setting = localOnlySetting(build);
    if (setting && session.io.confinement)
      throw usageError(
        `${build.service} has ${setting}, which needs this machine's Docker`,
        'remove it, or ask a user to deploy',
      );
    if (setting && !isLocal) session.info(`${build.service} has ${setting}, so it is built with this machine's Docker`);
    const secrets = (build.secrets ?? []).map(withoutStandIn);
    const digest = await (setting || isLocal
      ? buildLocally(session, { ...build, secrets }, TAG, flags.registry)
      : buildOnMesh(session, name, { ...build, secrets, runsOn: buildTargetIn(document, build) }, source.root, flags));
    pushed.set(build.image, `${build.image}@${digest}`);
  }
  return builds.flatMap((build) => {
    const image = pushed.get(build.image);
    return image ? { service: build.service, image, settingsHash: settingsHashOf(build, source.root) } : [];
  });
}

const keepsImage = (build: Build, source: LoadedSource['source']): boolean =>
  source.images.some(({ service }) => service === build.service) && !hasCode(build, source);

/** The loader has only a stand-in for a secret that the stack has stored. The agent fills in the value. */
function withoutStandIn(secret: BuildSecret): BuildSecret {
  const { valueBase64, ...origin } = secret;
  return (secret.file ? !existsSync(secret.file) : valueBase64 === btoa(PLACEHOLDER)) ? origin : secret;
}

/** Checks whether a build's context has a Dockerfile, or anything besides the files that an export of the stack has. */
function hasCode({ context, dockerfile, dockerfileInline }: Build, { root, files }: LoadedSource['source']): boolean {
  if (!context.startsWith('/')) return true;
  if (!existsSync(context)) return false;
  if (
    dockerfileInline
      ? !/^\s*(COPY|ADD)\s/im.test(dockerfileInline)
      : existsSync(resolve(context, dockerfile ?? 'Dockerfile'))
  )
    return true;
  const exported = new Set([SUMMARY_PATH, ...files.map(({ path }) => path)].map((path) => resolve(root, path)));
  return readdirSync(context).some((name) => !name.startsWith('.') && !exported.has(resolve(context, name)));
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

async function buildOnMesh(
  session: Session,
  stack: string,
  build: Build & { readonly runsOn: BuildTarget | undefined },
  root: string,
  { buildMemory }: StackDeployFlags,
) {
  const { context, dockerfile, dockerfileInline, target, args, runsOn, secrets = [] } = build;
  const recipePath = resolve(context, dockerfile ?? 'Dockerfile');
  // The upload follows links only for these.
  for (const path of [context, recipePath, `${recipePath}.dockerignore`, resolve(context, '.dockerignore')])
    checkInside(session.io, path);
  session.info(`building ${build.service}`);
  const queued = await uploadBuild(session, {
    stack,
    directory: context,
    dockerfileInline,
    recipe: {
      type: 'dockerfile',
      args,
      ...(dockerfile && { dockerfile }),
      ...(target && { target }),
      ...(secrets.length > 0 && { secrets: secrets.map(({ id }) => id) }),
    },
    ...(secrets.length > 0 && {
      secrets: secrets.map((each) => (each.file ? { ...each, file: relative(root, each.file) } : each)),
    }),
    secretPaths: secrets.flatMap(({ file }) => file ?? []),
    repository: build.image,
    ...(runsOn && { runsOn }),
    tag: TAG,
    ...(buildMemory && { limits: { memoryBytes: parseMemory(buildMemory) } }),
  });
  const built = await followBuild(session, queued);
  return ((await findDeployedEquivalent(session, built)) ?? built).result?.digest;
}

/** Finds a deployed build with the same inputs. Even a cached build can get a new digest, which would restart the app. */
async function findDeployedEquivalent(session: Session, built: MeshBuild): Promise<MeshBuild | undefined> {
  const { stack, repository } = built;
  const api = await session.api();
  const apps = (await api.find('getStack', { params: { stack } })).item?.apps ?? [];
  const deployed = apps.map(({ image }) => image).filter((image) => image.startsWith(`${repository}@`));
  if (deployed.length === 0) return undefined;
  const inputsOf = ({ source, recipe, result, attempts }: MeshBuild) => [
    source.type === 'upload' && source.contextHash,
    recipe,
    result?.baseImages,
    attempts.at(-1)?.arch,
  ];
  return (await api.list('listBuilds', { query: { stack, repository } })).find(
    (each) =>
      deployed.includes(`${repository}@${each.result?.digest}`) && isDeepStrictEqual(inputsOf(each), inputsOf(built)),
  );
}
