import { createHash } from 'node:crypto';
import { posix } from 'node:path';
import type { BuildTarget } from '../../schemas/stacks/build-definition.ts';
import type { StackDocument } from '../../schemas/stacks/stack-document.ts';
import type { BuiltImage } from '../../schemas/stacks/stack-source.ts';
import type { VersionSpec } from '../../schemas/workloads/version.ts';
import { fromAllContainers, mapExtras } from '../../workloads/extra-containers.ts';
import { gpusOf } from '../../workloads/gpu-requests.ts';
import type { Build } from '../mapping/image.ts';

/** Identifies the settings of a build that affect its image. It is the same in every checkout and stack, and has no secret's value. */
export function settingsHashOf(build: Build, root: string): string {
  const { context, dockerfile, dockerfileInline, target, platform, args, labels = {}, secrets = [] } = build;
  const place = context.startsWith('/') ? posix.relative(root, context) : context;
  const pairs = [args, labels].map((record) => Object.entries(record).sort());
  const settings = [place, dockerfile, dockerfileInline, target, platform, pairs, ...secrets.map(({ id }) => id)];
  return createHash('sha256').update(JSON.stringify(settings)).digest('hex');
}

/** Returns, for each build, the first candidate of its service, unless that was built with other settings. */
export const imagesFor = (builds: readonly Build[], candidates: readonly BuiltImage[], root: string): BuiltImage[] =>
  builds.flatMap((build) => {
    const settingsHash = settingsHashOf(build, root);
    const found = candidates.find(({ service }) => service === build.service);
    return found && (found.settingsHash ?? settingsHash) === settingsHash ? { ...found, settingsHash } : [];
  });

/** Checks whether one of the containers of a spec has an image from a repository. */
export const usesRepository = (spec: VersionSpec, repository: string): boolean =>
  fromAllContainers(spec, ({ image }) => [image]).some((image) => image.split(/[:@]/)[0] === repository);

/** Returns the rules of a spec that choose the hosts of its app. */
export function targetOf(app: string, cluster: string | undefined, spec: VersionSpec): BuildTarget {
  const { constraints, allowWorkers } = spec;
  return {
    app,
    ...(cluster && { cluster }),
    ...(constraints && { constraints }),
    ...gpusOf(spec),
    ...(allowWorkers && { allowWorkers }),
  };
}

/** Returns the app of a document that runs the image of a build. */
export function buildTargetIn(document: StackDocument | undefined, { image }: Build): BuildTarget | undefined {
  const app = document?.apps.find(({ spec }) => usesRepository(spec, image));
  return app && targetOf(app.name, app.cluster, app.spec);
}

/** Replaces the repository of each build with its image. */
export function withBuiltImages(
  document: StackDocument,
  builds: readonly Build[],
  images: readonly BuiltImage[],
): StackDocument {
  const built = new Map(builds.map((build) => [build.image, images.find(({ service }) => service === build.service)]));
  const pin = <T extends { readonly image: string }>(container: T): T => ({
    ...container,
    image: built.get(container.image)?.image ?? container.image,
  });
  const apps = document.apps.map(({ spec, ...app }) => ({
    ...app,
    spec: { ...pin(spec), ...mapExtras(spec, pin) },
  }));
  return { ...document, apps };
}
