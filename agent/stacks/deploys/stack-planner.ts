import { ShoalError } from '../../../protocol/errors.ts';
import { withoutUndefined } from '../../../protocol/foundation/setting-reader.ts';
import { fromDetail, msg } from '../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type { StackPlan, StackRequest } from '../../../protocol/schemas/stacks/stack.ts';
import type { StackNotice } from '../../../protocol/schemas/stacks/stack-document.ts';
import type { StackRisk } from '../../../protocol/schemas/stacks/stack-review.ts';
import { formatRoute } from '../../../protocol/traffic/route-syntax.ts';
import { isJob } from '../../../protocol/workloads/run-state.ts';
import type { Actor } from '../../foundation/catalog/core/permission.ts';
import { failureOf } from '../../foundation/operations/steps.ts';
import { encryptPlugin } from '../../storage/volumes/plugin-options.ts';
import type { PlanContext } from '../../workloads/apps/api.ts';
import { deployStateOf } from '../../workloads/apps/core/stacks.ts';
import { isInBin } from '../../workloads/apps/core/stopped-stacks.ts';
import { planDecisions } from '../../workloads/apps/local-decisions.ts';
import type { PinnedApp, PinnedDocument } from './core/change-set.ts';
import { isAdopted, withoutAdopted, withoutServices } from './core/database-parts.ts';
import { Draft, notice } from './core/draft.ts';
import { currentDeployOf, originOf, storedDeploysOf } from './core/history.ts';
import { type BuiltPin, containerImagesOf, pinBuiltImages } from './core/image-pins.ts';
import { inventoryOf } from './core/inventory.ts';
import type { StackRun } from './core/operation-types.ts';
import type { CopyInput } from './core/plan-apps.ts';
import { choicesOf, wantedRoutes } from './core/plan-routes.ts';
import { type PlannedStack, planStack } from './core/plan-stack.ts';
import { actingFor } from './core/stack-actor.ts';
import { runningOperationOf } from './core/stacks.ts';
import type { StacksDeps } from './deps.ts';
import { compareDirectories, importSeeds } from './directories.ts';
import { stackBackups, stackNeeds } from './extension-points.ts';
import { gitStackRecords } from './git-records.ts';
import { reviewInputOf } from './overrides.ts';
import { describeApp } from './present.ts';
import { deployedVersion, keyedHash, resolveDocument } from './resolve-document.ts';
import { checkRestrictedRequest, refuseRestrictedPlan } from './restricted-deploys.ts';
import { checkNeeds, type NeedsInput } from './source/foreign-source.ts';
import type { LoadedRequest, PlanRequest } from './source/plan-request.ts';
import { readableSource, summaryOf, withoutFiles } from './source/stored-source.ts';
import { encodeChanges, latestStackApps } from './stored-changes.ts';
import { attemptToRetry, deployToReset, deployToRestore } from './stored-deploys.ts';

const ERRORS_LISTED_MAX = 20;

/** `isRollback` says that the document is a stored one, as it also is in a reset. */
type Options = StackRequest & CopyInput & Pick<Deploy, 'cause' | 'rollbackTo'> & { readonly isRollback?: boolean };
type Deploy = CommandOf<'stack.deploy'>;
type Drafted = PlannedStack & { readonly draft: Draft };

/** A request that is ready to be drafted. */
interface Resolved extends Omit<LoadedRequest, 'document'> {
  readonly stack: string;
  readonly document: PinnedDocument | undefined;
  readonly options: Options;
  /** The stack's latest operation before its source was read, so that a change in between is never overwritten. */
  readonly basedOn: Deploy['basedOn'];
  readonly isBusy: boolean;
  readonly canAsk: boolean;
}

/** Plans stacks on the member that received the request. It changes nothing. */
export class StackPlanner {
  readonly #deps: StacksDeps;

  constructor(deps: StacksDeps) {
    this.#deps = deps;
  }

  async plan(stack: string, request: PlanRequest, context: PlanContext): Promise<StackPlan> {
    return (await this.prepare(stack, request, context)).plan;
  }

  /**
   * Plans a deploy. `command` imports the directories that the plan needs, and throws its errors. It takes the ids of the risks that a
   * user has confirmed since, if the request could not have them.
   */
  async prepare(
    stack: string,
    request: PlanRequest,
    context: PlanContext,
  ): Promise<{ plan: StackPlan; command(confirmed?: readonly string[]): Promise<Deploy> }> {
    return this.#prepare(await this.#resolve(stack, request, context), context, request.document !== undefined);
  }

  async #prepare(resolved: Resolved, context: PlanContext, isFromDocument = false) {
    const { stack, document, facts } = resolved;
    const notices = [...resolved.notices];
    if (document === undefined)
      return { plan: { ...facts, apps: [], seeds: [], notices }, command: () => Promise.reject(invalid(notices)) };
    const planned = await this.draft(resolved, document, context);
    const { draft, steps, seeds } = planned;
    const apps = steps.flatMap(({ name, change }) => {
      const app = describeApp(this.#deps, change === 'remove' ? draft.before : draft.view, stack, name);
      return app === undefined ? [] : { ...app, change };
    });
    const unlisted = isFromDocument ? [] : seeds.filter((name) => !isListed(document, name));
    notices.push(...draft.notices, ...seedErrors(document, unlisted));
    return {
      plan: { ...facts, apps, seeds, notices, ...planned.review },
      command: (confirmed?: readonly string[]) => this.#command(resolved, context, planned, confirmed),
    };
  }

  async deployCommand(stack: string, request: PlanRequest, context: PlanContext): Promise<Deploy> {
    return this.#command(await this.#resolve(stack, request, context), context);
  }

  async rollbackCommand(
    stack: string,
    to: number | undefined,
    context: PlanContext,
    options: Pick<StackRequest, 'healthyDeadlineMs' | 'acceptedRisks'> = {},
  ): Promise<Deploy> {
    return this.#command(await this.#resolveRollback(stack, to, options), context);
  }

  /** Plans the return to the last good deploy. No user sees the plan, and a visitor may have caused the crash, so it opens no route. */
  async automaticRollbackCommand(stack: string, context: PlanContext): Promise<Deploy> {
    const resolved = await this.#resolveRollback(stack, undefined, { cause: 'automatic-rollback', rollback: false });
    const { plan, command } = await this.#prepare(resolved, context);
    const { risks = [], deploy = 0 }: StackPlan = plan;
    const blocking = risks.find(({ kind }) => kind === 'access-loosened' || kind === 'overrides-unknown');
    if (blocking)
      throw new ShoalError('conflict', msg('stacks.rollback-needs-user', { stack, risk: fromDetail(blocking) }));
    // Earlier automatic rollbacks are not listed for long, so it names the deploy that they have repeated.
    const rollbackTo = originOf(storedDeploysOf(this.#deps.records, stack), deploy);
    return { ...(await command(risks.map(({ id }) => id))), rollbackTo };
  }

  /** Plans a failed deploy or rollback again. @throws ShoalError conflict, invalid-request */
  async retryCommand(operation: StackRun, context: PlanContext): Promise<Deploy> {
    return this.#command({ ...this.#stateOf(operation.stack), ...attemptToRetry(this.#deps, operation) }, context);
  }

  async planRollback(stack: string, to: number | undefined, context: PlanContext): Promise<StackPlan> {
    return (await this.#prepare(await this.#resolveRollback(stack, to), context)).plan;
  }

  async #resolveRollback(stack: string, to: number | undefined, given?: Options): Promise<Resolved> {
    const state = this.#stateOf(stack);
    const restored = await deployToRestore(this.#deps, stack, to);
    const rollback = { cause: 'rollback', rollbackTo: restored.facts.deploy, isRollback: true } as const;
    // The ports of that deploy may have been assigned.
    return { ...state, ...restored, options: { ...rollback, ...given, prune: true, autoPorts: true } };
  }

  /** @throws ShoalError in-bin */
  #stateOf(stack: string) {
    if (isInBin(this.#deps.records, stack)) throw new ShoalError('in-bin', msg('stopped-stacks.in-bin', { stack }));
    const deployState = deployStateOf(this.#deps.records, stack);
    const isBusy = runningOperationOf(this.#deps.records, stack) !== undefined;
    return { stack, isBusy, canAsk: true, basedOn: deployState?.operationId };
  }

  async #resolve(stack: string, request: PlanRequest, context: PlanContext): Promise<Resolved> {
    const deps = this.#deps;
    checkRestrictedRequest(context.actor, request);
    const { document: given, compose, promote, tree, template, itemsOf: _, takeover, ...options } = request;
    if (options.reset && !(given ?? compose ?? promote ?? tree ?? template))
      return {
        ...this.#stateOf(stack),
        ...deployToReset(deps, stack, options.reset),
        options: { ...options, isRollback: true, cause: 'settings' },
      };
    if ((given === undefined) === ((compose ?? promote ?? tree ?? template) === undefined))
      throw new ShoalError('invalid-request', msg('stacks.one-source'));
    const hasOwnFiles = given ?? promote ?? template ?? compose?.files ?? compose?.entries ?? compose?.removeFiles;
    if (hasOwnFiles && deps.records.get(gitStackRecords.key(stack)))
      throw new ShoalError('conflict', msg('pushes.local-files', { stack }));
    const state = this.#stateOf(stack);
    if (compose?.ifDeploy !== undefined && compose.ifDeploy !== currentDeployOf(deps.records, stack)?.number)
      throw new ShoalError('conflict', msg('sources.newer-deploy', { stack, number: compose.ifDeploy }));
    // The loader is imported on demand, because most agents never need it.
    const read: LoadedRequest = given
      ? { document: given, notices: [], source: withoutFiles(readableSource(deps, stack)) }
      : await (await import('./source/load-request.ts')).loadRequest(deps, stack, request, context);
    const loaded = promote ? read : withBuiltPins(deps, stack, read, request.built);
    const { document, notices } = await resolveDocument(deps, stack, { ...options, ...loaded }, context);
    const isEdit =
      !hasOwnFiles && loaded.facts?.sourceChanges?.some((name) => /^(variables|routes|profiles)\./.test(name));
    const cause = promote ? 'promotion' : isEdit ? 'settings' : 'user';
    return { ...state, ...loaded, document, notices, takeover, options: { ...options, cause } };
  }

  async #command(
    resolved: Resolved,
    context: PlanContext,
    drafted?: Drafted,
    confirmed?: readonly string[],
  ): Promise<Deploy> {
    const { records } = this.#deps;
    const { stack, document, options: request, notices, basedOn, readDirectory: read } = resolved;
    if (document === undefined || notices.some(isError)) throw invalid(notices);
    if (resolved.unbuilt?.length) throw new ShoalError('invalid-request', msg('stacks.build-needs-cli'));
    const { source } = resolved;
    const summary = source && summaryOf(this.#deps, source, resolved.settingsId);
    const command = {
      ...({ kind: 'stack.deploy', stack, cause: request.cause ?? 'user' } as const),
      ...(request.rollbackTo && { rollbackTo: request.rollbackTo, notices: [...notices] }),
      digest: keyedHash(this.#deps, [document, { ...request, acceptedRisks: undefined, cause: undefined }, summary]),
      ...(basedOn && { basedOn }),
      ...(summary && { source: summary }),
      ...(request.ttlMs !== undefined && { ttlMs: request.ttlMs }),
    };
    // A plan of a half-deployed stack would be wrong. Without content, the steward can only join or refuse the command.
    if (resolved.isBusy || this.#stateOf(stack).isBusy)
      return { ...command, content: '', apps: [], inventory: inventoryOf(records, stack) };
    let planned = drafted ?? (await this.draft(resolved, document, context));
    if (!planned.draft.notices.some(isError)) checkApproved(this.#deps, planned.draft, context.actor);
    if (read && planned.seeds.length > 0 && !planned.draft.notices.some(isError)) {
      const seeded = await importSeeds(this.#deps, { stack, document, read }, planned.seeds, context);
      planned = await this.draft(resolved, seeded, context);
    }
    if (planned.draft.notices.some(isError)) throw invalid(planned.draft.notices);
    checkAccepted(planned.review.risks, request, confirmed);
    const { changes, steps, inventory, seeds } = planned;
    if (seeds.length > 0) throw invalid(seedErrors(document, seeds));
    // The user has seen a plan that copies these directories, so the deploy must not succeed without them.
    const [skipped] = (request.isRollback ? [] : (document.volumes ?? [])).filter(
      ({ name, seed, source }) => seed?.id && source?.listing && planned.outdated.has(name),
    );
    if (skipped?.source) throw new ShoalError('conflict', msg('stacks.directory-raced', { path: skipped.source.path }));
    const { prune, autoPorts, reset, rollback, healthyDeadlineMs, ttlMs, acceptedRisks } = request;
    const options = withoutUndefined({ prune, autoPorts, reset, rollback, healthyDeadlineMs, ttlMs, acceptedRisks });
    return {
      ...command,
      content: encodeChanges(this.#deps, stack, { ...changes, options, ...(source && { source }) }),
      apps: steps,
      inventory,
    };
  }

  /** Decides all commands of a deploy on a draft of the catalog. Every change set comes from here, so this checks the needs of its source. */
  async draft(
    input: NeedsInput & Pick<Resolved, 'options' | 'risks' | 'takeover'>,
    given: PinnedDocument,
    sender: PlanContext,
  ) {
    const { stack, options: request, source, risks = [], takeover } = input;
    const { records, runner, platform, view, usedPorts: findUsedPorts, volumePlacement } = this.#deps;
    // A stored document may be from before an adoption.
    const { document, notices } = withoutAdopted(records, stack, given);
    const overridden =
      request.overridden && withoutServices(request.overridden, (name) => isAdopted(records, stack, name));
    const usedPorts = await findUsedPorts(
      document.apps.flatMap((app) => wantedRoutes(records, stack, app)).flatMap(choicesOf),
    );
    const comparisons = await compareDirectories(this.#deps, { ...request, stack, document }, sender.signal);
    // A restricted actor may send none of these commands by itself. Its plan is checked as a whole.
    const { restriction, ...actor } = actingFor(records, stack, sender.actor);
    const decide = planDecisions(this.#deps, { ...actor, ...(restriction && { restriction }) });
    const draft = new Draft(records, (command, ...args) => {
      runner.authorize(command, actor);
      return decide(command, ...args);
    });
    draft.notices.push(...notices);
    const { needs, risks: ofNeeds } = checkNeeds(this.#deps, draft, input, document, actor);
    const first = takeover?.prepare(draft, document) ?? [];
    const planned = planStack(draft, {
      ...request,
      ...reviewInputOf(this.#deps, stack, source),
      document: { ...document, apps: withDeadline(document.apps, request) },
      ...(overridden && { overridden: withDeadline(overridden, request) }),
      sourceRisks: [...ofNeeds, ...risks],
      usedPorts: takeover?.usedPorts(usedPorts) ?? usedPorts,
      comparisons,
      fleet: {
        hosts: takeover ? [takeover.host] : platform.hosts(),
        containers: view.containers(),
        volumesOf: volumePlacement().ofVersion,
        newMachines: takeover ? undefined : this.#deps.newMachines,
        nowMs: this.#deps.clock.nowMs(),
      },
      latestApps: () => latestStackApps(this.#deps, stack),
      encryptPlugin: (name, plugin) => encryptPlugin(this.#deps, stack, name, plugin),
      readFile(app, sha256) {
        const content = platform.file(stack, app, sha256);
        if (content === undefined) throw new ShoalError('not-ready', msg('catalog.not-synced'));
        return Buffer.from(content).toString('base64');
      },
    });
    for (const note of this.#deps.extensions.one(stackBackups).planNotes(draft.view, stack, planned.changes))
      draft.report('note', note);
    if (restriction) refuseRestrictedPlan(this.#deps, draft, stack, planned, actor);
    // Otherwise a route that not all members support would fail the deploy only after its app has been replaced.
    for (const [put] of planned.changes.apps.flatMap(({ routes }) => routes)) {
      const refusal = await failureOf((async () => put && runner.validate(put))());
      if (put && refusal)
        draft.report('error', msg('common.labelled', { label: formatRoute(put), text: refusal.codedMessage }));
    }
    for (const warning of this.#deps.extensions.one(stackNeeds).unapproved(draft.view, actor).warnings)
      draft.report('warning', warning);
    const setup = [...first, ...planned.changes.setup];
    return { ...planned, changes: { ...planned.changes, setup, acceptedNeeds: needs }, draft };
  }
}

/** Adds the pins of build definitions to a request. They come before those of an earlier promotion. */
function withBuiltPins(deps: StacksDeps, stack: string, loaded: LoadedRequest, built?: BuiltPin): LoadedRequest {
  const { document, source, pins: others = [] } = loaded;
  if (document === undefined) return loaded;
  const running = document.apps.flatMap(({ name }) => {
    const version = deployedVersion(deps, stack, name);
    return version ? containerImagesOf(name, version) : [];
  });
  const before = readableSource(deps, stack).builtApps;
  const { apps, pins, builtApps, notices } = pinBuiltImages(document.apps, running, before, built);
  return {
    ...loaded,
    document: { ...document, apps },
    source: { ...source, builtApps },
    pins: [...pins, ...others],
    notices: [...loaded.notices, ...notices],
  };
}

/** @throws ShoalError conflict if the deploy has a risk that the confirmed plan did not. A new need is never accepted by default. */
export function checkAccepted(
  risks: readonly StackRisk[],
  { acceptedRisks }: Pick<Options, 'acceptedRisks'>,
  confirmed: readonly string[] = [],
): void {
  const others = risks
    .filter(({ id, kind }) => !confirmed.includes(id) && !(acceptedRisks?.includes(id) ?? kind !== 'access-needed'))
    .slice(0, ERRORS_LISTED_MAX);
  if (others.length === 0) return;
  const reason = acceptedRisks ? msg('overrides.not-accepted') : msg('sources.needs-not-accepted');
  throw new ShoalError('conflict', msg('common.lines', { lines: [reason, ...others.map(fromDetail)] }));
}

/** @throws ShoalError approval-required if a plan gives a team's stack a need that its actor, a mesh admin, has not approved */
export function checkApproved({ extensions }: Pick<StacksDeps, 'extensions'>, { view }: Draft, actor: Actor): void {
  const { question } = extensions.one(stackNeeds).unapproved(view, actor);
  if (question) throw new ShoalError(question.code, question.codedDetail, { fieldErrors: question.fieldErrors });
}

/** Gives the request's health deadline to all apps but jobs, which have none. */
function withDeadline(apps: readonly PinnedApp[], { healthyDeadlineMs }: StackRequest) {
  if (healthyDeadlineMs === undefined) return apps;
  return apps.map((app) =>
    isJob(app) || app.schedule ? app : { ...app, rollout: { ...app.rollout, healthyDeadlineMs } },
  );
}

export const isError = ({ level }: StackNotice): boolean => level === 'error';

const isListed = ({ volumes = [] }: PinnedDocument, volume: string): boolean =>
  volumes.some(({ name, source }) => name === volume && source?.listing !== undefined);

const seedErrors = ({ volumes = [] }: PinnedDocument, seeds: readonly string[]): StackNotice[] =>
  volumes
    .filter(({ name }) => seeds.includes(name))
    .map(({ name, at }) => notice('error', msg('stacks.seed-needs-cli', { name }), at));

/** Returns the error that lists the errors of a plan. */
export function invalid(notices: readonly StackNotice[]): ShoalError {
  const lines = notices
    .filter(isError)
    .slice(0, ERRORS_LISTED_MAX)
    .map(({ at, ...error }) =>
      at
        ? msg('common.labelled', { label: `${at.file}:${at.line}: ${at.key}`, text: fromDetail(error) })
        : fromDetail(error),
    );
  return new ShoalError('invalid-request', msg('common.lines', { lines }));
}
