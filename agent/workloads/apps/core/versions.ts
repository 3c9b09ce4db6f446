import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import { stackDefaults } from '../../../../protocol/schemas/workloads/stack.ts';
import type { Version, VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { deletedOf } from '../../../foundation/catalog/core/deleted-records.ts';
import { historyOf } from '../../../foundation/catalog/core/record-kind.ts';
import { readSetting } from '../../../foundation/catalog/core/resource-records.ts';
import {
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  timestamp,
  type Verdict,
  type Write,
} from '../../../foundation/catalog/core/verdict.ts';
import { canonicalJson } from '../../../foundation/lib/core/canonical-json.ts';
import { resolvedSpec } from '../../placement/core/resolved-spec.ts';
import { appRecords, versionRecords } from '../records.ts';
import { activeApp } from './apps.ts';
import { storeSpec } from './extra-containers.ts';
import { fitsAppFileLimits } from './files.ts';
import { resolveMemory } from './memory.ts';
import { readStack } from './stacks.ts';
import { quotaOfOwner, withQuotaLimits } from './team-quota.ts';
import { validateSpec } from './validate-spec.ts';

/** The length of a spec hash in hex digits. 64 bits are enough to distinguish the versions of one app. */
const SPEC_HASH_DIGITS = 16;

const VERSION_ID_DIGITS = 10;

export const specHashOf = (content: Parameters<typeof resolvedSpec>[0], hash: (text: string) => string): string =>
  hash(canonicalJson(resolvedSpec(content))).slice(0, SPEC_HASH_DIGITS);

export const versionIdOf = ({ id, number, createdAt }: Version): string => id ?? `${number}@${createdAt}`;

/** Lists the versions under an app's name: the stored ones, those that lost a conflict, and the deleted ones. */
export function knownVersions(view: CatalogView, { stack, name }: App) {
  const prefix = versionRecords.prefix(stack, name);
  const valuesOf = (under: typeof prefix) => view.list(under).map(({ value }) => value);
  return { stored: valuesOf(prefix), lost: valuesOf(historyOf(prefix)), deleted: valuesOf(deletedOf(prefix)) };
}

/** Returns the version that an app means by a number, even if the other side of a partition has deleted or overwritten its record. */
export function readVersion(view: CatalogView, app: App, number: number): Version | undefined {
  const stored = view.get(versionRecords.key(app.stack, app.name, number));
  const id = app.versionIds?.[number];
  if (id === undefined || (stored?.appUid === app.uid && versionIdOf(stored) === id)) return stored;
  const found = Object.values(knownVersions(view, app))
    .flat()
    .find((version) => versionIdOf(version) === id);
  return found && { ...found, id, number, appUid: app.uid };
}

/** Returns the newest existing version. Its number may be below `app.latestVersion`, because a failed deploy deletes its version. */
export function latestVersion(view: CatalogView, app: App): Version | undefined {
  const last = view.list(versionRecords.prefix(app.stack, app.name)).at(-1)?.value;
  return last && readVersion(view, app, last.number);
}

/** An existing version, or a new one with its writes and the updated app. */
export interface ChosenVersion {
  readonly ok: true;
  readonly version: Version;
  readonly app: App;
  readonly writes: readonly Write[];
}

/** A spec as the user sent it, with its image as resolved by the member that received the request. */
export interface VersionRequest {
  readonly spec: VersionSpec;
  readonly resolvedImage?: string | undefined;
  readonly platforms?: string[] | undefined;
  readonly extraImages?: Version['extraImages'] | undefined;
  readonly extraPlatforms?: Version['extraPlatforms'] | undefined;
  /** The cluster to deploy to. After a restart several versions are identical, and the one that runs there is preferred. */
  readonly cluster?: string;
}

/** Creates the app's next version. Reuses the latest or a deployed version if its spec, memory and image digest are the same. */
export function nextVersion(
  view: CatalogView,
  app: App,
  { spec: requested, resolvedImage, platforms, extraImages, extraPlatforms, cluster }: VersionRequest,
  context: DecideContext,
): ChosenVersion | Refused {
  const stack = readStack(view, app.stack);
  const spec = withQuotaLimits(requested, stack, quotaOfOwner(view, 'stack', app.stack));
  const { stored: kept, writes: contents, fieldErrors: fileErrors } = storeSpec(view, app, spec, context);
  const fieldErrors = [...validateSpec(spec, stack?.defaultMemoryBytes), ...fileErrors];
  if (fieldErrors.length > 0) {
    const errors = fieldErrors.map(({ pointer, detail }) => msg('common.labelled', { label: pointer, text: detail }));
    return refuse('invalid-request', msg('apps.invalid-spec', { errors }), fieldErrors);
  }
  const memory = resolveMemory(spec, stack, readSetting(view, stackDefaults));
  const content = {
    spec: kept,
    ...memory,
    ...(resolvedImage === undefined ? {} : { resolvedImage }),
    ...(extraImages === undefined ? {} : { extraImages }),
  };
  const specHash = specHashOf(content, context.hash);
  const deployments = [...app.deployments.filter((each) => each.cluster === cluster), ...app.deployments];
  const deployed = deployments.map(({ version }) => readVersion(view, app, version));
  const same = [...deployed, latestVersion(view, app)].find((known) => known?.specHash === specHash);
  if (same !== undefined) return { ok: true, version: same, app, writes: [] };
  if (contents.length > 0 && !fitsAppFileLimits(view, app, contents)) {
    return refuse(
      'too-large',
      msg('apps.app-files-too-large', { max: limits.appFileBytes, count: limits.appFileRecords }),
      [{ pointer: '/spec/files', detail: msg('apps.field-app-files-too-large') }],
    );
  }
  return addVersion(
    view,
    app,
    { ...content, ...(platforms && { platforms }), ...(extraPlatforms && { extraPlatforms }), specHash },
    contents,
    context,
  );
}

/** Creates the app's next version as a copy of another one, for a rolling restart. */
export const copyVersion = (view: CatalogView, app: App, original: Version, context: DecideContext): ChosenVersion =>
  addVersion(view, app, { ...original, restartOf: original.number }, [], context);

function addVersion(
  view: CatalogView,
  app: App,
  content: Omit<Version, 'stack' | 'app' | 'appUid' | 'number' | 'createdAt' | 'createdBy'>,
  contents: readonly Write[],
  context: DecideContext,
): ChosenVersion {
  const number = Math.max(app.latestVersion, latestVersion(view, app)?.number ?? 0) + 1;
  const id = context.hash(`${app.uid} ${number} ${context.acceptedBy} ${context.nowMs}`).slice(0, VERSION_ID_DIGITS);
  const version: Version = {
    ...content,
    stack: app.stack,
    app: app.name,
    appUid: app.uid,
    number,
    id,
    createdAt: timestamp(context),
    createdBy: context.actor.id,
  };
  return {
    ok: true,
    version,
    app: {
      ...app,
      latestVersion: number,
      versionIds: { ...app.versionIds, [number]: id },
      updatedAt: timestamp(context),
    },
    writes: [{ key: versionRecords.key(app.stack, app.name, number), value: version }, ...contents],
  };
}

/** Creates the next version of an app, or returns the latest or a deployed version if it is identical. */
export function createVersion(
  command: CommandOf<'version.create'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const found = activeApp(view, command.stack, command.app);
  if (!found.ok) return found;
  const chosen = nextVersion(view, found.app, command, context);
  if (!chosen.ok) return chosen;
  const key = appRecords.key(command.stack, command.app);
  const writes = chosen.writes.length === 0 ? [] : [{ key, value: chosen.app }, ...chosen.writes];
  const primaryKey = versionRecords.key(command.stack, command.app, chosen.version.number);
  return { ok: true, writes, body: chosen.version, primaryKey };
}
