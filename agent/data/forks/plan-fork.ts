import { notice, noticeOf } from '../../../protocol/compose/notices.ts';
import { FORK_LIMITS, FORK_NAMES_MAX } from '../../../protocol/data/fork-limits.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Command, CommandOf } from '../../../protocol/schemas/commands.ts';
import type { RestoredVolume } from '../../../protocol/schemas/data/backups/backup.ts';
import type { ForkOrigin } from '../../../protocol/schemas/data/fork-origin.ts';
import type { StackNotice } from '../../../protocol/schemas/stacks/stack-document.ts';
import { ownerOf } from '../../foundation/access/core/access.ts';
import { overlay } from '../../foundation/catalog/core/overlay.ts';
import { type CatalogView, timestamp } from '../../foundation/catalog/core/verdict.ts';
import { isBarredWorker } from '../../foundation/hosts/core/worker-rules.ts';
import { Draft } from '../../stacks/deploys/core/draft.ts';
import { inventoryOf } from '../../stacks/deploys/core/inventory.ts';
import { releaseCommandJobOf } from '../../stacks/deploys/core/release-command-jobs.ts';
import { actingFor } from '../../stacks/deploys/core/stack-actor.ts';
import { runningOperationOf } from '../../stacks/deploys/core/stacks.ts';
import { checkApproved, invalid, isError } from '../../stacks/deploys/plan/check-plan.ts';
import { draftDeploy } from '../../stacks/deploys/plan/draft-deploy.ts';
import { describeApp } from '../../stacks/deploys/present.ts';
import { keyedHash } from '../../stacks/deploys/resolve-document.ts';
import { readRunningStack, recreationIn } from '../../stacks/deploys/running-stack.ts';
import { summaryOf } from '../../stacks/deploys/source/stored-source.ts';
import { encodeChanges } from '../../stacks/deploys/stored-changes.ts';
import { readDatabase } from '../../storage/volumes/core/database-owners.ts';
import { databaseRecords } from '../../storage/volumes/records.ts';
import { ownerWrite } from '../../tenancy/teams/core/names.ts';
import type { PlanContext } from '../../workloads/apps/api.ts';
import { forkOf } from '../../workloads/apps/core/stacks.ts';
import { refuseStopped } from '../../workloads/apps/core/stopped-stacks.ts';
import { planDecisions } from '../../workloads/apps/local-decisions.ts';
import { appRecords } from '../../workloads/apps/records.ts';
import { deployedVersionOf, fullNameOf, passwordSecretOf } from '../databases/core/databases.ts';
import { serverFor } from '../databases/core/saved-server.ts';
import { withSingleServers } from '../databases/ha/core/single-servers.ts';
import { withPinnedImage } from '../databases/with-pinned-image.ts';
import type { ForkOptions, PlannedFork, StoredStack } from './api.ts';
import { copyDefinition, copySecrets, readSecret } from './copy-definition.ts';
import { appSettingsOf } from './core/app-settings.ts';
import { draftDatabases } from './core/copy-databases.ts';
import { plannedHostOf, volumesToCopy } from './core/copy-volumes.ts';
import { readOnlyDirectoriesOf, withoutApps } from './core/data-only.ts';
import { decode } from './core/filter-source.ts';
import { refuseName, stackWrite } from './core/forks.ts';
import { type CopiedLink, copiedLinksOf } from './core/links.ts';
import type { ForksDeps } from './deps.ts';

type ForkCommand = CommandOf<'stack.fork'>;

/** Returns the time of the newest data in a stored stack. */
const dataTimeOf = ({ backup }: StoredStack): string =>
  backup.volumes.flatMap(({ replay }: RestoredVolume) => replay?.at ?? [])[0] ?? backup.takenAt;

const digestOf = (deps: ForksDeps, source: string, { stored, ...request }: ForkOptions): string =>
  keyedHash(deps, [source, request, stored ? dataTimeOf(stored) : '']);

const namesOf = (names: Iterable<string>): string[] =>
  [...names]
    .flatMap((name) => name.slice(0, 256) || [])
    .sort()
    .slice(0, FORK_NAMES_MAX);

/** Returns the team of the source and of its fork. @throws ShoalError conflict, in-bin, in-progress */
function checkRequest({ records }: ForksDeps, source: string, { name, stored }: ForkOptions): string | undefined {
  const id = stored ? undefined : runningOperationOf(records, source)?.id;
  if (id !== undefined) throw new ShoalError('in-progress', msg('stacks.in-progress', { stack: source, id }));
  const team = ownerOf(stored?.records ?? records, 'stack', source);
  const refused = (stored ? undefined : refuseStopped(records, source)) ?? refuseName(records, name, source, team);
  if (refused !== undefined)
    throw new ShoalError(refused.code, refused.codedDetail, { fieldErrors: refused.fieldErrors });
  return team;
}

/** Names the apps of the source that neither come from its files nor are linked databases. */
function reportOthers(
  view: CatalogView,
  source: string,
  apps: readonly string[],
  links: readonly Pick<CopiedLink, 'source'>[],
): StackNotice[] {
  const copied = [
    ...apps,
    ...apps.map(releaseCommandJobOf),
    ...links.flatMap(({ source: id }) => (id.stack === source ? id.name : [])),
  ];
  const others = view
    .list(appRecords.prefix(source))
    .flatMap(({ value: { name } }) => (copied.includes(name) ? [] : name));
  return noticeOf('warning', others, (names) => msg('forks.apps-left-out', { names, source }));
}

const reportOrigin = (
  { withheldSecrets, databaseSecrets, emptyVolumes }: ForkOrigin,
  mayBeEmpty: boolean,
): StackNotice[] => [
  ...noticeOf(mayBeEmpty ? 'warning' : 'error', emptyVolumes, (names) =>
    mayBeEmpty ? msg('forks.starts-empty', { names }) : msg('forks.cannot-copy', { names }),
  ),
  ...noticeOf('warning', withheldSecrets, (names) => msg('forks.withheld', { names })),
  ...noticeOf('note', databaseSecrets, (names) => msg('forks.opens-databases', { names })),
];

async function serversOf(deps: ForksDeps, pairs: readonly Pick<CopiedLink, 'source'>[], context: PlanContext) {
  const saved = pairs.flatMap(({ source: { stack, name } }) => {
    const record = readDatabase(deps.records, stack, name);
    const [deploy] = recreationIn(deps.records, stack, name);
    return record && deploy ? { name: fullNameOf(record), ...serverFor(deploy, record, record) } : [];
  });
  const pinned = await Promise.all(saved.map((each) => withPinnedImage(deps.platform, each, context)));
  return new Map(pinned.map(({ name, server }) => [name, server]));
}

/** Plans a fork on a draft of the catalog, as the first deploy of a stack whose record, secrets and databases exist. It changes nothing. */
export async function planFork(
  deps: ForksDeps,
  source: string,
  options: ForkOptions,
  context: PlanContext,
): Promise<PlannedFork> {
  const { name: stack, stored, lift = [], ttlMs, healthyDeadlineMs, isDataOnly, drill, isTrial, spareBytes } = options;
  const { secretValues, clock } = deps;
  const old = { ...deps, records: stored?.records ?? withSingleServers(deps.records) };
  const only = stored?.hasOnlyDatabases ? stored.backup.volumes : undefined;
  const running = readRunningStack(old, source, only !== undefined);
  const team = checkRequest(deps, source, options);
  const names = running.document.apps.map(({ name }) => name);
  const allLinks = copiedLinksOf(old.records, source, stack);
  const links = only ? [] : allLinks.filter(({ app }) => app === undefined || names.includes(app));
  // The apps of a stack need no link to use its own databases.
  const unlinked = (isDataOnly ? [] : old.records.list(databaseRecords.prefix(source)))
    .filter(({ value }) => deployedVersionOf(old.records, value))
    .map(({ value: { name } }) => ({ database: { stack, name }, source: { stack: source, name } }));
  const isChosen = ({ source: id }: Pick<CopiedLink, 'source'>) =>
    only?.some((each) => each.stack === id.stack && each.database?.name === id.name);
  const pairs = only ? [...allLinks, ...unlinked].filter(isChosen) : [...links, ...unlinked];
  const passwordOf = (database: CopiedLink['source']) =>
    decode(readSecret(old, database.stack, passwordSecretOf(database.name)));
  const listed = options.secrets ?? [];
  const copied = copySecrets(old, source, running, { listed, passwords: pairs.map((pair) => passwordOf(pair.source)) });
  const servers = await serversOf(old, pairs, context);

  const nowMs = clock.nowMs();
  const limits = FORK_LIMITS.filter((limit) => !lift.includes(limit));
  const facts = {
    source,
    ...(running.deploy && { deploy: running.deploy }),
    dataAt: stored ? dataTimeOf(stored) : timestamp({ nowMs }),
    limits,
    ...(drill && { drill }),
    ...(isTrial && { isTrial }),
  };
  const view = overlay(deps.records, [
    stackWrite(deps.records, stack, { ...facts, withheldSecrets: [], databaseSecrets: [], emptyVolumes: [] }, nowMs),
    ...(team === undefined ? [] : [ownerWrite({ kind: 'stack', name: stack, team, createdAt: facts.dataAt })]),
  ]);
  const { chosenTeam: _, ...sender } = context.actor;
  const actor = actingFor(view, stack, sender);
  const base = new Draft(view, planDecisions(deps, actor));
  const setSecret = ([secret, value]: readonly [string, string]): Command => ({
    kind: 'secret.set',
    stack,
    secret,
    encrypted: secretValues.encrypt(stack, secret, Buffer.from(value, 'base64')),
  });
  const prerequisites = [...(stored?.objects ?? []), ...[...copied.external].map(setSecret)].filter((command) =>
    base.apply(command),
  );
  const databases = draftDatabases(base, pairs, links, {
    records: old.records,
    servers,
    networks: isDataOnly ? [] : (running.document.networks ?? []),
    passwordFor: (database, secret) => secretValues.encrypt(stack, secret, Buffer.from(passwordOf(database))),
    filterEnv: (env) =>
      Object.fromEntries(Object.entries(env).map(([name, value]) => [name, copied.filter.valueOf({ name, value })])),
  });
  const own = { ...deps, records: base.view };
  const definition = await copyDefinition(own, stack, running, copied, { ...context, actor });
  const { volumes, uncopied } = volumesToCopy(old.records, {
    source,
    stack,
    apps: copied.apps,
    databases: databases.copies,
    backup: stored?.backup,
  });
  const fork: ForkOrigin = {
    ...facts,
    withheldSecrets: namesOf(isDataOnly ? [] : copied.filter.withheld),
    databaseSecrets: namesOf(copied.filter.forDatabases),
    emptyVolumes: namesOf(only ? [] : uncopied),
  };
  const notices = [
    ...(running.deploy ? [notice('note', msg('forks.copying', { source, number: running.deploy }))] : []),
    ...copied.notices,
    ...base.notices,
    ...reportOrigin(fork, options.allowMissing === true),
    ...(only ? [] : reportOthers(old.records, source, names, pairs)),
    ...definition.notices,
  ];
  const filled = volumes.map(({ volume, sizeBytes }) => {
    const database = databases.copies.get(volume.from)?.drafted.app.name;
    return {
      stack,
      name: volume.volume,
      ...(database && { database }),
      sizeBytes,
      isReplaced: false,
      ...(volume.data?.replay && { recoveredTo: volume.data.replay.at }),
    };
  });
  const plan = { apps: [], seeds: [], fork, notices, volumes: filled, stoppedApps: [] };
  if (definition.document === undefined) return { plan, command: () => Promise.reject(invalid(notices)) };

  const companions = [...databases.copies.values()].map(({ drafted }) => drafted);
  // As in a rollback, the document has run before. So no release command runs.
  const request = {
    isRollback: true,
    overridden: definition.overridden,
    companions,
    ...(healthyDeadlineMs && { healthyDeadlineMs }),
  };
  const drafted = await draftDeploy(
    own,
    { stack, options: request, source: definition.source, inheritedNeeds: running.acceptedNeeds },
    definition.document,
    { ...context, actor },
  );
  const { draft, changes, inventory, hosts } = drafted;
  const apps = [...companions.map(({ app }) => app.name), ...names].flatMap((name) => {
    const app = describeApp(deps, draft.view, stack, name);
    return app ? { ...app, change: 'create' as const } : [];
  });
  const copy = {
    volumes: volumes.map(({ volume }) => ({
      ...volume,
      hostId: plannedHostOf(draft.view, stack, hosts, volume) ?? volume.hostId,
    })),
    ...(spareBytes && { spareBytes }),
    databases: databases.commands,
    ...(healthyDeadlineMs && { healthyDeadlineMs }),
  };
  const contentOf = () => {
    if (!isDataOnly) {
      const settings = appSettingsOf({ saved: old.records, current: deps.records }, source, stack, names);
      const summary = summaryOf(deps, definition.source, undefined);
      const fork = { ...copy, objects: [...prerequisites, ...databases.objects], settings };
      const content = encodeChanges(deps, stack, { ...changes, source: definition.source, fork });
      return { content, apps: drafted.apps, inventory, ...(summary && { source: summary }) };
    }
    const { forDatabases } = copied.filter;
    const objects = [
      ...[...copied.secrets].filter(([name]) => forDatabases.has(name)).map(setSecret),
      ...databases.objects,
    ];
    const files = readOnlyDirectoriesOf(running.document);
    const fork = {
      ...copy,
      // A global app has a volume on each of its hosts, and does not run on the workers among them.
      volumes: copy.volumes.filter(
        ({ volume, hostId }) => !files.includes(volume) && !isBarredWorker(view, hostId, stack),
      ),
      objects,
      settings: [],
    };
    const content = encodeChanges(deps, stack, { ...withoutApps(changes, definition.source, forDatabases), fork });
    return { content, apps: [], inventory: { ...inventoryOf(deps.records, stack), volumes: inventory.volumes } };
  };
  return {
    plan: { ...plan, apps, notices: [...notices, ...draft.notices] },
    async command() {
      if (!isDataOnly) checkApproved(deps, draft, actor);
      return {
        kind: 'stack.fork',
        stack,
        origin: fork,
        digest: digestOf(deps, source, options),
        ...contentOf(),
        ...(stored && { backup: stored.backup.id }),
        ...(team && { team }),
        ...(ttlMs && { ttlMs }),
      };
    },
  };
}

/** Returns the command that starts a fork, or that joins the same request while it runs. */
export async function forkCommand(
  deps: ForksDeps,
  source: string,
  options: ForkOptions,
  context: PlanContext,
): Promise<ForkCommand> {
  const { records } = deps;
  const { name: stack } = options;
  const digest = digestOf(deps, source, options);
  const origin = forkOf(records, stack);
  if (origin && runningOperationOf(records, stack)?.input.digest === digest)
    return {
      kind: 'stack.fork',
      stack,
      origin,
      digest,
      content: '',
      apps: [],
      inventory: inventoryOf(records, stack),
    };
  const { plan, command } = await planFork(deps, source, options, context);
  if (plan.notices.some(isError)) throw new ShoalError('conflict', invalid(plan.notices).codedMessage);
  return command();
}
