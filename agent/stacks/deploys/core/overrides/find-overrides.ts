import type { OverrideSelector } from '../../../../../protocol/schemas/stacks/stack-review.ts';
import type { CatalogView } from '../../../../foundation/catalog/core/verdict.ts';
import { readVersion } from '../../../../workloads/apps/core/versions.ts';
import type { Baseline } from '../change-set.ts';
import { inventoryOf } from '../inventory.ts';
import { currentSecret, type SecretCodec } from '../plan-objects.ts';
import { type LiveApp, readLiveApp } from './app-fields.ts';
import { quotaChanges, type Scope, STACK, secretFields } from './baselines.ts';
import { type Change, changesBetween, type Fields, fieldNameOf, isSame, splitKey, valueAt } from './fields.ts';
import { isRouteKey, isUserWithoutPassword } from './route-fields.ts';
import { isSpecKey, specOf } from './spec-fields.ts';

/** What earlier deploys have set. */
export interface History {
  /** Of the deploy that the stack runs. */
  readonly baselines: readonly Baseline[];
  /** Of a later deploy that is running or has failed. */
  readonly attempted: readonly Baseline[];
  /** Whether that deploy was undone. Only jobs then keep its version. */
  readonly isUndone: boolean;
  /** Whether this member lacks one of the two. There are no baselines then. */
  readonly isUnreadable: boolean;
}

export interface OverridesInput extends Scope {
  readonly history: History;
  readonly secrets: SecretCodec;
  readonly reset?: OverrideSelector;
}

/** How an app differs from its previous source. */
export interface Drift {
  readonly baseline: Baseline;
  /** Absent for the stack's secrets. */
  readonly live: LiveApp | undefined;
  readonly overrides: readonly Change[];
  /** The overrides that the request does not reset. */
  readonly wanted: readonly Change[];
  /** Present if a user has rolled the app back, or has given it another image. Unlike the others, it holds only until the next deploy. */
  readonly version?: Change | undefined;
  /** What failed deploys have left behind. */
  readonly leftovers: readonly Change[];
}
/** By app. */
export type Drifts = ReadonlyMap<string, Drift>;

const NEVER_OVERRIDDEN = /^(image|mode|compose|description|labels\.stack\.shoal\..*)$/;

function isByUser({ path, from, to }: Change, fields: Fields, pinnedHosts: readonly string[]): boolean {
  const key = path.at(-1) ?? '';
  if (key === 'replicas') return fields.autoscale === undefined || to === '0' || from === '0';
  if (key === 'cluster' || key === 'stopFirst' || key.startsWith('secret.')) return to !== undefined;
  // Without its pin, an app could start on a host that lacks its data.
  if (key === 'constraints.host' && to === undefined)
    return !pinnedHosts.some((host) => String(from).includes(`"${host}"`));
  if (isUserWithoutPassword(key, from)) return to === undefined;
  return !NEVER_OVERRIDDEN.test(key);
}

/** Checks whether one of `causes` has set the value that a field has. */
const isExplained = ({ path, to }: Change, causes: readonly Change[]): boolean =>
  causes.some(
    (cause) =>
      cause.path.every((key, depth) => key === path[depth]) &&
      isSame(valueAt(cause.to === undefined ? {} : { to: cause.to }, ['to', ...path.slice(cause.path.length)]), to),
  );

/**
 * A rollback of one app brings back an earlier source's settings with its image. Like the image, they hold until the next deploy.
 * The baseline's own version is no rollback, although it is the copy of an earlier one if a deploy has kept a restarted app.
 */
const isRolledBack = ({ app, version }: LiveApp, baseline: Baseline): boolean =>
  version.number !== baseline.version &&
  (version.restartOf ?? version.number) < baseline.version &&
  baseline.version <= app.latestVersion;

/** Compares the version that an app runs with the one that its stack has given it. */
function versionOverrideOf(view: CatalogView, live: LiveApp, baseline: Baseline): Change | undefined {
  const { spec, resolvedImage = spec.image, number } = live.version;
  const given = readVersion(view, live.app, baseline.version);
  const hasOtherImage = given
    ? (given.resolvedImage ?? given.spec.image) !== resolvedImage
    : number !== baseline.version;
  if (!hasOtherImage && !isRolledBack(live, baseline)) return undefined;
  return { path: ['version'], from: String(baseline.version), to: String(number) };
}

/** Returns the current values of the secrets that a source declares. */
export function liveSecretFields(view: CatalogView, input: Omit<OverridesInput, 'history'>, declared: Fields): Fields {
  const values = Object.keys(declared).flatMap((key) => {
    const [, name = ''] = splitKey(key);
    const encrypted = currentSecret(view, input.stack, name);
    return encrypted === undefined ? [] : { name, valueBase64: input.secrets.decrypt(name, encrypted) };
  });
  return secretFields(input, values);
}

/** Checks whether a request resets an override. A selector's `field` can also name the part that has it, such as a whole route. */
export function isSelected(reset: OverrideSelector | undefined, name: string, change: Pick<Change, 'path'>): boolean {
  if (reset === undefined || (reset.app ?? name) !== name) return false;
  const field = fieldNameOf(change);
  const isListed = reset.only?.some((each) => (each.app ?? STACK) === name && each.field === field) ?? true;
  return isListed && [undefined, field, fieldNameOf({ path: change.path.slice(0, 1) })].includes(reset.field);
}

function driftOf(view: CatalogView, input: OverridesInput, name: string): Drift | undefined {
  const { stack, history, reset } = input;
  const [deployed, attempted] = [history.baselines, history.attempted].map((all) =>
    all.find((each) => each.name === name),
  );
  const baseline = deployed ?? (history.isUndone || name === STACK ? undefined : attempted);
  const live = name === STACK ? undefined : readLiveApp(view, stack, name, baseline);
  if (baseline === undefined || (name !== STACK && live === undefined)) return undefined;
  // The failed deploy did not get as far as this app, which existed before.
  if (deployed === undefined && (live?.app.latestVersion ?? 0) < baseline.version) return undefined;
  const { declared } = baseline;
  const fields = live?.fields ?? liveSecretFields(view, input, declared);
  const changes = changesBetween(declared, fields);
  const attempts = history.isUndone && live?.app.mode !== 'job' ? [] : (attempted?.applied ?? []);
  const leftovers = changes.filter((change) => isExplained(change, attempts));
  const implied = [...baseline.implied, ...leftovers, ...quotaChanges(view, stack, specOf(declared))];
  const pinnedHosts = Object.values(inventoryOf(view, stack).pins);
  const overrides = changes.filter((change) => {
    const [key] = change.path;
    const wasKept = baseline.kept.includes(fieldNameOf(change));
    if (live && isSpecKey(key) && isRolledBack(live, baseline) && !wasKept) return false;
    // A spec that was written from scratch, as by `shoal deploy --image`, lacks fields that the user did not mean to remove.
    if (declared.compose && !fields.compose && isSpecKey(key) && change.to === undefined && !wasKept) return false;
    if (fields.mode !== declared.mode && !isSpecKey(key) && !isRouteKey(key)) return false;
    return isByUser(change, fields, pinnedHosts) && !isExplained(change, implied);
  });
  const isReset = (change: Change) => isSelected(reset, name, change);
  const isAttempted = live?.version.number === attempted?.version && (!history.isUndone || live?.app.mode === 'job');
  const version = live && !isAttempted ? versionOverrideOf(view, live, baseline) : undefined;
  return { baseline, live, overrides, version, wanted: overrides.filter((change) => !isReset(change)), leftovers };
}

/** Compares each app of a stack, and its secrets, with the source that was deployed last. */
export const findOverrides = (view: CatalogView, input: OverridesInput): Drifts =>
  new Map(
    [...inventoryOf(view, input.stack).apps, STACK].flatMap((name) => {
      const drift = driftOf(view, input, name);
      return drift === undefined ? [] : [[name, drift] as const];
    }),
  );
