import { findEngine, majorVersionOf } from '../../../../protocol/data/database-engines.ts';
import { parseImageReference, upstreamOf } from '../../../../protocol/images/image-reference.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { UpdatePolicy, UpdateSettings, UpdateState } from '../../../../protocol/schemas/data/update.ts';
import type { DeclaredUpdates } from '../../../../protocol/schemas/data/update-settings.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import type { ExtraSpec, Version } from '../../../../protocol/schemas/workloads/version.ts';
import { extrasOf, MAIN, pinnedImageOf } from '../../../../protocol/workloads/extra-containers.ts';
import { stoppedOf } from '../../../../protocol/workloads/stopped-replicas.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { serverOf } from '../../../stacks/deploys/core/database-servers.ts';
import { containerImagesOf, type ImagePin } from '../../../stacks/deploys/core/image-pins.ts';
import { inventoryOf } from '../../../stacks/deploys/core/inventory.ts';
import { updateStateRecords } from '../../../stacks/deploys/image-update-records.ts';
import { listDatabases, readDatabase } from '../../../storage/volumes/core/database-owners.ts';
import { readStack } from '../../../workloads/apps/core/stacks.ts';
import { knownVersions, readVersion } from '../../../workloads/apps/core/versions.ts';
import { appRecords } from '../../../workloads/apps/records.ts';
import { updatePolicyOf } from '../../backups/schedules/core/schedules.ts';
import { isFollowed, settingsOf } from './settings.ts';

// Finds the containers of a stack that run an image of an upstream registry, and what keeps each from being updated.
//
// - An image with a digest in its name is pinned, and its tag is never looked up.
// - A database server is updated only if its tag names a major version. `postgres:17` is, and `postgres:latest` is not.
// - What a trial cannot start is not updated: a stopped app, and one that was deployed by itself into a stack that has a source.

/** One container's use of an upstream image. */
export interface ImageUse {
  readonly app: string;
  readonly container: string;
  readonly image: string;
  readonly digest: string;
  readonly isPinned: boolean;
  readonly isFollowed: boolean;
  /** Why no update may change it, not even a forced one. */
  readonly hold: Message | undefined;
  /** The digests in all stored versions of its app. */
  readonly knownDigests: readonly string[];
}

/** Everything that decides the updates of a stack. */
export interface StackImages {
  readonly stack: string;
  readonly uses: readonly ImageUse[];
  readonly isEnabled: boolean;
  readonly settings: UpdateSettings;
  readonly chosen: UpdatePolicy;
  /** When a user has last changed `chosen`. */
  readonly chosenAt: string | undefined;
  readonly state: UpdateState;
}

/** What the deploy that a stack runs says about its images. */
export interface SourceFacts {
  readonly declared: DeclaredUpdates;
  /** The images of a promotion. The next deploy would bring them back. */
  readonly promoted: readonly ImagePin[];
  /** The apps whose tag every deploy looks up again. */
  readonly pulled: readonly string[];
}

export interface RunningApp {
  readonly app: App;
  readonly version: Version;
}

/** Lists the apps that a trial may have, with the versions that they run. That leaves out one-off jobs and temporary servers. */
export function runningAppsOf(view: CatalogView, stack: string): RunningApp[] {
  const { apps: ofSource } = inventoryOf(view, stack);
  const databases = listDatabases(view, stack).map(({ name }) => name);
  const isTemporary = (name: string) => databases.includes(/^(.*)-(?:old|new)-\w{8}$/.exec(name)?.[1] ?? '');
  return view.list(appRecords.prefix(stack)).flatMap(({ value: app }) => {
    const isLasting = ofSource.includes(app.name) || (app.mode !== 'job' && !isTemporary(app.name));
    const version = app.deployments[0] && readVersion(view, app, app.deployments[0].version);
    return isLasting && app.state === 'active' && version ? { app, version } : [];
  });
}

/** Lists the containers of a version whose images come from an upstream registry. */
export const upstreamImagesOf = (version: Version) =>
  containerImagesOf(version.app, version).flatMap(({ app, container, image, digest }) => {
    const resolved = container === MAIN ? version.resolvedImage : pinnedImageOf(version, container);
    return digest !== undefined && upstreamOf(resolved ?? '') ? { app, container, image, digest } : [];
  });

/** Checks whether a container is a database server whose tag can move to another major version. */
function mayChangeMajor({ spec }: Version, container: string): boolean {
  const own = container === MAIN ? spec : extrasOf<ExtraSpec>(spec).find(({ name }) => name === container);
  const server = own && serverOf(own);
  if (own === undefined || server === undefined) return false;
  const engine = findEngine(server.name);
  if (engine !== undefined) return majorVersionOf(engine, own.image) === undefined;
  return !/^v?\d/.test(parseImageReference(own.image)?.tag ?? '');
}

function holdOf(view: CatalogView, { app, version }: RunningApp, container: string, { promoted }: SourceFacts) {
  const { stack, name, deployments } = app;
  const { apps: ofSource } = inventoryOf(view, stack);
  const database = readDatabase(view, stack, name);
  if (mayChangeMajor(version, container)) return msg('updates.held-major');
  if (database?.ha) return msg('updates.held-ha', { database: `${stack}/${name}` });
  if (promoted.some((pin) => pin.app === name && pin.container === container)) return msg('updates.held-promoted');
  if (database === undefined && ofSource.length > 0 && !ofSource.includes(name)) return msg('updates.held-by-itself');
  if (deployments.length > 1) return msg('updates.held-clusters');
  const isStopped = deployments.some(
    (each) => stoppedOf(each).length > 0 || ((app.mode ?? 'replicated') === 'replicated' && each.replicas === 0),
  );
  return isStopped ? msg('updates.held-stopped', { app: `${stack}/${name}` }) : undefined;
}

/** Returns how far the updates of a stack have come. A later stack with the same name starts from nothing. */
function stateOf(view: CatalogView, stack: string): UpdateState {
  const stackCreatedAt = readStack(view, stack)?.createdAt ?? '';
  const state = view.get(updateStateRecords.key(stack));
  return state?.stackCreatedAt === stackCreatedAt ? state : { stackCreatedAt, images: [], skipped: [] };
}

export function stackImagesOf(view: CatalogView, stack: string, source: SourceFacts): StackImages {
  const { declared } = source;
  const { chosen = {}, updatedAt } = updatePolicyOf(view, stack) ?? {};
  const uses = runningAppsOf(view, stack).flatMap((running) =>
    upstreamImagesOf(running.version).map((use) => ({
      ...use,
      isPinned: parseImageReference(use.image)?.digest !== undefined,
      isFollowed: isFollowed(chosen, declared, use),
      hold: holdOf(view, running, use.container, source),
      knownDigests: knownVersions(view, running.app)
        .stored.filter(({ appUid }) => appUid === running.app.uid)
        .flatMap((version) => upstreamImagesOf(version).map(({ digest }) => digest)),
    })),
  );
  return {
    stack,
    uses,
    isEnabled: chosen.isEnabled ?? declared.containers !== undefined,
    settings: settingsOf(view, stack, declared),
    chosen,
    chosenAt: updatedAt,
    state: stateOf(view, stack),
  };
}
