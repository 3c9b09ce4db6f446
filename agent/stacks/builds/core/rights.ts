import { namespaceOf } from '../../../../protocol/image-reference.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { Build } from '../../../../protocol/schemas/stacks/build.ts';
import type { BuildDefinitionSpec } from '../../../../protocol/schemas/stacks/build-definition.ts';
import { may, ownerOf } from '../../../foundation/access/core/access.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import { type CatalogView, type Refused, refuse } from '../../../foundation/catalog/core/verdict.ts';
import { readCluster } from '../../../foundation/hosts/core/clusters.ts';
import { noSuchStack, previewParentOf, readStack } from '../../../workloads/apps/core/stacks.ts';
import { liveSecret } from '../../../workloads/secrets/core/usage.ts';

/** Every kept build has a copy of its recipe in the catalog. */
const RECIPE_LENGTH_MAX = 24 * 1_024;

export type BuildSettings = Pick<BuildDefinitionSpec, 'recipe' | 'repository' | 'limits' | 'cluster' | 'allowWorkers'>;

/** A definition or a build, with the team that owned its stack when it was saved. */
interface Owned {
  readonly stack: string;
  readonly team?: string;
}

/** Returns a stack with its current team, to store in a definition or a build. */
export function ownedNow(view: CatalogView, stack: string): Owned {
  const team = ownerOf(view, 'stack', stack);
  return { stack, ...(team && { team }) };
}

/**
 * Returns the actor whose rights a definition or a build has: a developer of the stack's team, or a mesh admin if the stack has no
 * team. What a team has saved has no rights after the stack changes owner, because that team may still control the repository.
 */
export function buildActor(view: CatalogView, { stack, team }: Owned, id = 'build'): Actor {
  const owner = ownerOf(view, 'stack', stack);
  if (team !== undefined && team !== owner) return { id, role: 'member', teams: [] };
  if (owner === undefined) return { id, role: 'admin' };
  return { id, role: 'member', teams: [{ team: owner, role: 'developer' }] };
}

const refuseField = (pointer: string, detail: Message): Refused =>
  refuse('invalid-request', detail, [{ pointer, detail }]);

/** Refuses a reference to a secret that the stack does not have. */
export function refuseSecrets(
  view: CatalogView,
  stack: string,
  names: readonly string[],
  pointer: string,
): Refused | undefined {
  const name = names.find((each) => liveSecret(view, stack, each) === undefined);
  return name === undefined ? undefined : refuseField(pointer, msg('builds.secret-missing', { stack, name }));
}

/** Checks that a stack may build with these settings. */
export function refuseSettings(view: CatalogView, owned: Owned, settings: BuildSettings): Refused | undefined {
  const { stack } = owned;
  const { recipe, repository, cluster = 'default' } = settings;
  if (readStack(view, stack) === undefined) return noSuchStack(stack);
  const actor = buildActor(view, owned);
  if (actor.teams?.length === 0) return refuse('conflict', msg('builds.owner-changed', { stack }));
  if (!may(actor, 'image.push', { type: 'namespace', namespace: namespaceOf(repository) }, view).ok)
    return refuseField('/repository', msg('builds.repository-denied', { stack, repository }));
  const isUsable = [undefined, ownerOf(view, 'stack', stack)].includes(ownerOf(view, 'cluster', cluster));
  if (cluster !== 'default' && (!isUsable || readCluster(view, cluster) === undefined))
    return refuseField('/cluster', msg('apps.cluster-not-found', { cluster }));
  if (JSON.stringify(recipe).length > RECIPE_LENGTH_MAX)
    return refuseField('/recipe', msg('builds.recipe-too-large', { max: RECIPE_LENGTH_MAX }));
  return refuseSecrets(view, stack, recipe.secrets ?? [], '/recipe/secrets');
}

/** Checks that a build may log in with a secret of another stack. */
export function refuseLogin(
  view: CatalogView,
  { stack, source }: Pick<Build, 'stack' | 'source'>,
): Refused | undefined {
  const parent = source.type === 'git' ? source.parentStack : undefined;
  if (parent === undefined) return undefined;
  const isAllowed =
    previewParentOf(view, stack) === parent && ownerOf(view, 'stack', parent) === ownerOf(view, 'stack', stack);
  return isAllowed ? undefined : refuse('forbidden', msg('builds.not-a-preview', { stack, parent }));
}
