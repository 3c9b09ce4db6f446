import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Version } from '../../../../protocol/schemas/workloads/version.ts';
import { fromAllContainers } from '../../../../protocol/workloads/extra-containers.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { baseName } from '../../../storage/volumes/core/mounts.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { type SpecCommand, storedVersionOf } from '../../../workloads/apps/core/command-spec.ts';
import { previewParentOf } from '../../../workloads/apps/core/stacks.ts';
import { readVersion } from '../../../workloads/apps/core/versions.ts';
import type { ForeignOrigin, PinnedDocument, StoredSource } from '../core/change-set.ts';
import type { Draft } from '../core/draft.ts';
import { inventoryOf, union } from '../core/inventory.ts';
import { othersOf } from '../core/others.ts';
import type { Risk } from '../core/review/risk.ts';
import type { StacksDeps } from '../deps.ts';
import { stackNeeds } from '../extension-points.ts';
import { readableChanges } from './stored-source.ts';

/** A user cannot review more at once. */
const NEW_NEEDS_MAX = 256;
const NEED_MESSAGES = {
  git: 'sources.git-need',
  template: 'sources.template-need',
  upload: 'restores.upload-need',
} as const;

/** What the check of a plan's needs reads. */
export interface NeedsInput {
  readonly stack: string;
  readonly source: StoredSource;
  /** Present in a fork or a restore: what was accepted for the deploy that it copies. */
  readonly inheritedNeeds?: readonly string[] | undefined;
  /** Whether the caller asks a user about the plan's risks. Otherwise a new need is an error. */
  readonly canAsk?: boolean;
}

/**
 * Lists the data that a template uses and did not create. It can also take that over just by using its name.
 * A repository needs no such check, because it is connected in order to use the stack's data.
 */
function existingDataOf(view: CatalogView, { stack, inheritedNeeds }: NeedsInput, document: PinnedDocument): string[] {
  const { volumes = [], secrets = [], apps } = document;
  const own = inventoryOf(view, stack);
  // A copy has drafted its own data by now.
  const others = inheritedNeeds ? [] : othersOf(view, stack);
  const otherVolumes = others.flatMap(({ kind, name }) => (kind === 'volume' ? baseName(name) : []));
  const isOtherVolume = (name: string) => otherVolumes.includes(name) && !own.volumes.includes(name);
  const isOtherSecret = (name: string) => others.some((part) => part.kind === 'secret' && part.name === name);
  const mounted = apps.flatMap(({ spec }) => fromAllContainers(spec, (container) => container.volumes));
  return union(
    volumes.flatMap(({ name, external }) => (external ? `volume=${name}` : [])),
    mounted.flatMap(({ name }) => (isOtherVolume(name) ? `volume=${name}` : [])),
    secrets.flatMap(({ name, valueBase64 }) =>
      valueBase64 === undefined || isOtherSecret(name) ? `secret=${name}` : [],
    ),
  );
}

/** Another template or repository inherits nothing. */
function acceptedFor(deps: StacksDeps, stack: string, { type, name }: ForeignOrigin): readonly string[] {
  const { source, acceptedNeeds = [] } = readableChanges(deps, stack) ?? {};
  return source?.foreign?.type === type && source.foreign.name === name ? acceptedNeeds : [];
}

/**
 * Compares what a foreign source needs with what was accepted for it. The rights of the user who deploys it play no part.
 *
 * @returns all needs, and a risk for each new one
 */
export function checkNeeds(
  deps: StacksDeps,
  draft: Draft,
  input: NeedsInput,
  document: PinnedDocument,
  actor: Actor,
): { needs: string[]; risks: Risk[] } {
  const { stack, inheritedNeeds, canAsk } = input;
  const { foreign } = input.source;
  // Nothing can be accepted for a preview. The isolation guard refuses its needs, also for a mesh admin.
  if (foreign === undefined || previewParentOf(draft.before, stack)) return { needs: [], risks: [] };
  const needs = [
    ...deps.extensions.one(stackNeeds).ofDocument(draft.before, stack, document, actor),
    ...(foreign.type === 'template' ? existingDataOf(draft.before, input, document) : []),
  ];
  const accepted = new Set(inheritedNeeds ?? acceptedFor(deps, stack, foreign));
  // A copy gets the images that ran, which its files do not choose.
  const added = needs.filter((need) => !accepted.has(need) && !(inheritedNeeds && need.startsWith('image=')));
  const { name } = foreign;
  if (added.length > NEW_NEEDS_MAX) draft.report('error', msg('sources.too-many-needs', { name, max: NEW_NEEDS_MAX }));
  const shown = added.slice(0, NEW_NEEDS_MAX);
  if (!canAsk) for (const need of shown) draft.report('error', msg('sources.need-in-copy', { name, need }));
  // One risk for each, because a long list would be cut, and could then hide a need.
  const risks = (canAsk ? shown : []).map(
    (need): Risk => ({
      kind: 'access-needed',
      message: msg(NEED_MESSAGES[foreign.type], { name, need }),
      needsConfirmation: true,
      blocksPush: true,
    }),
  );
  return { needs, risks };
}

/**
 * Refuses to start a stored version of one app with a need whose acceptance has ended. Such a command has no plan that could ask for
 * it again. What the app runs now is allowed, because a user may have given it that.
 *
 * @throws ShoalError conflict
 */
export function checkStoredVersion(deps: StacksDeps, command: SpecCommand, actor: Actor): void {
  const { records } = deps;
  const { stack, app: name } = command;
  const app = readApp(records, stack, name);
  const target = storedVersionOf(command, records);
  if (app === undefined || target === undefined) return;
  const { source, acceptedNeeds = [] } = readableChanges(deps, stack) ?? {};
  if (source?.foreign === undefined || !inventoryOf(records, stack).apps.includes(name)) return;
  const needsOf = (version: Version) =>
    deps.extensions
      .one(stackNeeds)
      .ofDocument(records, stack, { apps: [{ name, spec: version.spec, images: version }] }, actor);
  const running = app.deployments
    .flatMap(({ version, rollout }) => [version, rollout?.from.version ?? version])
    .flatMap((number) => readVersion(records, app, number) ?? []);
  const allowed = new Set([...acceptedNeeds, ...running.flatMap(needsOf)]);
  const needs = needsOf(target).filter((need) => !allowed.has(need));
  if (needs.length > 0)
    throw new ShoalError('conflict', msg('sources.need-ended', { stack, app: name, version: target.number, needs }));
}
