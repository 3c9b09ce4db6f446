import { namespaceOf } from '../../../../protocol/image-reference.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { Build } from '../../../../protocol/schemas/stacks/build.ts';
import type { BuildDefinitionSpec } from '../../../../protocol/schemas/stacks/build-definition.ts';
import { may, ownerOf } from '../../../foundation/access/core/access.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import { type CatalogView, type Refused, refuse } from '../../../foundation/catalog/core/verdict.ts';
import { readCluster } from '../../../foundation/hosts/core/clusters.ts';
import { noSuchGroup, previewParentOf, readGroup } from '../../../workloads/apps/core/groups.ts';
import { liveSecret } from '../../../workloads/secrets/core/usage.ts';

/** Every kept build has a copy of its recipe in the catalog. */
const RECIPE_LENGTH_MAX = 24 * 1_024;

export type BuildSettings = Pick<BuildDefinitionSpec, 'recipe' | 'repository' | 'limits' | 'cluster' | 'allowWorkers'>;

/** A definition or a build, with the team that owned its group when it was saved. */
interface Owned {
  readonly group: string;
  readonly team?: string;
}

/** Returns a group with its current team, to store in a definition or a build. */
export function ownedNow(view: CatalogView, group: string): Owned {
  const team = ownerOf(view, 'group', group);
  return { group, ...(team && { team }) };
}

/**
 * Returns the actor whose rights a definition or a build has: a developer of the group's team, or a mesh admin if the group has no
 * team. What a team has saved has no rights after the group changes owner, because that team may still control the repository.
 */
export function buildActor(view: CatalogView, { group, team }: Owned, id = 'build'): Actor {
  const owner = ownerOf(view, 'group', group);
  if (team !== undefined && team !== owner) return { id, role: 'member', teams: [] };
  if (owner === undefined) return { id, role: 'admin' };
  return { id, role: 'member', teams: [{ team: owner, role: 'developer' }] };
}

const refuseField = (pointer: string, detail: Message): Refused =>
  refuse('invalid-request', detail, [{ pointer, detail }]);

/** Refuses a reference to a secret that the group does not have. */
export function refuseSecrets(
  view: CatalogView,
  group: string,
  names: readonly string[],
  pointer: string,
): Refused | undefined {
  const name = names.find((each) => liveSecret(view, group, each) === undefined);
  return name === undefined ? undefined : refuseField(pointer, msg('builds.secret-missing', { group, name }));
}

/** Checks that a group may build with these settings. */
export function refuseSettings(view: CatalogView, owned: Owned, settings: BuildSettings): Refused | undefined {
  const { group } = owned;
  const { recipe, repository, cluster = 'default' } = settings;
  if (readGroup(view, group) === undefined) return noSuchGroup(group);
  const actor = buildActor(view, owned);
  if (actor.teams?.length === 0) return refuse('conflict', msg('builds.owner-changed', { group }));
  if (!may(actor, 'image.push', { type: 'namespace', namespace: namespaceOf(repository) }, view).ok)
    return refuseField('/repository', msg('builds.repository-denied', { group, repository }));
  const isUsable = [undefined, ownerOf(view, 'group', group)].includes(ownerOf(view, 'cluster', cluster));
  if (cluster !== 'default' && (!isUsable || readCluster(view, cluster) === undefined))
    return refuseField('/cluster', msg('apps.cluster-not-found', { cluster }));
  if (JSON.stringify(recipe).length > RECIPE_LENGTH_MAX)
    return refuseField('/recipe', msg('builds.recipe-too-large', { max: RECIPE_LENGTH_MAX }));
  return refuseSecrets(view, group, recipe.secrets ?? [], '/recipe/secrets');
}

/** Checks that a build may log in with a secret of another group. */
export function refuseLogin(
  view: CatalogView,
  { group, source }: Pick<Build, 'group' | 'source'>,
): Refused | undefined {
  const parent = source.type === 'git' ? source.parentGroup : undefined;
  if (parent === undefined) return undefined;
  const isAllowed =
    previewParentOf(view, group) === parent && ownerOf(view, 'group', parent) === ownerOf(view, 'group', group);
  return isAllowed ? undefined : refuse('forbidden', msg('builds.not-a-preview', { group, parent }));
}
