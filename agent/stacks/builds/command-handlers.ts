import { ShoalError } from '../../../protocol/errors.ts';
import { namespaceOf } from '../../../protocol/image-reference.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type { BuildDefinitionSpec, GitAuth } from '../../../protocol/schemas/stacks/build-definition.ts';
import type { CommandContext } from '../../foundation/catalog/api.ts';
import { decideLocally } from '../../workloads/apps/local-decisions.ts';
import { submitWithStack } from '../../workloads/apps/submit-with-stack.ts';
import { secretsOf } from './core/definitions.ts';
import { parseGitUrl } from './core/git-url.ts';
import { buildActor, ownedNow } from './core/rights.ts';
import { createDeployKey, deleteUnusedKey, needsDeployKey } from './deploy-keys.ts';
import type { BuildsDeps } from './deps.ts';
import { definitionRecords } from './records.ts';

type Put = CommandOf<'build-definition.put'>;
type Named = Pick<Put, 'stack' | 'name'>;

/** Registers the work around commands that a pure decision cannot do: acquiring namespaces, and managing deploy keys. */
export function registerCommandHandlers(deps: BuildsDeps): void {
  const { runner, records } = deps;
  const definitionsOf = (stack: string) => records.list(definitionRecords.prefix(stack)).map(({ value }) => value);
  const acquireNamespace = (stack: string, repository: string, { actor, signal }: CommandContext) =>
    deps.acquireNamespace(namespaceOf(repository), {
      actor: buildActor(records, ownedNow(records, stack), actor.id),
      signal,
    });

  runner.handle('build-definition.put', async (command, context) => {
    const { stack, spec } = command;
    await acquireNamespace(stack, spec.repository, context);
    const previous = generatedKeyOf(deps, command);
    const key = needsDeployKey(spec.git.auth) ? (previous ?? (await createKey(deps, command, context))) : undefined;
    const result = await submitWithStack(deps, key ? { ...command, spec: withAuth(spec, key) } : command, context);
    await deleteUnusedKey(deps, stack, previous, context);
    return result;
  });
  runner.handle('build-definition.delete', async (command, context) => {
    const key = generatedKeyOf(deps, command);
    const result = await runner.submit(command, context);
    await deleteUnusedKey(deps, command.stack, key, context);
    return result;
  });
  for (const kind of ['build.upload', 'build.commit'] as const)
    runner.handle(kind, async (command, context) => {
      await acquireNamespace(command.stack, command.repository, context);
      return submitWithStack(deps, command, context);
    });
  runner.check('build-definition.put', ({ spec }) => void parseGitUrl(spec.git.url));
  runner.check('secret.delete', ({ stack, secret }) => {
    const name = definitionsOf(stack).find(({ spec }) => secretsOf(spec).includes(secret))?.name;
    if (name !== undefined) throw new ShoalError('conflict', msg('builds.secret-in-use', { stack, name }));
  });
  runner.check('stack.discard', ({ stack }) => {
    const name = definitionsOf(stack)[0]?.name;
    if (name !== undefined) throw new ShoalError('conflict', msg('builds.stack-not-empty', { stack, name }));
  });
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
