import { fromDetail, msg } from '../../../protocol/messages/message.ts';
import { fromAllContainers } from '../../../protocol/workloads/extra-containers.ts';
import { checkRestrictedFields } from '../../foundation/access/core/access.ts';
import type { Actor } from '../../foundation/catalog/core/permission.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import { baseName } from '../../storage/volumes/core/mounts.ts';
import { volumeRecords } from '../../storage/volumes/records.ts';
import { covers, linksOf } from '../../traffic/network/core/database-links.ts';
import { liveSecret } from '../../workloads/secrets/core/usage.ts';
import type { PinnedDocument } from './core/change-set.ts';
import type { Draft } from './core/draft.ts';
import type { DraftedStack } from './core/draft-stack.ts';
import { inventoryOf, union } from './core/inventory.ts';
import { otherAppsOf } from './core/others.ts';
import type { StacksDeps } from './deps.ts';
import { stackNeeds } from './extension-points.ts';
import type { PlanRequest } from './source/plan-request.ts';
import { readableChanges } from './source/stored-source.ts';

// A restricted actor, such as a coding agent, may be steered by text that it has read. It deploys only what needs no user's consent.

/** The needs that give no access to a host. A stack may keep those that it has. Any other kind, also a later one, counts as host access. */
const KEEPABLE_NEED = /^(domain|image|label|network|port|priority|stack)=/;

const REQUEST_FIELDS = ['compose', 'pull', 'rollback', 'autoPorts', 'healthyDeadlineMs', 'acceptedRisks'];
const SOURCE_FIELDS =
  'files entries root composeFiles envFiles variables profiles routes images directories ifDeploy'.split(' ');

/** Refuses the options that remove or overwrite something, and sources other than Compose files. @throws ShoalError forbidden */
export function checkRestrictedRequest(actor: Actor, request: PlanRequest): void {
  checkRestrictedFields(actor, request, REQUEST_FIELDS);
  checkRestrictedFields(actor, request.compose ?? {}, SOURCE_FIELDS);
}

/** Reports an error for each part of a finished plan that a restricted actor may not deploy. */
export function refuseRestrictedPlan(
  deps: StacksDeps,
  draft: Draft,
  stack: string,
  drafted: DraftedStack,
  actor: Actor,
): void {
  const { before: view } = draft;
  const { document, setup } = drafted.changes;
  const current = readableChanges(deps, stack)?.document;
  const { ofDocument, ofStack } = deps.extensions.one(stackNeeds);
  // The result also has what no file declares, such as a route that came as an argument, or an app that a user has added.
  const needsOf = (files: PinnedDocument | undefined, result: CatalogView) => [
    ...(files ? [...ofDocument(view, stack, files, actor), ...dataOf(view, stack, files)] : []),
    ...ofStack(result, stack, actor),
  ];
  const had = needsOf(current, view);
  const wanted = needsOf(document, draft.view);
  const needs = union(had, wanted);
  // Whatever runs in such a stack can reach the app that has the access, so no part of it may change.
  const ofHosts = needs.filter((need) => !KEEPABLE_NEED.test(need) && !DATA_NEED.test(need));
  const others = otherAppsOf(view, stack);
  const added = [
    ...needs.filter((need) => !had.includes(need) && !ofHosts.includes(need)),
    ...document.apps.flatMap(({ name }) => (others.includes(name) ? `app=${name}` : [])),
  ];
  const lost = [
    ...inventoryOf(view, stack)
      .secrets.filter((name) => !document.secrets?.some((secret) => secret.name === name))
      .map((name) => `secret=${name}`),
    ...withoutBackup(view, stack, document)
      .filter((name) => !withoutBackup(view, stack, current).includes(name))
      .map((name) => `backup=${name}`),
    ...setup.flatMap((command) => {
      if (command.kind === 'secret.set' && liveSecret(view, stack, command.secret)) return `secret=${command.secret}`;
      return command.kind === 'volume.update' ? `standby=${command.volume}` : [];
    }),
  ];
  const errors = [
    ...ofHosts.map((need) => msg('sources.restricted-host-access', { need })),
    ...added.map((need) => msg('sources.restricted-need', { need })),
    ...drafted.review.risks.map((risk) => msg('sources.restricted-risk', { risk: fromDetail(risk) })),
    ...lost.map((name) => msg('sources.restricted-loss', { name })),
  ];
  for (const error of errors) draft.report('error', error);
}

const volumesOf = (view: CatalogView, stack: string): string[] =>
  view.list(volumeRecords.prefix(stack)).flatMap(({ value }) => [value.name, baseName(value.name)]);

/** Lists the existing volumes that a document takes out of the backups. Their earlier backups would expire. */
function withoutBackup(view: CatalogView, stack: string, document: PinnedDocument | undefined): string[] {
  const existing = volumesOf(view, stack);
  return (document?.apps ?? [])
    .flatMap(({ spec }) => fromAllContainers(spec, ({ volumes }) => volumes))
    .flatMap(({ name, noBackup }) => (noBackup && existing.includes(name) ? name : []));
}

const DATA_NEED = /^(link|secret|volume)=/;

/** Lists which app gets which of the secrets, volumes and database links that exist already. */
function dataOf(view: CatalogView, stack: string, { apps }: PinnedDocument): string[] {
  const volumes = volumesOf(view, stack);
  const links = linksOf(view, stack);
  return apps.flatMap(({ name: app, spec }) =>
    [
      ...fromAllContainers(spec, ({ secrets }) => secrets).flatMap(({ name }) =>
        liveSecret(view, stack, name) ? `secret=${name}` : [],
      ),
      ...fromAllContainers(spec, (container) => container.volumes).flatMap(({ name }) =>
        volumes.includes(name) ? `volume=${name}` : [],
      ),
      ...links.flatMap((link) => (covers(link, app) ? `link=${link.env}` : [])),
    ].map((need) => `${need} in ${app}`),
  );
}
