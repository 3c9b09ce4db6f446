import type { Digest } from '../../../../../protocol/digest.ts';
import { fromDetail, msg } from '../../../../../protocol/messages/message.ts';
import type { Message } from '../../../../../protocol/messages/template.ts';
import type { Build, BuildRecord } from '../../../../../protocol/schemas/stacks/build.ts';
import type { BuildRecipe, BuildTarget } from '../../../../../protocol/schemas/stacks/build-definition.ts';
import type { Push } from '../../../../../protocol/schemas/stacks/git-stack.ts';
import type { BuiltImage } from '../../../../../protocol/schemas/stacks/stack-source.ts';
import type { CatalogView } from '../../../../foundation/catalog/core/verdict.ts';
import { manifestRecords } from '../../../../images/registry/records.ts';
import type { PushBuild } from '../../../deploys/git-records.ts';
import { isActive } from '../../core/progress.ts';
import { buildsOf } from '../../core/queue.ts';
import { buildRecords } from '../../records.ts';

type Image = NonNullable<PushBuild['image']>;

/** An image that one or more services of a commit build. */
export interface WantedImage extends Pick<BuildRecord, 'secretSources'> {
  /** Identifies it within a commit. */
  readonly key: string;
  readonly services: string[];
  readonly recipe: BuildRecipe;
  readonly repository: string;
  readonly runsOn?: BuildTarget | undefined;
  /** An image with one of these input hashes is up to date. */
  readonly hashes: readonly string[];
  readonly noCache: boolean;
  readonly hasDockerfile: boolean;
}

/** It has an image for each service, a build that is under way, or neither. */
export interface ImageChoice extends WantedImage {
  readonly images: readonly BuiltImage[];
  readonly build?: PushBuild;
}

interface Known {
  readonly stack: string;
  /** Those of the stack's source, and then those of its parent's. */
  readonly deployed: readonly BuiltImage[];
  /** The builds that the stack's pushes have started. */
  readonly started: readonly PushBuild[];
  /** Whether `started` belongs to the push that is being planned. */
  readonly isSamePush: boolean;
}

/** The warnings that a build lacks a secret, which is a likely cause of its failure. */
const SECRET_HINT = /^(previews\.no-build-secrets|detect\.secret-)/;

const readBuild = (view: CatalogView, stack: string, { buildId: id }: Pick<PushBuild, 'buildId'>): Build | undefined =>
  view.get(buildRecords.key({ stack, id }));

export function isUnderWay(view: CatalogView, stack: string, started: Pick<PushBuild, 'buildId'>): boolean {
  const build = readBuild(view, stack, started);
  return build !== undefined && isActive(build);
}

/** Returns why a push fails because of one of its builds, if it does. */
export function buildFailureOf(
  view: CatalogView,
  stack: string,
  { builds, commit, notices }: Push,
): Message | undefined {
  const hints = notices.filter(({ codedDetail }) => SECRET_HINT.test(codedDetail?.code ?? '')).map(fromDetail);
  for (const { services, buildId: id } of builds) {
    const { state, source, detail = '', codedDetail } = readBuild(view, stack, { buildId: id }) ?? {};
    // A build that was taken over from an earlier push is repeated, because a force push may have removed its commit.
    if (state === 'cancelled' || (state === 'failed' && source?.type === 'git' && source.commit === commit)) {
      const failure = msg('pushes.build-failed', { services, id, reason: fromDetail({ detail, codedDetail }) });
      return state === 'failed' && hints.length > 0 ? msg('common.lines', { lines: [failure, ...hints] }) : failure;
    }
  }
  return undefined;
}

function imageOf(build: Build | undefined): Image | undefined {
  if (build?.state !== 'succeeded' || build.result?.commit === undefined) return undefined;
  const { digest, commit, inputHash, baseImages } = build.result;
  return { image: `${build.repository}@${digest}`, commit, baseImages, ...(inputHash && { inputsHash: inputHash }) };
}

/** Checks that an image has reached this member's catalog, and that the registry has not deleted it. */
export function isStored(view: CatalogView, { image }: Image): boolean {
  const [repository = '', digest] = image.split('@');
  return view.get(manifestRecords.key(repository, digest as Digest)) !== undefined;
}

/** Decides where an image comes from. A service prefers the image that it runs, because any other would restart it. */
export function chooseImage(
  view: CatalogView,
  wanted: WantedImage,
  { stack, deployed, started, isSamePush }: Known,
): ImageChoice {
  const { key, services, hashes } = wanted;
  const forServices = (pick: (service: string) => Image) =>
    services.map((service): BuiltImage => {
      const { image, commit, inputsHash, baseImages = [] } = pick(service);
      return { service, image, baseImages, ...(commit && { commit }), ...(inputsHash && { inputsHash }) };
    });
  const own = isSamePush ? started.find((each) => each.key === key) : undefined;
  const built = own && (own.image ?? imageOf(readBuild(view, stack, own)));
  if (own && built) return { ...wanted, images: forServices(() => built), build: { ...own, image: built } };
  const isCurrent = (image: Image) => hashes.includes(image.inputsHash ?? '') && isStored(view, image);
  const kept = deployed.filter(isCurrent);
  const earlier =
    kept[0] ??
    buildsOf(view, { stack })
      .flatMap((build) => imageOf(build) ?? [])
      .findLast(isCurrent);
  if (earlier)
    return { ...wanted, images: forServices((name) => kept.find(({ service }) => service === name) ?? earlier) };
  const running = started.find(
    (each) => (each === own || hashes.includes(each.hash ?? '')) && isUnderWay(view, stack, each),
  );
  return { ...wanted, images: [], ...(running && { build: { ...running, key } }) };
}
