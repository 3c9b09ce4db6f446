import { namespaceOf } from '../../../../protocol/images/image-reference.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { Build, BuildRecord } from '../../../../protocol/schemas/stacks/build.ts';
import { may, ownerOf } from '../../../foundation/access/core/access.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import { type CatalogView, type Refused, refuse } from '../../../foundation/catalog/core/verdict.ts';
import { readCluster } from '../../../foundation/hosts/core/clusters.ts';
import { noSuchStack, previewParentOf, readStack } from '../../../workloads/apps/core/stacks.ts';
import { liveSecret } from '../../../workloads/secrets/core/usage.ts';

/** Every kept build has a copy of its recipe in the catalog. */
const RECIPE_LENGTH_MAX = 24 * 1_024;

export type BuildSettings = Pick<
  CommandOf<'build.commit'>,
  'recipe' | 'repository' | 'limits' | 'cluster' | 'allowWorkers' | 'runsOn'
> &
  Pick<BuildRecord, 'secretSources'>;

/** Lists the secrets of its stack that a build reads. */
export const stackSecretsOf = ({ recipe, secretSources = [] }: BuildSettings): string[] =>
  (recipe.secrets ?? []).flatMap((id) => {
    const { secret = id, encrypted } = secretSources.find((each) => each.id === id) ?? {};
    return encrypted ? [] : secret;
  });

type InStack = Pick<Build, 'stack'>;

/** Returns the actor whose rights a definition or a build has: a developer of the stack's team, or a mesh admin if it has no team. */
export function buildActor(view: CatalogView, { stack }: InStack, id = 'build'): Actor {
  const owner = ownerOf(view, 'stack', stack);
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
export function refuseSettings(view: CatalogView, { stack }: InStack, settings: BuildSettings): Refused | undefined {
  const { recipe, repository, cluster = 'default' } = settings;
  if (readStack(view, stack) === undefined) return noSuchStack(stack);
  const actor = buildActor(view, { stack });
  if (!may(actor, 'image.push', { type: 'namespace', namespace: namespaceOf(repository) }, view).ok)
    return refuseField('/repository', msg('builds.repository-denied', { stack, repository }));
  const isUsable = [undefined, ownerOf(view, 'stack', stack)].includes(ownerOf(view, 'cluster', cluster));
  if (cluster !== 'default' && (!isUsable || readCluster(view, cluster) === undefined))
    return refuseField('/cluster', msg('apps.cluster-not-found', { cluster }));
  if (JSON.stringify(recipe).length > RECIPE_LENGTH_MAX)
    return refuseField('/recipe', msg('builds.recipe-too-large', { max: RECIPE_LENGTH_MAX }));
  if (recipe.secrets?.length && previewParentOf(view, stack) !== undefined)
    return refuse('forbidden', msg('previews.no-build-secrets', { names: recipe.secrets }));
  return refuseSecrets(view, stack, stackSecretsOf(settings), '/recipe/secrets');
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
