import { ShoalError } from '../../../../protocol/errors.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { fromDetail, msg } from '../../../../protocol/messages/message.ts';
import type { HighAvailability } from '../../../../protocol/schemas/data/database.ts';
import type { Version, VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { defineOperation, type OperationKind } from '../../../foundation/operations/operation-kind.ts';
import type { StepScope, Steps } from '../../../foundation/operations/step-scope.ts';
import { failureOf } from '../../../foundation/operations/steps.ts';
import { currentCopy } from '../../../storage/volumes/core/copies.ts';
import { HA_REPLICAS } from '../../../storage/volumes/core/database-owners.ts';
import { stewardKeyOf } from '../../../storage/volumes/records.ts';
import type { PlanContext } from '../../../workloads/apps/api.ts';
import { runningOperation } from '../../../workloads/apps/core/operations.ts';
import { type DatabaseId, deployedVersionOf, fullNameOf } from '../core/databases.ts';
import type { DatabasesDeps } from '../deps.ts';
import { restartClients } from '../passwords/restart-clients.ts';
import { readyContainerOf } from '../server-of.ts';
import { buildHaImage, cancelHaBuild } from './build-image.ts';
import { currentOf, outputOf, prePull, toReplicated, toSingleServer } from './conversion.ts';
import { databaseConversion, whyNotReplicated } from './core/convert.ts';
import { FIND_OBSTACLES } from './scripts.ts';

/** Returns three hosts that meet a server's constraints, from the dry run of an app that has only those. @throws ShoalError unplaceable */
export async function checkHosts(
  { platform }: DatabasesDeps,
  { stack, name }: DatabaseId,
  {
    spec: server,
    resolvedImage,
    platforms,
  }: Pick<Version, 'resolvedImage' | 'platforms'> & { readonly spec: VersionSpec },
  { actor, signal }: PlanContext,
): Promise<HostId[]> {
  const { image, constraints = [], affinity = [], allowWorkers } = server;
  const spec = { image, constraints, affinity, ...(allowWorkers && { allowWorkers }), maxPerHost: 1 };
  const pin = { ...(resolvedImage && { resolvedImage }), ...(platforms && { platforms }) };
  const app = { stack, app: `${name}-replicas`, cluster: 'default', replicas: HA_REPLICAS };
  const { fits, auctions } = await platform.plan({ kind: 'app.deploy', ...app, spec, ...pin }, { actor, signal }, name);
  if (fits) return auctions.flatMap(({ placed }) => placed.map(({ hostId }) => hostId as HostId));
  const refusals = auctions.flatMap((auction) => auction.refusals).filter(({ rule }) => rule !== 'max-per-host');
  const lines = refusals
    .slice(0, 8)
    .map((each) => msg('ha.host-refuses', { host: each.hostName, reason: fromDetail(each) }));
  throw new ShoalError('unplaceable', msg('common.lines', { lines: [msg('ha.needs-hosts'), ...lines] }));
}

/** Checks that a running single server can become highly available. @throws ShoalError conflict, unplaceable */
export async function checkServer(deps: DatabasesDeps, step: StepScope, id: DatabaseId): Promise<void> {
  const what = msg('databases.waiting-for-server', { database: fullNameOf(id) });
  const { deployment } = await step.wait(what, () => deployedVersionOf(deps.records, id), { timeoutMs: 30_000 });
  await step.join(runningOperation(deps.records, deployment)?.id);
  const { record, version } = currentOf(deps, id);
  const reason = whyNotReplicated(deps.records, record, version.spec, deployment.cluster);
  if (reason !== undefined) throw new ShoalError('conflict', reason);
  await checkHosts(deps, id, version, step);
  const server = await step.wait(what, () => readyContainerOf(deps, id), { timeoutMs: 30_000 });
  const settings = await outputOf(deps, step, server, FIND_OBSTACLES);
  if (settings === 'apt') throw new ShoalError('conflict', msg('ha.needs-apt', { image: version.spec.image }));
  if (settings !== '') throw new ShoalError('conflict', msg('ha.unsafe-settings', { settings }));
}

/** Gets the image of the replicas onto the server's host and onto the two that are likely to get the standbys. */
export async function prepareHosts(deps: DatabasesDeps, steps: Steps, id: DatabaseId, ha: HighAvailability) {
  const hostIds = await steps.step('check hosts', async (step) => {
    const { record, version } = currentOf(deps, id);
    // The image has the architecture of the host that built it.
    const planned = await checkHosts(deps, id, { ...version, ...ha }, step);
    const own = currentCopy(deps.records, id.stack, record.volume)?.hostId;
    return [...new Set([own ?? [], planned].flat())].slice(0, HA_REPLICAS);
  });
  await prePull(deps, steps, hostIds, ha.image);
}

/** Turns high availability on or off. */
export const convertOperation = (deps: DatabasesDeps): OperationKind =>
  defineOperation(databaseConversion, {
    stewardKey: ({ stack = '' }) => stewardKeyOf(stack),
    quorum: 'majority',
    retry: ({ stack = '', input: { database, ha } }) => ({ kind: 'database.convert', stack, database, ha }),
    async run(op) {
      const { database: name, ha: isWanted, force } = op.input;
      const id = { stack: op.stack, name };
      // A link for reads leads to the standbys only while there are some.
      async function restartReaders(): Promise<void> {
        const failure = await failureOf(
          op.step('restart-clients', (step) => restartClients(deps, step, id, 'readers')),
        );
        if (failure !== undefined) op.note(msg('databases.links-not-moved', { reason: failure.codedMessage }));
      }
      if (!isWanted) {
        await op.commit();
        await toSingleServer(deps, op, id, force ? 'newest' : 'refuse');
        op.note(msg('ha.read-url-ended'));
        return restartReaders();
      }
      await op.step(`check ${name}`, (step) => checkServer(deps, step, id));
      op.undo('cancel-builds', (step) => cancelHaBuild(deps, step, id));
      const ha = await op.step('build-ha-image', (step) => buildHaImage(deps, step, id));
      await prepareHosts(deps, op, id, ha);
      op.undo(`revert ${name}`, (step) => toSingleServer(deps, step, id, 'first'), { isUninterruptible: true });
      await toReplicated(deps, op, id, ha);
      await restartReaders();
    },
  });
