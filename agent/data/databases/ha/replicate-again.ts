import { msg } from '../../../../protocol/messages/message.ts';
import type { HighAvailability } from '../../../../protocol/schemas/data/database.ts';
import type { StepScope } from '../../../foundation/operations/step-scope.ts';
import { failureOf } from '../../../foundation/operations/steps.ts';
import { type DatabaseId, fullNameOf } from '../core/databases.ts';
import type { DatabasesDeps } from '../deps.ts';
import { buildHaImage } from './build-image.ts';
import { currentOf, toReplicated, toSingleServer } from './conversion.ts';
import { checkServer, prepareHosts } from './convert-database.ts';

/**
 * Makes a database highly available again, after its data was replaced on a single server. The cluster, its credentials and its
 * standbys are new, so none of them can bring old data back. Call it as the whole work of a step.
 *
 * @throws ShoalError if it stays a single server
 */
export async function replicateAgain(
  deps: DatabasesDeps,
  step: StepScope,
  id: DatabaseId,
  { primary: _, ...before }: HighAvailability,
): Promise<void> {
  // An undo step also runs if the database has never become a single server.
  if (await step.step('check replicas', () => currentOf(deps, id).record.ha !== undefined)) return;
  async function convert(): Promise<void> {
    await step.step(`check ${id.name} server`, (inner) => checkServer(deps, inner, id));
    const ha = await step.step('build-ha-image', (inner) => {
      const { resolvedImage } = currentOf(deps, id).version;
      return resolvedImage && resolvedImage === before.base.resolvedImage ? before : buildHaImage(deps, inner, id);
    });
    await prepareHosts(deps, step, id, ha);
    await toReplicated(deps, step, id, ha);
  }
  const failure = await failureOf(convert());
  if (failure === undefined) return;
  // The operation may report an earlier failure instead of this one, but it shows every note.
  step.note(msg('ha.still-single', { database: fullNameOf(id) }));
  await step.step(`revert ${id.name}`, (inner) => toSingleServer(deps, inner, id, 'first'));
  throw failure;
}
