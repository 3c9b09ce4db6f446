import { ShoalError } from '../../../protocol/errors.ts';
import { withoutUndefined } from '../../../protocol/foundation/setting-reader.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { CommandContext } from '../../foundation/catalog/api.ts';
import { canonicalJson } from '../../foundation/lib/core/canonical-json.ts';
import { hashHex } from '../../foundation/lib/core/hash.ts';
import { readOperation } from '../../foundation/operations/core/lifecycle.ts';
import { storedLinksOf } from '../../traffic/network/core/database-links.ts';
import { linkRecords } from '../../traffic/network/records.ts';
import { readStack } from '../../workloads/apps/core/stacks.ts';
import { deployedVersionOf, fullNameOf } from '../databases/core/databases.ts';
import { type CopiedLink, copiedLinksOf } from '../forks/core/links.ts';
import type { PreviewsDeps } from './deps.ts';

type Context = Pick<CommandContext, 'actor' | 'signal'>;

/** Creates the empty database of a link if it is missing, and checks whether it is ready. @throws ShoalError */
async function prepare(
  { records, databases }: PreviewsDeps,
  { database, source }: CopiedLink,
  commit: string,
  context: Context,
) {
  const { stack, name } = database;
  const own = databases.get(stack, name);
  const model = databases.get(source.stack, source.name);
  if (model === undefined)
    throw new ShoalError('not-found', msg('databases.not-found', { database: fullNameOf(source) }));
  if (own?.engine === model.engine && own.status !== 'removed') {
    if (own.status === 'busy' || own.health === 'starting') return false;
    if (own.containerId !== undefined) return true;
    throw new ShoalError('conflict', msg('databases.not-running', { database: fullNameOf(database) }));
  }
  // Nothing else is copied, because the source's other settings may name production's secrets, volumes or networks.
  const { deployment, version } = deployedVersionOf(records, source) ?? {};
  const { engine, image } = own?.engine === model.engine ? own : model;
  const request = {
    name,
    engine,
    image,
    // The preview's files may still have the service of that name.
    ...(model.isAdopted && name === model.name && { isAdopted: true }),
    ...withoutUndefined({ cluster: deployment?.cluster, memoryBytes: version?.spec.memoryBytes }),
  };
  // A database that fails to start is removed again. This key makes one attempt for each commit.
  const idempotencyKey = `${stack} ${commit} ${hashHex(canonicalJson([request, readStack(records, stack)?.createdAt]))}`;
  const { operationId: id = '' } = await databases.create(stack, request, { ...context, idempotencyKey });
  if ((readOperation(records, id)?.state ?? 'running') === 'running') return false;
  throw new ShoalError('conflict', msg('links.preview-database-failed', { database: fullNameOf(database), id }));
}

/**
 * Gives a preview the links of its parent, each to an empty database of its own.
 *
 * @returns false while a database is starting. Call it again then.
 * @throws ShoalError
 */
export async function linkDatabases(
  deps: PreviewsDeps,
  { parent, stack, commit }: { readonly parent: string; readonly stack: string; readonly commit: string },
  context: Context,
): Promise<boolean> {
  const { records, platform } = deps;
  const wanted = copiedLinksOf(records, parent, stack);
  let isReady = true;
  for (const link of new Map(wanted.map((each) => [each.database.name, each])).values())
    if (!(await prepare(deps, link, commit, context))) isReady = false;
  if (!isReady) return false;
  for (const { database, env, app } of storedLinksOf(records, stack)) {
    const target = { stack, env, ...(app && { app }) };
    if (wanted.every((each) => linkRecords.key(each) !== linkRecords.key(target)))
      await platform.links.unlink(database, target, context);
  }
  for (const { database, source: _, ...target } of wanted)
    await platform.links.link(database, { ...target, replace: true }, context);
  return true;
}
