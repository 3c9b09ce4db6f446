import { posix } from 'node:path';
import { msg } from '../../messages/message.ts';
import type { StackDocument, StackNotice } from '../../schemas/stacks/stack-document.ts';
import type { ComposeSource, SourceEntry } from '../../schemas/stacks/stack-source.ts';
import { loadProject } from '../load-project.ts';
import { hasDefaultName } from '../loader/discover-project.ts';
import { type Build, mapProject } from '../map-project.ts';
import { projectNameOf } from '../mapping/names.ts';
import { isRouteOf } from '../mapping/routes.ts';
import { DEFAULT_ROOT, entriesOfTexts, filesOfEntries } from '../memory-files.ts';
import { noticeOf } from '../notices.ts';
import type { Project, ProjectFiles, Usage } from '../project.ts';
import { imagesFor, withBuiltImages } from './built-images.ts';
import { type DeletedVariable, findDeletedVariables } from './deleted-variables.ts';
import { FileRecorder } from './file-recorder.ts';
import { applySettings } from './settings.ts';
import type { StackSource, StoredFile } from './stack-source.ts';
import {
  exposedSecrets,
  loadOptionsOf,
  reportVariables,
  variablesAfter,
  withCurrentOrigins,
  withoutBlanks,
} from './variables.ts';

/** A change to a source, whose settings have been checked. */
export interface SourceChange extends ComposeSource {
  /** Stands in for `files`: the client's disk, or a commit. */
  readonly tree?: ProjectFiles | undefined;
  /** The commit of `tree`. What a commit lacks was deleted, so only env files and secrets come from the stored files. */
  readonly commit?: string | undefined;
}

interface Target {
  readonly stack: string;
  readonly stackId?: string;
  readonly hasSecret: (name: string) => boolean;
  readonly isVolume?: (path: string) => boolean;
  readonly linkedVariables?: readonly string[] | undefined;
}

export interface LoadedSource {
  /** It is incomplete, and must not be stored, if there is no document. */
  readonly source: StackSource & { readonly root: string };
  readonly project?: Project | undefined;
  /** Absent if a notice is an error. A service whose image is not in `source.images` names only its repository. */
  readonly document?: StackDocument | undefined;
  readonly builds: readonly Build[];
  readonly usage: Usage;
  /** What the loader and the mapping say about the files. */
  readonly notices: readonly StackNotice[];
  /** What differs from the stored source, or is taken from it. */
  readonly changes: readonly StackNotice[];
  /** A user must confirm these. */
  readonly deletedVariables: readonly DeletedVariable[];
}

/** Checks whether a change has a whole source, and not only edits of the stored one. */
export const replacesFiles = ({ tree, files, entries, keepFiles }: SourceChange): boolean =>
  (tree ?? files ?? entries) !== undefined && !keepFiles;

/** Returns the files of a change, and the stored ones that may stand in for those that it lacks. */
function selectFiles(source: StackSource, change: SourceChange, root: string) {
  const normalize = (path: string) => posix.relative(root, posix.resolve(root, path)) || '.';
  const removed = new Set(change.removeFiles?.map(normalize));
  const stored = new Map(source.files.flatMap((file) => (removed.has(file.path) ? [] : [[file.path, file]])));
  // Text has no mode or owner, and an edited script must stay executable.
  const texts = entriesOfTexts(change.files ?? {}).map((entry): SourceEntry => {
    const old = stored.get(normalize(entry.path));
    return old?.kind === 'file' ? { ...entry, mode: old.mode, uid: old.uid ?? 0, gid: old.gid ?? 0 } : entry;
  });
  const sent = [...texts, ...(change.entries ?? [])].map((entry) => ({ ...entry, path: normalize(entry.path) }));
  if (!replacesFiles(change)) return { sent, given: filesOfEntries([], root), spare: [...stored.values(), ...sent] };
  const isSpare = ({ path, holds }: StoredFile) => holds || (change.commit === undefined && !hasDefaultName(path));
  return { sent, given: change.tree ?? filesOfEntries(sent, root), spare: [...stored.values()].filter(isSpare) };
}

/** Says what has happened to the env files that give the project its variables. See `withCurrentOrigins`. */
function envFileOf(usage: Usage, stored: readonly StoredFile[], isSent: (path: string) => boolean) {
  const read = usage.envPaths.filter((path) => usage.envFiles.has(path));
  if (read.length > 0) return read.some(isSent) ? 'sent' : undefined;
  return stored.some(({ isOfService }) => isOfService === false) ? 'lost' : undefined;
}

/** A stored route outlives its service, whose profile may be off. A route of the request must name an active service. */
function selectRoutes({ model, inactive }: Project, { routes }: StackSource, change: SourceChange) {
  const isOf = (keys: readonly string[], text: string) => keys.some((key) => isRouteOf(text, key));
  const active = routes.filter(
    (text) => change.routes?.includes(text) || isOf(Object.keys(model.services ?? {}), text),
  );
  return { active, orphans: routes.filter((text) => !active.includes(text) && !isOf(inactive, text)) };
}

/** Reads the mounted directories that came with a request, so that they are stored and a later request can edit one file. */
function readDirectories(files: ProjectFiles, { directory }: Project, { volumes = [] }: StackDocument): void {
  const paths = new Set(volumes.flatMap(({ seed }) => (seed ? posix.resolve(directory, seed.directory) : [])));
  for (const path of paths) {
    const { kind, isPartial } = files.stat(path) ?? {};
    if (kind === 'file') files.read(path);
    else if (!isPartial) for (const name of files.list(path)) paths.add(posix.join(path, name));
  }
}

/** Loads a stored source with some of its parts replaced. The CLI and the agent both use it, so they read the same files. */
export function loadSource(stored: StackSource, change: SourceChange, target: Target): LoadedSource {
  const { stack, stackId = stack } = target;
  const base = applySettings(stored, change);
  const isReplaced = replacesFiles(change);
  const root = posix.resolve((isReplaced ? change.root : base.root) ?? DEFAULT_ROOT);
  const { sent, given, spare } = selectFiles(base, change, root);
  const files = new FileRecorder(root, given, spare);
  const isRenamed =
    isReplaced && !change.composeFiles && !change.commit && !base.composeFiles.some((path) => files.isGiven(path));
  const options = { composeFiles: isRenamed ? [] : base.composeFiles, envFiles: change.envFiles ?? base.envFiles };
  const environment = withoutBlanks(base.variables, change.variables ?? {});
  const load = (variables: StackSource['variables']) =>
    loadProject({
      ...options,
      ...loadOptionsOf(variables, environment),
      files,
      workingDirectory: root,
      profiles: base.profiles,
      name: projectNameOf(stackId),
      linkedVariables: target.linkedVariables,
    });
  const first = load(base.variables);
  const isSent = (path: string) => files.isGiven(path) || sent.some((each) => posix.resolve(root, each.path) === path);
  const current = withCurrentOrigins(base.variables, environment, first.usage, envFileOf(first.usage, spare, isSent));
  const isSame = current.every((each, index) => each === base.variables[index]);
  const { project, usage, notices } = isSame ? first : load(current);

  const routes = project && selectRoutes(project, base, change);
  const searchedFiles = new FileRecorder(root, given, spare);
  const mapped = project && mapProject(project, { ...target, files, searchedFiles, routes: routes?.active });
  const { document, builds = [] } = mapped ?? {};
  if (project && document && !change.tree) readDirectories(files, project, document);
  const source = {
    ...base,
    ...options,
    root,
    files: files.recorded(usage),
    variables: variablesAfter(current, environment, usage),
    images: imagesFor(builds, [...(change.images ?? []), ...base.images], root),
    passesAll: usage.passesAll === true,
    secretPaths: [...usage.secretPaths].flatMap((path) => (path ? posix.relative(root, path) : [])),
    commit: isReplaced || sent.length > 0 ? change.commit : base.commit,
  };

  const inRequest = [...usage.envFiles].flatMap(([path, values]) =>
    // An entry such as `KEY=${KEY}` gives no value.
    files.isGiven(path) ? [...values].filter(([, value]) => Buffer.from(files.read(path) ?? []).includes(value)) : [],
  );
  const exposed = exposedSecrets(
    current,
    source.variables,
    new Map([...inRequest, ...Object.entries(change.set ?? {}), ...environment]),
  );
  // Other notices could quote the value.
  const refusal = noticeOf('error', exposed, (names) => msg('sources.secret-sealed', { names }));
  if (refusal.length > 0) return { source, usage, builds: [], notices: refusal, changes: [], deletedVariables: [] };

  const paths = new Set(source.files.flatMap(({ path, kind }) => (kind === 'file' ? path : [])));
  const kept = source.files.filter(({ path }) => isReplaced && paths.has(path) && !files.isGiven(path));
  // Deleting an env file from a repository may be meant to hide its values or to remove them, so the user must say which.
  const deleted = change.tree && change.commit ? [...usage.envFiles].filter(([path]) => !files.isGiven(path)) : [];
  const leftOver = source.variables.flatMap(({ name, origin }) =>
    origin === 'file' && deleted.some(([, values]) => values.has(name)) ? name : [],
  );
  const unread = isReplaced ? [] : sent.flatMap(({ path }) => (paths.has(path) ? [] : path));
  const dropped = stored.composeFiles.filter((path) => !paths.has(posix.normalize(path)));
  const deletedVariables = findDeletedVariables({ files: base.files, variables: current }, source, usage);
  const deletedNames = new Set(deletedVariables.map(({ name }) => name));
  const others = source.variables.filter(({ name }) => !deletedNames.has(name));
  const changes = [
    ...reportVariables(stack, base.variables, others, change.variables ?? {}),
    ...noticeOf('warning', routes?.orphans ?? [], (names) => msg('sources.route-orphaned', { names, stack })),
    ...noticeOf(
      kept.every(({ holds }) => holds) ? 'note' : 'warning',
      kept.map(({ path }) => path),
      (names) => msg('sources.files-kept', { names }),
    ),
    ...noticeOf('warning', leftOver, (names) => msg('sources.values-left-over', { names, stack })),
    ...noticeOf('warning', dropped, (names) => msg('sources.files-dropped', { names })),
    ...noticeOf('warning', unread, (names) => msg('sources.files-unread', { names })),
  ];
  return {
    source,
    project,
    usage,
    builds,
    document: document && withBuiltImages(document, builds, source.images),
    notices: [...notices, ...(mapped?.notices ?? [])],
    changes: document ? changes : [],
    deletedVariables,
  };
}
