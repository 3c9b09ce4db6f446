import { exitCodes } from '../../../protocol/errors.ts';
import { pointerKeys } from '../../../protocol/foundation/json-pointer.ts';
import type { StackPlan } from '../../../protocol/schemas/stacks/stack.ts';
import { CliError, usageError } from '../cli-error.ts';
import type { Api } from '../client/api.ts';
import {
  type Kind,
  keysOf,
  type Live,
  type Review,
  type Runner,
  STORED,
  titleOf,
  type Update,
  type Values,
} from './kind.ts';
import { entryKinds } from './kinds/index.ts';
import { sourceKind } from './kinds/source.ts';
import { stackKind } from './kinds/stacks.ts';
import { hasSection, Mesh } from './mesh.ts';
import { type Config, type Entry, invalidFiles } from './read-files.ts';
import {
  exportedValues,
  isHidden,
  isSameSetting,
  labelsOf,
  leavesOf,
  mapLeaves,
  readEntries,
  valueAt,
  withoutStored,
} from './values.ts';

/** One change of a plan. */
export interface Step {
  readonly action: 'create' | 'update' | 'delete';
  readonly kind: Kind;
  readonly names: readonly string[];
  /** The fields that change. For a source, they are those of its files, variables and options. */
  readonly changed: readonly string[];
  readonly before: Values | undefined;
  readonly after: Values;
  readonly notes: readonly string[];
  /** The plan of a stack's deploy. */
  readonly plan?: StackPlan | undefined;
  /** Says which data it destroys, and gives the name with which the user confirms that. */
  readonly loss?: { readonly name: string; readonly text: string } | undefined;
  run(runner: Runner): Promise<unknown>;
}

export interface Plan {
  readonly steps: readonly Step[];
  /** What differs from the files and stays so, each with its reason. */
  readonly notes: readonly string[];
}

export interface PlanOptions {
  readonly prune?: boolean;
  /** Also sends the values that the mesh cannot compare. */
  readonly resend?: boolean;
}

/** Compares an entry with what the mesh has. `hasUnknown` says that a given text could not be compared. */
function compare({ kind, names, values: given }: Pick<Entry, 'kind' | 'names' | 'values'>, live: Live | undefined) {
  const before = live?.values;
  const storedAt = (path: readonly (string | number)[]) => valueAt(before, labelsOf(given, path));
  const written = mapLeaves(given, (leaf, path) => (leaf === STORED ? (storedAt(path) ?? STORED) : leaf));
  const comparable = mapLeaves(written, (leaf, path) => (leaf !== null && storedAt(path) === STORED ? STORED : leaf));
  const { resets = {} } = kind;
  const omitted = live?.only ? {} : resets;
  const all = { ...omitted, ...written };
  const compared = { ...omitted, ...comparable };
  const changed = Object.keys(all).filter((name) => !isSameSetting(compared[name], before?.[name] ?? resets[name]));
  const values = withoutStored(all);
  const change = Object.fromEntries(changed.map((name) => [name, values[name]]));
  const hasUnknown = leavesOf(written).some(({ leaf, path }) => leaf !== STORED && storedAt(path) === STORED);
  const update: Update = { names, values, change, written, before };
  return { update, changed, hasUnknown };
}

/** Plans the changes that make a mesh match some files. It changes nothing. */
class Planner {
  readonly steps: Step[] = [];
  readonly notes: string[] = [];
  readonly errors: string[] = [];
  exitCode: number = exitCodes.usage;
  readonly #mesh: Mesh;
  readonly #options: PlanOptions;

  constructor(mesh: Mesh, options: PlanOptions) {
    this.#mesh = mesh;
    this.#options = options;
  }

  async addEntry(entry: Entry, live: Live | undefined): Promise<void> {
    const { kind, names } = entry;
    const mesh = this.#mesh;
    const title = titleOf(kind, names);
    const obstacle = await kind.obstacle?.(names, entry.values, mesh);
    if (obstacle !== undefined) return void this.notes.push(`${title} is skipped: ${obstacle}`);
    const missing = entry.unset.filter(
      ({ labels }) => valueAt(entry.values, labels) === STORED && valueAt(live?.values, labels) === undefined,
    );
    this.errors.push(
      ...missing.map(({ at, reference }) => `${at}: ${title}: ${reference}, and the mesh has no value to keep`),
    );
    const { update, changed: differing, hasUnknown } = compare(entry, live);
    const isNew = live === undefined && !kind.isImplicit;
    const isDifferent = isNew || differing.length > 0;
    const isAllowed = mesh.me.actions.includes(kind.needs);
    // The dry run of a later entry may miss what this one would have created.
    if (missing.length > 0) return void this.steps.push(await this.#stepOf(kind, update, [], {}));
    if (!isDifferent && !hasUnknown && !(kind.isAlwaysReviewed && isAllowed)) return;
    if (isDifferent && !isAllowed) return this.#refuse(entry, this.#denied(kind));

    const review = isAllowed ? await this.#review(entry, update) : {};
    if (review === undefined) return;
    const isResent = hasUnknown && isAllowed && this.#options.resend;
    const changed = review.changed ?? (differing.length === 0 && isResent ? Object.keys(update.written) : differing);
    if (changed.length > 0 || (isNew && review.changed === undefined))
      this.steps.push(await this.#stepOf(kind, update, changed, review));
    else {
      this.notes.push(...(review.notes ?? []).map((note) => `${title}: ${note}`));
      if (hasUnknown && review.changed === undefined)
        this.notes.push(
          `${title} keeps its stored values, which ${isAllowed ? 'cannot be compared; to replace them: shoal apply --resend' : 'you may not compare'}`,
        );
    }
  }

  /** A loss is named by its keys, such as `settings.audit`, so that confirming it never confirms the deletion of a stack. */
  async #lossOf(kind: Kind, { names, before }: Update, after: Values | undefined): Promise<Step['loss']> {
    const text = before && (await kind.lossOf?.({ names, before, after }, this.#mesh));
    return text === undefined ? undefined : { name: keysOf(kind, names).join('.'), text };
  }

  async #stepOf(kind: Kind, update: Update, changed: readonly string[], { notes = [], plan }: Review): Promise<Step> {
    const { names, before, written: after } = update;
    const action = before === undefined && !kind.isImplicit ? 'create' : 'update';
    return {
      action,
      kind,
      names,
      changed,
      before,
      after,
      notes,
      plan,
      loss: await this.#lossOf(kind, update, update.values),
      run: (runner) => kind.put(update, this.#mesh, runner),
    };
  }

  #denied({ needs }: Kind): CliError {
    return new CliError(
      exitCodes.denied,
      `it differs, and you lack the permission ${needs}; some need a user who has signed in, and not a token`,
    );
  }

  /** Returns undefined after an error. A refusal that names something which an earlier step changes is none. */
  async #review(entry: Entry, update: Update): Promise<Review | undefined> {
    try {
      return (await entry.kind.review?.(update, this.#mesh)) ?? {};
    } catch (error) {
      if (!(error instanceof CliError) || error.exitCode === exitCodes.unreachable) throw error;
      const cause = this.steps.findLast((step) => isAwaited(step, entry, error));
      if (cause === undefined) return void this.#refuse(entry, error);
      const changed = Object.keys(update.change);
      const notes = [`it is checked after ${titleOf(cause.kind, cause.names)}. Now: ${error.message}`];
      return { changed: changed.length > 0 ? changed : Object.keys(update.written), notes };
    }
  }

  #refuse({ kind, names, locate }: Entry, error: CliError): void {
    const [first] = error.problem?.errors ?? [];
    const next = error.problem || error.next === '' ? '' : `; ${error.next}`;
    const text = [`${error.message}${next}`, ...error.lines].join('\n').replaceAll('\n', '\n  ');
    if (this.errors.length === 0) this.exitCode = error.exitCode;
    this.errors.push(`${locate(pointerKeys(first?.pointer ?? ''))}: ${titleOf(kind, names)}: ${text}`);
  }

  /** Returns the step that prunes an entry which the files lack, or notes why it stays. */
  async removalOf(kind: Kind, live: Live): Promise<Step | undefined> {
    const { names, values: before, usedBy = [] } = live;
    const mesh = this.#mesh;
    const title = titleOf(kind, names);
    const keep = (reason: string) => void this.notes.push(`${title} is not in the files, and ${reason}`);
    const { update, changed } = compare({ kind, names, values: {} }, live);
    if (kind.isImplicit && changed.length === 0) return undefined;
    if (!kind.isImplicit && kind.remove === undefined) return keep('is never deleted this way');
    if (!this.#options.prune) return keep('stays; to delete it: shoal apply --prune');
    if (usedBy.length > 0) return keep(`stays while it is used by ${[...new Set(usedBy)].join(', ')}`);
    if (!mesh.me.actions.includes(kind.needs)) this.errors.push(`${title}: ${this.#denied(kind).message}`);
    if (kind.isImplicit) return this.#stepOf(kind, update, changed, (await kind.review?.(update, mesh)) ?? {});
    const notes = kind.deletion ? [kind.deletion] : [];
    const data = await kind.dataOf?.(live, mesh);
    return {
      action: 'delete',
      kind,
      names,
      changed: [],
      before,
      after: {},
      notes,
      loss: data
        ? { name: names.join('/'), text: `This deletes ${data}.` }
        : await this.#lossOf(kind, update, undefined),
      run: async (runner) => kind.remove?.(live, mesh, runner),
    };
  }
}

/** Checks whether a step may remove the cause of a refusal, because the refusal names what the step changes. */
function isAwaited({ kind, names, after }: Step, entry: Entry, { message, lines, exitCode }: CliError): boolean {
  const text = [message, ...lines].join(' ').toLowerCase();
  const isInSameStack = entry.kind.path.startsWith('stacks/') && names[0] === entry.names[0];
  // Until a member has claimed a new stack, the API says that it does not exist.
  if (kind === stackKind)
    return isInSameStack && exitCode === exitCodes.notFound && text.includes(`stack ${names[0]} `);
  // A source creates the apps and volumes that other entries describe, and networks such as `shop--default`, which other apps can join.
  if (kind === sourceKind)
    return (
      text.includes(`network "${names[0]}--`) ||
      (isInSameStack && (text.includes('source') || exitCode === exitCodes.notFound))
    );
  if (kind.path.startsWith('stacks/*/') && !isInSameStack) return false;
  // A database creates the app of its name.
  if (kind.noun === 'database' && entry.kind.noun === 'app' && names[1] === entry.names[1]) return true;
  const words =
    names.length === 0 ? [kind.noun] : kind.scalar === 'team' && isInSameStack ? [after.team] : names.slice(-1);
  const isMentioned = (word: unknown) =>
    new RegExp(`(?<![\\w.-])${RegExp.escape(String(word).toLowerCase())}(?![\\w-])`).test(text);
  const isSetting = entry.names.length === 0 && !kind.path.startsWith('teams/');
  // Messages about settings rarely name the item that they need, and at most its kind.
  const isMissing = exitCode === exitCodes.conflict || exitCode === exitCodes.notFound;
  return words.some(isMentioned) || (isSetting && (isMissing || isMentioned(kind.noun)));
}

const idOf = (keys: readonly string[]): string => JSON.stringify(keys);

/** Compares files with a mesh. @throws CliError that lists every error, before anything is changed */
export async function planApply(api: Api, { scope: declared, entries }: Config, options: PlanOptions): Promise<Plan> {
  const scope = declared === 'partial' ? undefined : declared;
  const stacks = entries.flatMap(({ kind, names }) => (kind === stackKind ? names : []));
  const mesh = await Mesh.read(api, { scope, stacks, isPruning: options.prune === true });
  if (options.prune && (declared === 'partial' || (scope === 'mesh' && mesh.me.role !== 'admin')))
    throw usageError(
      declared === 'partial'
        ? 'these files lack what their author could not read, so nothing can be pruned'
        : 'only a mesh admin can prune the whole mesh',
      'export one team or stack, as one of its developers or admins',
    );
  const planner = new Planner(mesh, options);
  const byId = new Map(entries.map((entry) => [idOf(keysOf(entry.kind, entry.names)), entry]));
  const sections = new Set(entries.map(({ kind }) => kind.path.split('/')[0]));
  // A stack or a team that the files describe is a scope of its own.
  const isDescribed = (keys: readonly string[]) =>
    ['stacks', 'teams'].includes(keys[0] ?? '') && byId.has(idOf(keys.slice(0, 2)));

  const found = new Map<Kind, Live[] | undefined>();
  for (const kind of entryKinds) {
    const [section] = kind.path.split('/');
    if (sections.has(section) || (scope && hasSection(scope, section))) found.set(kind, await readEntries(kind, mesh));
  }
  const extras = [...found].flatMap(([kind, all = []]) =>
    all.flatMap((live) => {
      const keys = keysOf(kind, live.names);
      const isCovered = scope === 'mesh' || (!kind.isOfMeshAdmins && (mesh.isInScope(keys) || isDescribed(keys)));
      const isExtra =
        declared !== 'partial' && isCovered && !byId.has(idOf(keys)) && !live.only && exportedValues(kind, live);
      return isExtra ? { kind, live, keys } : [];
    }),
  );
  const parents = new Set(extras.flatMap(({ kind, keys }) => (kind.remove ? idOf(keys) : [])));
  const first: Step[] = [];
  const last: Step[] = [];
  for (const { kind, live, keys } of extras) {
    const goesWithParent = keys.some((_, length) => parents.has(idOf(keys.slice(0, length))));
    const step =
      goesWithParent && !(kind.isPrunedFirst && options.prune) ? undefined : await planner.removalOf(kind, live);
    if (step) (kind.isPrunedFirst ? first : last).unshift(step);
  }

  for (const [kind, all] of found) {
    planner.steps.push(...first.filter((step) => step.kind === kind));
    const byNames = new Map(all?.map((live) => [idOf(live.names), live]));
    for (const entry of entries.filter((each) => each.kind === kind)) {
      const live = byNames.get(idOf(entry.names));
      const isReadable = all && !(live && !live.only && isHidden(live));
      if (isReadable) await planner.addEntry(entry, live);
      // An entry without values only leads to others.
      else if (Object.keys(entry.values).length > 0)
        planner.errors.push(
          `${entry.locate()}: ${titleOf(kind, entry.names)}: you may not read it, so it cannot be compared`,
        );
    }
  }
  if (planner.errors.length > 0) throw invalidFiles(planner.errors, planner.exitCode);
  return { steps: [...planner.steps, ...last], notes: planner.notes };
}
