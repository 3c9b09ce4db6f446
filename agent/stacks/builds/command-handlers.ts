import { ShoalError } from '../../../protocol/errors.ts';
import { namespaceOf } from '../../../protocol/images/image-reference.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type { BuildDefinitionSpec, GitAuth } from '../../../protocol/schemas/stacks/build-definition.ts';
import { ownerOf } from '../../foundation/access/core/access.ts';
import { TEAMLESS_PUSH } from '../../foundation/access/core/push-actors.ts';
import type { CommandContext } from '../../foundation/catalog/api.ts';
import type { Actor } from '../../foundation/catalog/core/permission.ts';
import { projectOfStack } from '../../foundation/catalog/core/stack-id.ts';
import { decideLocally } from '../../workloads/apps/local-decisions.ts';
import { submitWithStack } from '../../workloads/apps/submit-with-stack.ts';
import { buildActor } from './core/rights.ts';
import { createDeployKey, deleteUnusedKey, needsDeployKey } from './deploy-keys.ts';
import type { BuildsDeps } from './deps.ts';
import { definitionRecords } from './records.ts';

type Put = CommandOf<'build-definition.put'>;
type Named = Pick<Put, 'stack' | 'name'>;

/** Saves a definition, after it has acquired the repository's namespace and created a deploy key if one is needed. */
export async function putDefinition(deps: BuildsDeps, command: Put, context: CommandContext) {
  const { stack, spec } = command;
  await acquireNamespace(deps, stack, spec.repository, context);
  const previous = generatedKeyOf(deps, command);
  const key = needsDeployKey(spec.git.auth) ? (previous ?? (await createKey(deps, command, context))) : undefined;
  const result = await submitWithStack(deps, key ? { ...command, spec: withAuth(spec, key) } : command, context);
  await deleteUnusedKey(deps, stack, previous, context);
  return result;
}

/** Deletes a definition and its generated deploy key. */
export async function deleteDefinition(
  deps: BuildsDeps,
  command: CommandOf<'build-definition.delete'>,
  context: CommandContext,
) {
  const key = generatedKeyOf(deps, command);
  const result = await deps.runner.submit(command, context);
  await deleteUnusedKey(deps, command.stack, key, context);
  return result;
}

/** Queues a build that has no definition, after it has acquired the repository's namespace. */
export async function submitBuild(
  deps: BuildsDeps,
  command: CommandOf<'build.upload' | 'build.commit'>,
  context: CommandContext,
) {
  const builder = context.actor.restriction ? restrictedBuilder(deps, command, context.actor) : context.actor;
  await acquireNamespace(deps, command.stack, command.repository, { ...context, actor: builder });
  return submitWithStack(deps, command, { ...context, actor: builder });
}

/** Returns who builds for a restricted actor. Like a push, it must not get at the images of teams. @throws ShoalError forbidden */
function restrictedBuilder(
  { records }: BuildsDeps,
  command: CommandOf<'build.upload' | 'build.commit'>,
  actor: Actor,
): Actor {
  const { stack, repository, recipe } = command;
  const refusal = (what: string) => new ShoalError('forbidden', msg('access.restricted', { what }));
  if (recipe.secrets?.length) throw refusal('recipe.secrets');
  const team = ownerOf(records, 'stack', stack);
  const namespace = projectOfStack(records, stack);
  if (namespaceOf(repository) !== namespace || (ownerOf(records, 'namespace', namespace) ?? team) !== team)
    throw refusal(`repository=${repository}`);
  // The build may have to create its stack, which a restricted actor cannot do by itself.
  const { restriction: _checked, ...builder } = actor;
  return team === undefined ? { ...builder, id: TEAMLESS_PUSH } : builder;
}

function acquireNamespace(deps: BuildsDeps, stack: string, repository: string, { actor, signal }: CommandContext) {
  const builder = buildActor(deps.records, { stack }, actor.id);
  return deps.acquireNamespace(namespaceOf(repository), { actor: builder, signal });
}

const withAuth = (spec: BuildDefinitionSpec, auth: GitAuth) => ({ ...spec, git: { ...spec.git, auth } });

const keyPrefix = (name: string) => `${name}-deploy-key-`;

function generatedKeyOf({ records }: BuildsDeps, { stack, name }: Named): GitAuth | undefined {
  const auth = records.get(definitionRecords.key(stack, name))?.spec.git.auth;
  return auth?.type === 'deploy-key' && auth.publicKey && auth.secret?.startsWith(keyPrefix(name)) ? auth : undefined;
}

/** An invalid definition gets no key. */
function createKey(deps: BuildsDeps, command: Put, context: CommandContext): Promise<GitAuth> {
  const { stack, name } = command;
  decideLocally(deps, command, context.actor);
  return createDeployKey(deps, { stack, prefix: keyPrefix(name), label: `${stack}/${name}` }, context);
}
