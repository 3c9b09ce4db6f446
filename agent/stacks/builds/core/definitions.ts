import { ulid } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { BuildDefinition, BuildDefinitionSpec } from '../../../../protocol/schemas/stacks/build-definition.ts';
import { buildOptionsOf } from '../../../../protocol/stacks/build-summary.ts';
import {
  type CatalogView,
  type DecideContext,
  refuse,
  timestamp,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { canonicalJson } from '../../../foundation/lib/core/canonical-json.ts';
import { definitionRecords, queuePrefix } from '../records.ts';
import { definitionNotFound } from './queue.ts';
import { refuseSecrets, refuseSettings } from './rights.ts';

const DEFINITIONS_PER_STACK_MAX = 100;

/** Lists the secrets that a definition needs. */
export const secretsOf = ({ git, recipe }: BuildDefinitionSpec): string[] =>
  [git.auth?.secret ?? [], recipe.secrets ?? []].flat();

const imageInputs = ({ git, recipe }: BuildDefinitionSpec) => canonicalJson([git.url, git.submodules === true, recipe]);

/** Creates or replaces a definition. Its revision increases only if the same commit could give a different image. */
export function putDefinition(
  { stack, name, spec }: CommandOf<'build-definition.put'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const refused =
    refuseSettings(view, { stack }, { ...spec, ...buildOptionsOf(spec.git) }) ??
    refuseSecrets(view, stack, secretsOf(spec), '/git/auth/secret');
  if (refused !== undefined) return refused;
  const key = definitionRecords.key(stack, name);
  const before = view.get(key);
  if (before === undefined && view.list(definitionRecords.prefix(stack)).length >= DEFINITIONS_PER_STACK_MAX)
    return refuse('conflict', msg('builds.too-many-definitions', { max: DEFINITIONS_PER_STACK_MAX }));
  const value: BuildDefinition = {
    stack,
    name,
    uid: before?.uid ?? ulid(context.nowMs, context.rng),
    revision: before === undefined ? 1 : before.revision + Number(imageInputs(before.spec) !== imageInputs(spec)),
    spec,
    createdAt: before?.createdAt ?? timestamp(context),
    updatedAt: timestamp(context),
    updatedBy: context.actor.id,
  };
  return { ok: true, writes: [{ key, value }], body: value, primaryKey: key };
}

/** Deletes a definition and its builds. Hosts stop a build when its record is deleted. */
export function deleteDefinition({ stack, name }: CommandOf<'build-definition.delete'>, view: CatalogView): Verdict {
  const queue = { stack, definition: name };
  const primaryKey = definitionRecords.key(stack, name);
  if (view.get(primaryKey) === undefined) return refuse('not-found', definitionNotFound(queue));
  const keys = [primaryKey, ...view.list(queuePrefix(queue)).map(({ key }) => key)];
  return { ok: true, writes: keys.map((key) => ({ key, value: undefined })), body: {}, primaryKey };
}
