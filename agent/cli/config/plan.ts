import { usageError } from '../cli-error.ts';
import type { Api } from '../client/api.ts';
import { type Kind, keysOf, type Live } from './kind.ts';
import { hasPolicy, protectedFirst, routeKind } from './kinds/app-routes.ts';
import { entryKinds } from './kinds/index.ts';
import { stackKind } from './kinds/stacks.ts';
import { planManualChanges, withOwnReplicas } from './manual-changes.ts';
import { hasSection, Mesh } from './mesh.ts';
import { Planner, type PlanOptions } from './planner.ts';
import type { Entry } from './read-entry.ts';
import { type Config, invalidFiles } from './read-files.ts';
import type { Step } from './step.ts';
import { unknownHostIn } from './unknown-hosts.ts';
import { exportedValues, isHidden, readEntries } from './values.ts';

/*
 * Plans the steps of `shoal apply`. Planning changes nothing, and reports all errors at once.
 *
 * - Entries are created and updated in the order of `entryKinds`, so that a volume exists before the app that mounts it.
 * - An entry that the mesh has and the files lack is deleted only with `--prune`, and only if the files cover it: it is
 *   in their scope, or inside a stack or team that they describe. Partial files cover nothing.
 * - Deletions come last, in reverse order. A kind with `isPrunedFirst` is the exception: an old route is deleted before
 *   new routes are added, because one of them may need its address.
 * - A name that the mesh lacks may be a misspelling, so nothing is pruned from the list that has it.
 * - No route is served before its policy. See `kinds/app-routes.ts`.
 *
 * `planner.ts` decides what happens to each single entry, and `manual-changes.ts` undoes the changes that no entry describes.
 */

export interface Plan {
  readonly steps: readonly Step[];
  /** What differs from the files and stays so, each with its reason. */
  readonly notes: readonly string[];
  /** Whether the mesh has a change by hand that the steps do not undo, such as a rollback. */
  readonly hasHeld: boolean;
}

/** What the mesh has of each kind, in the order of `entryKinds`. It is undefined for a kind that the caller may not list. */
type LiveEntries = ReadonlyMap<Kind, readonly Live[] | undefined>;

/** An entry that the files cover and do not have. */
interface Extra {
  readonly kind: Kind;
  readonly live: Live;
  readonly keys: readonly string[];
}

/** Compares files with a mesh. @throws CliError that lists every error, before anything is changed */
export async function planApply(api: Api, config: Config, options: PlanOptions): Promise<Plan> {
  const mesh = await readMesh(api, config, options);
  if (options.prune) checkCanPrune(config, mesh);
  const found = await readLiveEntries(config, mesh);

  const planner = new Planner(mesh, options);
  const { known, lists } = await checkNames(planner, config, found, mesh);
  const extras = findExtras(config, found, mesh).filter(({ keys }) => !lists.some((list) => isBelow(keys, list)));
  const removals = await planRemovals(planner, extras, options);
  const { first = [], last = [] } = Object.groupBy(removals, ({ kind }) => (kind.isPrunedFirst ? 'first' : 'last'));
  for (const [kind, liveEntries] of found) {
    planner.steps.push(...first.filter((step) => step.kind === kind));
    const entries = known.filter((entry) => entry.kind === kind);
    await planEntries(planner, await withOwnReplicas(entries, mesh), liveEntries);
    if (kind === routeKind) await planManualChanges(planner, known, mesh);
  }
  if (planner.errors.length > 0) throw invalidFiles(planner.errors, planner.exitCode);
  return { steps: [...protectedFirst(planner.steps), ...last], notes: planner.notes, hasHeld: planner.hasHeld };
}

const idOf = (keys: readonly string[]): string => JSON.stringify(keys);

/** Returns the top-level key under which a kind is written, such as `stacks`. */
const sectionOf = ({ path }: Kind): string | undefined => path.split('/')[0];

function readMesh(api: Api, { scope, entries }: Config, { prune }: PlanOptions): Promise<Mesh> {
  const stacks = entries.flatMap(({ kind, names }) => (kind === stackKind ? names : []));
  const routesWithPolicy = entries.flatMap(({ kind, names, values }) =>
    kind === routeKind && hasPolicy(values) ? { names, targetPort: Number(values.targetPort) } : [],
  );
  const isPruning = prune === true;
  return Mesh.read(api, { scope: scope === 'partial' ? undefined : scope, stacks, isPruning, routesWithPolicy });
}

const isBelow = (keys: readonly string[], parent: readonly string[]): boolean =>
  parent.every((key, depth) => key === keys[depth]);

/** Reports the entries with an unknown name. Returns the entries that are not below one, and the lists that have such a name. */
async function checkNames(planner: Planner, { entries }: Config, found: LiveEntries, mesh: Mesh) {
  const skipped: string[][] = [];
  const lists: (readonly string[])[] = [];
  const isSkipped = ({ kind, names }: Entry) => skipped.some((keys) => isBelow(keysOf(kind, names), keys));
  for (const [kind, all = []] of found) {
    const byNames = new Map(all.map((live) => [idOf(live.names), live]));
    for (const entry of entries.filter((each) => each.kind === kind && !isSkipped(each))) {
      const { names, values } = entry;
      const unknown =
        (await kind.unknown?.(names, values, mesh)) ?? (await unknownHostIn(entry, byNames.get(idOf(names)), mesh));
      if (unknown === undefined) continue;
      planner.addUnknownEntry(entry, unknown);
      skipped.push(keysOf(kind, names));
      lists.push(unknown.list);
    }
  }
  return { known: entries.filter((entry) => !isSkipped(entry)), lists };
}

/** Refuses to prune if the author of the files, or the caller, cannot see all of the scope. */
function checkCanPrune({ scope }: Config, { me }: Mesh): void {
  const next = 'export one team or stack, as one of its developers or admins';
  if (scope === 'partial')
    throw usageError('these files lack what their author could not read, so nothing can be pruned', next);
  if (scope === 'mesh' && me.role !== 'admin') throw usageError('only a mesh admin can prune the whole mesh', next);
}

/** Reads the kinds of each section that is in the files or in their scope. */
async function readLiveEntries({ entries }: Config, mesh: Mesh): Promise<LiveEntries> {
  const { scope } = mesh.options;
  const sectionsInFiles = new Set(entries.map(({ kind }) => sectionOf(kind)));
  const found = new Map<Kind, Live[] | undefined>();
  for (const kind of entryKinds) {
    const section = sectionOf(kind);
    const isNeeded = sectionsInFiles.has(section) || (scope !== undefined && hasSection(scope, section));
    if (isNeeded) found.set(kind, await readEntries(kind, mesh));
  }
  return found;
}

function findExtras({ scope, entries }: Config, found: LiveEntries, mesh: Mesh): Extra[] {
  if (scope === 'partial') return [];
  const ids = new Set(entries.map(({ kind, names }) => idOf(keysOf(kind, names))));
  const isInFiles = (keys: readonly string[]) => ids.has(idOf(keys));
  const isInDescribedStackOrTeam = ([section = '', name = '']: readonly string[]) =>
    ['stacks', 'teams'].includes(section) && isInFiles([section, name]);
  const isCovered = ({ kind, keys }: Extra) =>
    scope === 'mesh' || (!kind.isOfMeshAdmins && (mesh.isInScope(keys) || isInDescribedStackOrTeam(keys)));
  // An entry that belongs to something else, or that an export would leave out, is not missing from the files. Only its `defaults` are.
  const belongsInFiles = ({ kind, live }: Extra) =>
    live.only ? live.defaults !== undefined : exportedValues(kind, live) !== undefined;

  return [...found]
    .flatMap(([kind, all = []]) => all.map((live) => ({ kind, live, keys: keysOf(kind, live.names) })))
    .filter((each) => isCovered(each) && !isInFiles(each.keys) && belongsInFiles(each));
}

/** Returns the steps that prune, in the order in which they run. An app needs no step of its own if its stack is removed. */
async function planRemovals(planner: Planner, extras: readonly Extra[], { prune }: PlanOptions): Promise<Step[]> {
  const removable = new Set(extras.filter(({ kind, live }) => kind.remove && !live.only).map(({ keys }) => idOf(keys)));
  const steps: Step[] = [];
  for (const { kind, live, keys } of extras) {
    const goesWithParent = keys.some((_, length) => removable.has(idOf(keys.slice(0, length))));
    const needsOwnStep = !goesWithParent || (kind.isPrunedFirst && prune);
    const step = needsOwnStep ? await planner.removalOf(kind, live) : undefined;
    if (step) steps.push(step);
  }
  return steps.reverse();
}

/** Plans the entries of one kind. `liveEntries` is undefined if the caller may not list that kind. */
async function planEntries(
  planner: Planner,
  entries: readonly Entry[],
  liveEntries: readonly Live[] | undefined,
): Promise<void> {
  const byNames = new Map(liveEntries?.map((live) => [idOf(live.names), live]));
  for (const entry of entries) {
    const live = byNames.get(idOf(entry.names));
    const hasHiddenValues = live !== undefined && !live.only && isHidden(live);
    if (liveEntries === undefined || hasHiddenValues) planner.addUnreadableEntry(entry);
    else await planner.addEntry(entry, live);
  }
}
