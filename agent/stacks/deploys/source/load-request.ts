import { posix } from 'node:path';
import { filesOfEntries } from '../../../../protocol/compose/memory-files.ts';
import { noticeOf } from '../../../../protocol/compose/notices.ts';
import type { ProjectFiles } from '../../../../protocol/compose/project.ts';
import { replacesFiles } from '../../../../protocol/compose/source/load-source.ts';
import { hasFiles } from '../../../../protocol/compose/source/stack-source.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { StackDocument, StackNotice } from '../../../../protocol/schemas/stacks/stack-document.ts';
import type { SeedItem } from '../../../../protocol/storage/seed-archive.ts';
import { canonicalJson } from '../../../foundation/lib/core/canonical-json.ts';
import { currentCopy } from '../../../storage/volumes/core/copies.ts';
import { readDatabase } from '../../../storage/volumes/core/database-owners.ts';
import type { PlanContext } from '../../../workloads/apps/api.ts';
import { deployStateOf } from '../../../workloads/apps/core/stacks.ts';
import { declaredDocumentOf, type ForeignOrigin, type StoredSource } from '../core/change-set.ts';
import { notice } from '../core/draft.ts';
import { containerImagesOf, type ImagePin, pinsOf } from '../core/image-pins.ts';
import { variableRisks } from '../core/review/variable-risks.ts';
import { suggestRoute } from '../core/suggest-route.ts';
import type { StacksDeps } from '../deps.ts';
import { withListings } from '../directories.ts';
import { deployedVersion } from '../resolve-document.ts';
import { applyTemplate } from './apply-template.ts';
import { compareSource } from './compare-source.ts';
import { checkLostVariables } from './lost-variables.ts';
import { movedValues } from './moved-values.ts';
import type { DirectoryReader, LoadedRequest, PlanRequest } from './plan-request.ts';
import { loadPromotion } from './promotion.ts';
import { type LoadedStack, StackLoader } from './stack-loader.ts';
import { sourceOf } from './stored-source.ts';

// The part of the stage *load* that reads Compose files. It applies a request to the stack's stored source, and loads the result.
//
// - The files see only each other. No path on this host is read.
// - A restricted actor, such as a coding agent, learns nothing about stored values. It gets no comparison with the stored source,
//   because it could test guesses with that.
// - The result has no document if the files have errors, or if the image of a `build` section is missing.

/** Loads a request that changes a stack's source. */
export async function loadRequest(
  deps: StacksDeps,
  stack: string,
  given: PlanRequest,
  context: PlanContext,
): Promise<LoadedRequest> {
  const isRestricted = Boolean(context.actor.restriction);
  const loader = new StackLoader(deps, stack);
  const { request, review } = await applyTemplate(loader, given, context);
  const promoted = request.promote && loadPromotion(loader, request.promote, request.compose ?? {}, context);
  const loaded = review(promoted?.loaded ?? loader.load(request));
  const { source, document } = loaded;
  const moved = isRestricted ? movedValues(loader, request, loaded) : [];
  // Other notices could quote a part of the value.
  if (moved.length > 0)
    return { source, notices: noticeOf('error', moved, (names) => msg('sources.restricted-value', { names })) };

  const unbuilt = loaded.builds.filter((build) => !source.images.some(({ service }) => service === build.service));
  const missing = request.skipsBuilds ? [] : unbuilt;
  const notices = [
    ...loaded.notices.filter((each) => !isAboutAdoptedDirectory(loader, each)),
    ...missing.map(({ service }) => missingImageError(loader, loaded, service)),
  ];
  const facts = {
    ...factsOf(loaded, unbuilt),
    ...(promoted && { promotion: promoted.promotion }),
    ...(!isRestricted && sourceChangesOf(loader, given, loaded)),
  };
  if (document === undefined || missing.length > 0) return { source, notices, facts };

  const { changes, stored, saved } = loader;
  if (changes && !hasFiles(stored)) {
    const previous = declaredDocumentOf(changes);
    notices.push(...(await checkLostVariables(loader, request, { ...loaded, document }, previous, context.signal)));
  }
  if (!isRestricted) notices.push(...checkIgnoredServices(loader, document));
  const readDirectory = promoted?.readDirectory ?? directoriesOf(request, loaded);
  const pinned = pinImages(stored, request, source, document);
  return {
    source: { ...pinned.source, foreign: foreignOriginOf(given, stored, source) },
    notices: [...notices, ...pinned.notices],
    facts,
    risks: [...(loaded.risks ?? []), ...variableRisks(loaded.deletedVariables)],
    readDirectory,
    document: await withListings(document, request.compose?.directories ?? [], readDirectory),
    settingsId: saved.id ?? '',
    pins: [...runningImagesOf(loader, given), ...pinned.pins],
    unbuilt: [...unbuilt.map(({ image }) => image), ...(request.takeover?.missingImages ?? [])],
  };
}

/** Checks whether a notice says that a directory is copied to its volume, although that volume is the adopted directory itself. */
function isAboutAdoptedDirectory({ deps, stack }: StackLoader, { codedDetail }: StackNotice): boolean {
  if (codedDetail?.code !== 'mapping.seeded') return false;
  return currentCopy(deps.records, stack, String(codedDetail.params?.volume))?.directory !== undefined;
}

/** Returns the error for a service that has no image, or only one that was built with other settings. */
function missingImageError({ stack, stored }: StackLoader, { project }: LoadedStack, service: string): StackNotice {
  const isStale = stored.images.some((image) => image.service === service);
  const message = isStale ? msg('sources.image-stale', { service, stack }) : msg('stacks.build-needs-cli');
  return notice('error', message, project?.locate(['services', service, 'build']));
}

/** Returns what the plan tells a client about the files, so that it can build images, ask for variables and offer a route. */
function factsOf(loaded: LoadedStack, unbuilt: LoadedStack['builds']) {
  const { unsetVariables } = loaded;
  return {
    ...(unbuilt.length > 0 && { builds: unbuilt.map(({ service }) => service) }),
    ...(unsetVariables.length > 0 && { unsetVariables }),
    ...suggestRoute(loaded),
  };
}

/** Says what a user's request changes in the stored source. A commit is not compared. */
function sourceChangesOf(loader: StackLoader, { compose, tree }: PlanRequest, { source, document }: LoadedStack) {
  return document && compose && !tree ? compareSource(loader, source, compose) : {};
}

/** Returns the images of a promotion or an adoption that replace those in the files, and the source that remembers them. */
function pinImages(stored: StoredSource, request: PlanRequest, source: StoredSource, document: StackDocument) {
  const { pull, promote, takeover } = request;
  const promoted = pull && !promote ? [] : (source.promoted?.images ?? []);
  const adopted = takeover?.pins ?? keptImagesOf(stored, request, document);
  const adoptedImages = adopted.filter(({ repository }) => repository !== undefined);
  const noteOf = ({ app: name, image }: ImagePin) => notice('note', msg('stacks.adopted-image', { name, image }));
  return {
    pins: [...promoted, ...adopted],
    notices: takeover ? [] : adopted.map(noteOf),
    source: {
      ...source,
      promoted: source.promoted && { ...source.promoted, images: promoted },
      adoptedImages: adoptedImages.length > 0 ? adoptedImages : undefined,
    },
  };
}

/** Returns the content of a directory, unless only a part of it is known. */
function itemsOf(files: ProjectFiles, directory: string): SeedItem[] | undefined {
  const items: SeedItem[] = [];
  const queue = ['.'];
  for (const path of queue) {
    const full = posix.join(directory, path);
    const stat = files.stat(full);
    if (stat === undefined || stat.isPartial || stat.kind === 'other') return undefined;
    const { kind, mode, uid = 0, gid = 0 } = stat;
    const content = kind === 'file' ? files.read(full) : undefined;
    items.push({
      entry: { path, kind, mode, uid, gid, content: '', sizeBytes: content?.length ?? 0 },
      body: content ? [content] : [],
    });
    if (kind === 'directory') queue.push(...files.list(full).map((name) => posix.join(path, name)));
  }
  return items;
}

/** Reads the directories of a request. A client that lists them also imports them. */
function directoriesOf(request: PlanRequest, { source, project }: LoadedStack): DirectoryReader {
  const { tree, compose: { directories } = {} } = request;
  return (path) => {
    const full = posix.resolve(project?.directory ?? source.root, path);
    if (request.itemsOf) return request.itemsOf(posix.relative(source.root, full) || '.');
    return directories ? undefined : itemsOf(tree ?? filesOfEntries(source.files, source.root), full);
  };
}

/** A change of variables must not also deploy a tag that has moved, or undo a manual upgrade. */
function runningImagesOf(
  { deps, stack, changes }: StackLoader,
  { compose = {}, tree, promote, pull, template }: PlanRequest,
): ImagePin[] {
  const { set = {}, setFromText, unset = [] } = compose;
  const isEdit = Object.keys(set).length + unset.length > 0 || setFromText;
  const isSettled = deployStateOf(deps.records, stack)?.attemptId === undefined;
  if (!isEdit || !isSettled || promote || pull || template || replacesFiles({ ...compose, tree })) return [];
  return (changes?.document.apps ?? []).flatMap(({ name, spec, imageInFile: image = spec.image }) => {
    const version = deployedVersion(deps, stack, name);
    return version ? pinsOf([{ name, spec: { ...spec, image } }], containerImagesOf(name, version)) : [];
  });
}

/** Returns the adopted images that the files still name. */
const keptImagesOf = (
  { adoptedImages = [] }: StoredSource,
  request: PlanRequest,
  { apps }: StackDocument,
): ImagePin[] =>
  adoptedImages.filter(({ app, container, inFile }) => {
    const { spec, pull = request.pull } = apps.find(({ name }) => name === app) ?? {};
    return (
      spec &&
      !pull &&
      containerImagesOf(app, { spec }).some((each) => each.container === container && each.image === inFile)
    );
  });

/**
 * Returns who wrote the files of a request, unless that is its user. Files stay foreign until a user has replaced them all.
 *
 * @param loaded has the origin of the stored or promoted source
 */
function foreignOriginOf(request: PlanRequest, stored: StoredSource, loaded: StoredSource): ForeignOrigin | undefined {
  const { template, tree, repository = '', compose = {} } = request;
  if (tree) return { type: 'git', name: repository };
  if (template) return { type: 'template', name: template.id };
  const old = new Set(stored.files.flatMap((file) => (!file.holds && file.contentBase64) || []));
  const hasOldFile = loaded.files.some(({ contentBase64 = '' }) => old.has(contentBase64));
  return !replacesFiles(compose) || loaded.template || hasOldFile ? loaded.foreign : undefined;
}

/** Returns what a document says about the container of a service, including the values of its secrets. */
function definitionOf({ apps, secrets = [] }: StackDocument, service: string): string | undefined {
  const spec = apps.find(({ name }) => name === service)?.spec;
  const values = spec?.secrets?.map((used) => secrets.find(({ name }) => name === used.name)?.valueBase64 ?? '');
  return spec && canonicalJson([spec, values ?? []]);
}

/** Warns of each service that has become a database, if it differs from the last deploy. Its user expects that to have an effect. */
function checkIgnoredServices(loader: StackLoader, document: StackDocument): StackNotice[] {
  const { deps, stack, changes } = loader;
  const ignored = document.apps.filter(({ name }) => readDatabase(deps.records, stack, name)?.isAdopted);
  const deployed = sourceOf(changes);
  // The stored document lacks these services, so its source is loaded again.
  const before = ignored.length > 0 && hasFiles(deployed) ? loader.load({}, deployed).document : undefined;
  return ignored
    .filter(({ name }) => before && definitionOf(before, name) !== definitionOf(document, name))
    .map(({ name, at }) =>
      notice('warning', msg('databases.service-changed', { name, database: `${stack}/${name}` }), at),
    );
}
