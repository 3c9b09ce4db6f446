import { posix } from 'node:path';
import { entryNamesOf } from '../../../../protocol/compose/loader/read-env-files.ts';
import { DEFAULT_ROOT, filesOfEntries } from '../../../../protocol/compose/memory-files.ts';
import { noticeOf } from '../../../../protocol/compose/notices.ts';
import type { ProjectFiles } from '../../../../protocol/compose/project.ts';
import { isEnvFileName } from '../../../../protocol/compose/source/file-recorder.ts';
import { hasFiles, type StackSource, type StoredFile } from '../../../../protocol/compose/source/stack-source.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { StackNotice } from '../../../../protocol/schemas/stacks/stack-document.ts';
import type { ComposeSource, Promotion } from '../../../../protocol/schemas/stacks/stack-source.ts';
import { type SeedItem, unpackSeed } from '../../../../protocol/storage/seed-archive.ts';
import { seedsOf } from '../../../storage/archives/core/seeds.ts';
import { linksOf } from '../../../traffic/network/core/database-links.ts';
import type { PlanContext } from '../../../workloads/apps/api.ts';
import { declaredDocumentOf } from '../core/change-set.ts';
import { planPromoted, withOwnSettings } from '../core/promoted.ts';
import type { DirectoryReader } from './plan-request.ts';
import { type Origin, readOrigin } from './promotion-origin.ts';
import { keptRoutesOf, type LoadedStack, type StackLoader, withoutRoutes } from './stack-loader.ts';

const privateFilesOf = ({ files }: StackSource) =>
  new Map(files.flatMap((file) => (file.holds ? [[file.path, file]] : [])));

/** Serves the origin's files without its env files and secrets. A directory lists the target's own in their place. */
function treeOf({ source }: Origin, own: ReadonlyMap<string, StoredFile>): ProjectFiles {
  const { root = DEFAULT_ROOT, files } = source;
  const shared = filesOfEntries(
    files.filter(({ path, holds }) => !holds && !own.has(path)),
    root,
  );
  return {
    ...shared,
    list: filesOfEntries(
      files.filter(({ path, holds }) => !holds || own.has(path)),
      root,
    ).list,
  };
}

/** Adds what the target needs to load the files: the names in the origin's env files, and the variables in the names of images. */
function withStandIns(target: StackSource, { source }: Origin, { set = {} }: ComposeSource): StackSource {
  const own = privateFilesOf(target);
  const textOf = (file: StoredFile | undefined) => Buffer.from(file?.contentBase64 ?? '', 'base64').toString();
  const given = new Set([
    ...Object.keys(set),
    ...target.variables.flatMap(({ name, origin }) => (origin === 'set' ? name : [])),
  ]);
  const listed = new Set<string>();
  const envFiles = source.files.flatMap((file) => {
    const old = own.get(file.path);
    if (!file.isOfService || old?.holds === 'secret') return [];
    const present = new Set(entryNamesOf(textOf(old)));
    const names = entryNamesOf(textOf(file)).filter((name) => !old || (given.has(name) && !present.has(name)));
    for (const name of names) listed.add(name);
    return { ...(old ?? file), contentBase64: Buffer.from([textOf(old), ...names].join('\n')).toString('base64') };
  });
  // If an env file was renamed, its names get the values of the target's old one.
  const variables = target.variables.map((each) =>
    each.origin === 'file' && listed.has(each.name) ? ({ ...each, origin: 'kept', isKeepable: true } as const) : each,
  );
  const isSet = (name: string) => target.variables.some((each) => each.name === name && each.origin !== 'unset');
  const tags = source.variables.flatMap(({ name, value, isImageOnly, isSecret }) =>
    isImageOnly && !isSecret && value && !isSet(name)
      ? ({ name, value, origin: 'kept', isUsed: true, isKeepable: true } as const)
      : [],
  );
  return { ...target, files: [...target.files, ...envFiles], variables: [...variables, ...tags] };
}

/** Reads directories as the user supplied them to the origin, without what its apps wrote, and with the target's private files. */
function directoriesOf(
  { deps, stored }: StackLoader,
  origin: Origin,
  loaded: LoadedStack,
  { signal }: PlanContext,
): DirectoryReader {
  const { from } = origin.promotion;
  const own = privateFilesOf(stored);
  const foreign = privateFilesOf(origin.source);
  async function* read(id: string, directory: string): AsyncGenerator<SeedItem> {
    for await (const item of unpackSeed(deps.seeds.open(from, id, signal))) {
      const path = posix.relative(
        loaded.source.root,
        posix.resolve(loaded.project?.directory ?? '/', directory, item.entry.path),
      );
      const isPrivate =
        own.has(path) || foreign.has(path) || origin.source.secretPaths?.includes(path) || isEnvFileName(path);
      const body = Buffer.from(own.get(path)?.contentBase64 ?? '', 'base64');
      if (item.entry.kind !== 'file' || !isPrivate) yield item;
      else if (own.has(path)) yield { entry: { ...item.entry, sizeBytes: body.length }, body: [body] };
    }
  }
  return (path) => {
    const volume = origin.document.volumes?.find(({ source }) => source?.path === path);
    if (volume?.seed === undefined) return undefined;
    const seed = seedsOf(deps.records, from, volume.name).find(
      ({ digest }) => digest === volume.source?.listing?.digest,
    );
    if (seed === undefined) throw new ShoalError('conflict', msg('sources.directory-gone', { path, from }));
    return read(seed.id, path);
  };
}

/** Reports the values that the origin has and the target lacks. The target must not fall back to a default that it never chose. */
function checkValues(
  { stack, stored, deps }: StackLoader,
  origin: Origin,
  loaded: LoadedStack,
  { unset = [] }: ComposeSource,
): StackNotice[] {
  const { from } = origin.promotion;
  const linkedIn = (stack: string) => linksOf(deps.records, stack).map(({ env }) => env);
  const settled = new Set([
    ...unset,
    ...linkedIn(stack),
    ...stored.variables.map(({ name }) => name),
    ...loaded.source.variables.flatMap(({ name, value }) => (value === undefined ? [] : name)),
  ]);
  const lacking = origin.source.variables.flatMap(({ name, value, isUsed }) =>
    value && isUsed && !settled.has(name) ? name : [],
  );
  const isNeeded = (name: string) => !hasFiles(stored) || loaded.unsetVariables.includes(name);
  const own = privateFilesOf(loaded.source);
  const withheld = [...privateFilesOf(origin.source).keys()].filter((path) => !own.has(path));
  // The mapping turns the mount of a missing file into an empty volume.
  const mounted = (loaded.document?.volumes ?? []).flatMap(({ source }) =>
    source ? posix.relative(loaded.source.root, posix.resolve(loaded.project?.directory ?? '/', source.path)) : [],
  );
  return [
    ...noticeOf('error', lacking.filter(isNeeded), (names) =>
      msg('sources.target-needs-values', { names, from, stack }),
    ),
    ...noticeOf(
      'warning',
      lacking.filter((name) => !isNeeded(name)),
      (names) => msg('sources.target-lacks-values', { names, from, stack }),
    ),
    ...noticeOf(
      'error',
      withheld.filter((path) => mounted.includes(path)),
      (names) => msg('sources.target-needs-files', { names, stack }),
    ),
    ...noticeOf(
      'warning',
      [...new Set(linkedIn(from))].filter((name) => !settled.has(name)),
      (names) => msg('links.not-promoted', { names, from, stack }),
    ),
    ...noticeOf('note', withheld, (names) => msg('sources.files-withheld', { names })),
  ];
}

/** Returns the Compose files to merge. An override file for one environment must neither be dropped nor reach another by accident. */
function composeFilesOf({ stored, stack }: StackLoader, origin: Origin, { composeFiles }: ComposeSource): string[] {
  const names = stored.composeFiles
    .slice(1)
    .filter((path) => !origin.source.files.some((file) => file.path === posix.normalize(path)));
  if (composeFiles === undefined && names.length > 0)
    throw new ShoalError('conflict', msg('sources.other-compose-files', { names, stack, from: origin.promotion.from }));
  return [...(composeFiles ?? origin.source.composeFiles)];
}

/** Loads the files and images of another stack with the target's own values. The caller must have checked the rights on both. */
export function loadPromotion(loader: StackLoader, promotion: Promotion, compose: ComposeSource, context: PlanContext) {
  const { stored, changes, stack } = loader;
  const { from } = promotion;
  if (
    from === stack ||
    (compose.files ?? compose.entries ?? compose.keepFiles ?? compose.images ?? compose.directories)
  )
    throw new ShoalError('invalid-request', msg('sources.invalid-promotion'));
  if (changes && !hasFiles(stored)) throw loader.noFiles();
  const origin = readOrigin(loader.deps, promotion);
  const { root = DEFAULT_ROOT, images, commit, profiles, foreign } = origin.source;
  const request = {
    tree: treeOf(origin, privateFilesOf(stored)),
    compose: {
      ...compose,
      root,
      composeFiles: composeFilesOf(loader, origin, compose),
      images: images.map(({ settingsHash: _, ...image }) => image),
    },
  };
  const loaded = loader.load(request, {
    ...withStandIns(stored, origin, loader.check(compose)),
    ...(!changes && stored.profiles.length === 0 && { profiles }),
  });
  const apps = {
    loaded: loaded.document?.apps ?? [],
    origin: origin.document.apps,
    previous: changes ? declaredDocumentOf(changes).apps : [],
  };
  const promoted = withoutRoutes(planPromoted(apps, origin.images), compose);
  const untested = apps.loaded.flatMap(({ name }) => (origin.images.some(({ app }) => app === name) ? [] : name));
  const otherArguments = loaded.source.images.flatMap(({ service, settingsHash }) =>
    images.some((each) => each.service === service && each.settingsHash !== settingsHash) ? service : [],
  );
  const scaled = promoted.apps.flatMap(({ name, scale }) => (scale ? name : []));
  const notices = [
    ...origin.notices,
    ...loaded.notices,
    ...checkValues(loader, origin, loaded, compose),
    ...noticeOf('warning', untested, (names) => msg('sources.untested', { names, from })),
    ...noticeOf('warning', otherArguments, (names) => msg('sources.other-arguments', { names, from, stack })),
    ...noticeOf('warning', promoted.foreign, (names) => msg('sources.foreign-routes', { names, from })),
    ...noticeOf('note', keptRoutesOf(promoted), (names) => msg('sources.own-routes', { names, stack })),
    ...noticeOf('note', scaled, (names) => msg('sources.own-replicas', { names, stack })),
  ];
  const document = loaded.document && withOwnSettings(loaded.document, promoted);
  return {
    loaded: { ...loaded, document, notices, source: { ...loaded.source, commit, promoted, foreign } },
    promotion: origin.promotion,
    readDirectory: directoriesOf(loader, origin, loaded, context),
  };
}
