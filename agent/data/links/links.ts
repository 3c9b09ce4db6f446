import { notice, noticeOf } from '../../../protocol/compose/notices.ts';
import { linkVariables, READ_VARIABLE } from '../../../protocol/data/link-variables.ts';
import { messageOfError, ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { DatabaseLinkRecord, LinkResult } from '../../../protocol/schemas/data/database-link.ts';
import type { StackNotice } from '../../../protocol/schemas/stacks/stack-document.ts';
import type { Actor } from '../../foundation/catalog/core/permission.ts';
import { Limiter } from '../../foundation/lib/limiter.ts';
import { inventoryOf } from '../../stacks/deploys/core/inventory.ts';
import { actingFor } from '../../stacks/deploys/core/stack-actor.ts';
import { readableSource } from '../../stacks/deploys/source/stored-source.ts';
import { readDatabase } from '../../storage/volumes/core/database-owners.ts';
import { covers, databaseKeyOf, storedLinksOf, targetOf } from '../../traffic/network/core/database-links.ts';
import { linkRecords } from '../../traffic/network/records.ts';
import { runningOperation } from '../../workloads/apps/core/operations.ts';
import { isListed } from '../../workloads/apps/core/stopped-stacks.ts';
import { restartApps } from '../../workloads/secrets/restart-apps.ts';
import { deployedVersionOf, fullNameOf } from '../databases/core/databases.ts';
import type { LinksApi } from './api.ts';
import { clientsOf, reportPlaceholders } from './core/clients.ts';
import { linksTo, namesOf, presentLink } from './core/links.ts';
import type { LinksDeps } from './deps.ts';

const WAIT_MS = 30 * 60_000;
const POLL_MS = 250;
const WAITING_MAX = 32;

/** Waits for the end of a database's deploy. @throws ShoalError conflict if it does not run by then */
async function untilRunning({ records, clock, databases }: LinksDeps, database: DatabaseLinkRecord['database']) {
  const isDeploying = () => {
    const { deployment } = deployedVersionOf(records, database) ?? {};
    return deployment !== undefined && runningOperation(records, deployment) !== undefined;
  };
  const endMs = clock.monotonicMs() + WAIT_MS;
  while (isDeploying() && clock.monotonicMs() < endMs)
    await new Promise<void>((resolve) => clock.after(POLL_MS, resolve));
  if (isDeploying() || databases.get(database.stack, database.name)?.status === 'removed')
    throw new ShoalError('conflict', msg('databases.not-running', { database: fullNameOf(database) }));
}

/** Restarts the running apps of some links of one target. */
async function restartClients(
  { records, platform }: LinksDeps,
  link: DatabaseLinkRecord,
  isWanted: boolean,
  actor: Actor,
) {
  const apps = clientsOf(records, link).flatMap(({ name, deployments }) =>
    deployments.some(({ replicas }) => replicas > 0) ? name : [],
  );
  if (isWanted) return { restarts: await restartApps(platform, { stack: link.stack, apps }, actor), notices: [] };
  return { restarts: [], notices: noticeOf('note', apps, () => msg('links.not-restarted')) };
}

/** Says what a restart does not do. */
function reportNewLink(deps: LinksDeps, link: DatabaseLinkRecord): StackNotice[] {
  const { stack, env } = link;
  if (clientsOf(deps.records, link).length === 0)
    return [notice('note', msg('links.not-deployed', { target: targetOf(link), env }))];
  const used = readableSource(deps, stack).variables.flatMap(({ name, isUsed }) =>
    isUsed && name === env ? name : [],
  );
  const withReleaseCommand = (inventoryOf(deps.records, stack).releaseCommands ?? []).filter((name) =>
    covers(link, name),
  );
  return [
    ...noticeOf('note', used, () => msg('links.deploy-again', { stack, env })),
    ...noticeOf('note', withReleaseCommand, (names) => msg('links.release-command-not-run', { names })),
  ];
}

export function createLinks(deps: LinksDeps): LinksApi['links'] {
  const { records, runner } = deps;
  const waiting = new Limiter(WAITING_MAX, 0);
  const resultOf = (
    links: DatabaseLinkRecord[],
    { restarts, notices }: Omit<LinkResult, 'links'>,
    more: StackNotice[],
  ) => ({
    links: links.map(presentLink),
    ...(restarts && { restarts }),
    notices: [...notices, ...more],
  });
  return {
    list: (stack) =>
      (stack === undefined
        ? records
            .listReadable(linkRecords.prefix())
            .flatMap(({ value }) => (isListed(records, stack, value) ? value : []))
        : storedLinksOf(records, stack)
      ).map(presentLink),

    untilRunning: (database) => waiting.run(() => untilRunning(deps, database), database.stack),

    reportFailure(database, target, error) {
      const params = { database: fullNameOf(database), target: targetOf(target), reason: messageOfError(error) };
      const message = msg('links.event-failed', params);
      deps.events.record({ kind: 'database.link-failed', message, stack: database.stack, app: database.name });
    },

    async link(database, { restart = true, ...request }, { actor, signal }) {
      const engine = readDatabase(records, database.stack, database.name)?.engine;
      if (engine === undefined)
        throw new ShoalError('not-found', msg('databases.not-found', { database: fullNameOf(database) }));
      const command = {
        kind: 'database.link',
        env: request.forReads ? READ_VARIABLE : linkVariables[engine],
        ...request,
        database,
      } as const;
      const before = records.get(linkRecords.key(command));
      // A new stack goes to the database's team.
      await runner.run(command, { actor: actingFor(records, database.stack, actor), signal });
      const link = records.get(linkRecords.key(command));
      if (link === undefined) throw new ShoalError('not-ready', msg('catalog.not-synced'));
      // A script that runs with every deploy must not restart anything.
      if (before && databaseKeyOf(before) === fullNameOf(database) && before.forReads === link.forReads)
        return { links: [presentLink(link)], restarts: [], notices: [] };
      return resultOf([link], await restartClients(deps, link, restart, actor), reportNewLink(deps, link));
    },

    async unlink(database, { restart = true, env, ...target }, context) {
      const links = linksTo(records, database.stack, database.name).filter(
        (link) => targetOf(link) === targetOf(target) && link.env === (env ?? link.env),
      );
      const [first] = links;
      if (first === undefined)
        throw new ShoalError('not-found', msg('links.not-found', namesOf({ ...target, env: '', database })));
      for (const link of links)
        await runner.run({ kind: 'database.unlink', ...target, env: link.env, database }, context);
      const warnings = links.flatMap((link) => reportPlaceholders(records, link));
      return resultOf(links, await restartClients(deps, first, restart, context.actor), warnings);
    },
  };
}
