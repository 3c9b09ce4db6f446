import { messageOfError } from '../../../protocol/errors.ts';
import type { SafeAction } from '../../../protocol/health/actions.ts';
import type { Severity } from '../../../protocol/health/problem-kinds.ts';
import { problemKinds } from '../../../protocol/health/problem-kinds.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { isCopyName } from '../../../protocol/stacks/internal-names.ts';
import { ownerOf } from '../../foundation/access/core/access.ts';
import { HIDDEN, mapFreeText } from '../../foundation/access/core/hide-config.ts';
import { type Catalog, catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { isUnreadableError, skippingView } from '../../foundation/catalog/core/reading.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import { timestamp } from '../../foundation/catalog/core/verdict.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import type { CheckedState, Finding, ProblemCheck } from '../../foundation/hosts/extension-points.ts';
import { problemCheck, timedProblemCheck } from '../../foundation/hosts/extension-points.ts';
import type { HostsServices } from '../../foundation/hosts/index.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import type { Result } from '../../foundation/lib/controllers/controller.ts';
import { canonicalJson } from '../../foundation/lib/core/canonical-json.ts';
import { fairShare } from '../../foundation/lib/core/fair-share.ts';
import { hashHex } from '../../foundation/lib/core/hash.ts';
import { elapsedMs } from '../../foundation/lib/elapsed.ts';
import { Emitter } from '../../foundation/lib/emitter.ts';
import type { WithExtensions } from '../../foundation/lib/extensions.ts';
import { failureOf } from '../../foundation/operations/steps.ts';
import { isPreviewName } from '../../stacks/deploys/core/preview-names.ts';
import { readApp } from '../../workloads/apps/core/apps.ts';
import { readStack } from '../../workloads/apps/core/stacks.ts';
import { isStackStopped } from '../../workloads/apps/core/stopped-stacks.ts';
import { readVersion } from '../../workloads/apps/core/versions.ts';
import { isTurnedOff } from './monitor/core/thresholds.ts';
import { nextStepOf } from './next-steps.ts';
import { STEWARD_KEY, startsRecord } from './records.ts';

/** How long a result serves requests if nothing changes. */
const CACHED_MS = 1_000;
const DEBOUNCE_MS = 3_000;
/** Time alone also starts problems: maintenance overruns, and backups become overdue. */
const CHECK_MS = 60_000;
/** A problem that has lasted this long goes on during maintenance, which may be an attempt to repair it. */
const ESTABLISHED_MS = 30_000;
/** Channels get a failure that is at most this old. */
export const RECENT_MS = 3_600_000;
/** Keeps the record of start times below the size limit. */
const STARTS_MAX = 2_000;

export interface FoundProblem extends Finding {
  readonly id: string;
  readonly subject: string;
  readonly severity: Severity;
  readonly since: string;
  readonly next: SafeAction;
  readonly hostName?: string | undefined;
}

export interface ProblemListDeps
  extends WithExtensions,
    Pick<CatalogServices, 'catalog' | 'steward'>,
    Pick<HostsServices, 'view' | 'hostChanges' | 'controllers'> {
  readonly clock: Clock;
}

/** An outage that follows planned downtime has a start of its own. */
const startKeyOf = (id: string, isExpected: boolean): string => hashHex(`${id} ${isExpected}`);

/** Runs the checks of all modules. Any member does that on request. Only the steward follows changes, and stores when each problem began. */
export class ProblemList {
  /** On the steward, announces the problems and the recent failures whenever they may have changed. */
  readonly checked = new Emitter<[readonly FoundProblem[]]>();
  readonly #deps: ProblemListDeps;
  readonly #records: CatalogView;
  /** The checks that found nothing. An idle mesh does not repeat them, so that its work does not grow with its apps. */
  readonly #passed = new Set<ProblemCheck>();
  #changedMs = 0;
  #cache: { readonly untilMs: number; readonly problems: readonly FoundProblem[] } | undefined;

  constructor(deps: ProblemListDeps) {
    const { catalog, hostChanges } = deps;
    this.#deps = deps;
    // The problem of an unreadable record must not depend on that record.
    this.#records = skippingView(catalogViewOf(catalog));
    const controller = deps.controllers.define({
      name: 'problems',
      stewardKey: () => STEWARD_KEY,
      requires: ['synced'],
      debounceMs: DEBOUNCE_MS,
      reconcile: () => this.#follow(),
    });
    const onChange = () => {
      this.#cache = undefined;
      this.#changedMs = deps.clock.monotonicMs();
      controller.wake();
    };
    catalog.onChange(onChange);
    hostChanges.record.on(onChange);
    hostChanges.status.on(onChange);
  }

  current(): readonly FoundProblem[] {
    const nowMs = this.#deps.clock.monotonicMs();
    if (this.#cache === undefined || nowMs >= this.#cache.untilMs)
      this.#cache = { untilMs: nowMs + CACHED_MS, problems: this.#check().filter(({ isOver }) => !isOver) };
    return this.#cache.problems;
  }

  readonly teamOf = ({ stack, team }: Pick<Finding, 'stack' | 'team'>): string | undefined =>
    stack ? ownerOf(this.#records, 'stack', stack) : team;

  async #follow(): Promise<Result> {
    // One more full check follows each change, because some checks read what other controllers derive from it.
    const problems = this.#check(this.#deps.clock.monotonicMs() - this.#changedMs > 1.5 * CHECK_MS);
    this.checked.emit(problems);
    const lasting = fairShare(
      problems.filter(({ at }) => at === undefined),
      this.teamOf,
      STARTS_MAX,
    );
    const value = Object.fromEntries(
      lasting.map(({ id, severity, since }) => [startKeyOf(id, severity === 'info'), Date.parse(since)]),
    );
    const key = startsRecord.key();
    // What refuses this write, such as a full disk or a wrong clock, is in the list already. The next check tries again.
    if (canonicalJson(value) !== canonicalJson(this.#records.get(key) ?? {}))
      await failureOf(this.#deps.steward.change(STEWARD_KEY, () => [{ key, value }]));
    return { requeueAfterMs: CHECK_MS };
  }

  #check(isIdle = false): FoundProblem[] {
    const { extensions, view, clock, catalog } = this.#deps;
    const ageMs = (at: string | number) => elapsedMs(clock, at);
    const state: CheckedState = { records: this.#records, view, nowMs: clock.nowMs(), ageMs };
    const found = new Map<string, FoundProblem>();
    const due = extensions.all(problemCheck).filter((check) => !isIdle || !this.#passed.has(check));
    for (const check of [...due, ...extensions.all(timedProblemCheck)]) {
      this.#passed.add(check);
      for (const finding of runCheck(check, { ...state, records: catalogViewOf(catalog) }, catalog)) {
        const { isOver, at = 0 } = finding;
        if ((isOver && ageMs(at) > RECENT_MS) || isHiddenByStop(finding, this.#records)) continue;
        const problem = complete(finding, state);
        if (!found.has(problem.id)) found.set(problem.id, problem);
        this.#passed.delete(check);
      }
    }
    return [...found.values()];
  }
}

/** Nothing runs in a stopped stack, so its only problem can be that it stays stopped: it cannot leave the bin, or its rename is stuck. */
const isHiddenByStop = ({ kind, stack }: Finding, records: CatalogView): boolean =>
  stack !== undefined &&
  isStackStopped(records, stack) &&
  !['stack.expiry-waiting', 'maintenance.stuck'].includes(kind);

/** Checks whether users want no alert for a problem. A broken pull request or fork concerns only its author. */
function isMuted({ kind, stack, app }: Finding, records: CatalogView): boolean {
  if (stack === undefined || kind.startsWith('drill.')) return false;
  const record = readStack(records, stack);
  if (record === undefined) return isPreviewName(stack) || isCopyName(stack);
  return (
    (record.preview ?? record.fork) !== undefined ||
    (app !== undefined && isTurnedOff(readApp(records, stack, app) ?? {}, kind))
  );
}

function versionOf({ stack, app: name, version }: Finding, records: CatalogView) {
  const app = stack && name ? readApp(records, stack, name) : undefined;
  const deployment = app?.deployments.find((each) => each.version === version) ?? app?.deployments[0];
  const number = version ?? deployment?.version;
  const found = app && number !== undefined ? readVersion(records, app, number) : undefined;
  return found && { ...found, cluster: deployment?.cluster };
}

function complete(finding: Finding, { records, view, nowMs, ageMs }: CheckedState): FoundProblem {
  const { kind, key, stack, app, hostId, at } = finding;
  const usualSeverity = problemKinds[kind];
  const hostName = hostId && view.nameOf(hostId);
  const subject = finding.subject ?? (app ? `${stack}/${app}` : (stack ?? hostName ?? 'mesh'));
  // The id of a failure survives the rename of its stack, so that it is not sent again.
  const id = [kind, at === undefined && subject, key].filter(Boolean).join('/');
  const starts = records.get(startsRecord.key()) ?? {};
  const isEstablished = ageMs(starts[startKeyOf(id, false)] ?? nowMs) >= ESTABLISHED_MS;
  const severity = (finding.isPlanned && !isEstablished) || isMuted(finding, records) ? 'info' : usualSeverity;
  const since = at ?? timestamp({ nowMs: starts[startKeyOf(id, severity === 'info')] ?? nowMs });
  const isGone = stack !== undefined && !(app ? readApp(records, stack, app) : readStack(records, stack));
  // The failed first deploy of a single app leaves no app, and is listed for a while all the same.
  const isOver = finding.isOver || (at !== undefined && isGone && (kind !== 'deploy.failed' || ageMs(at) > RECENT_MS));
  // Its secrets went with it, so they can no longer be masked.
  const hidden = isGone && {
    evidence: finding.isMasked ? finding.evidence : finding.evidence && mapFreeText(finding.evidence, () => HIDDEN),
    output: undefined,
  };
  const step = nextStepOf(finding, subject, versionOf(finding, records));
  return { ...finding, ...step, ...hidden, id, subject, hostName, severity, since, isOver };
}

/**
 * Runs a check. One that fails is a problem itself, and hides no other. An unreadable record is a problem already, so the check goes on
 * without it, and only loses the findings that may rest on its absence: those of its stack, and those without a stack.
 */
function* runCheck(
  check: ProblemCheck,
  state: CheckedState,
  { stackNames }: Pick<Catalog, 'stackNames'>,
): Generator<Finding> {
  const skipped = new Set<string>();
  const mayBeFalse = ({ stack }: Finding): boolean =>
    skipped.values().some((key) => stack === undefined || (stackNames.stackIn(key) ?? stack) === stack);
  try {
    for (const finding of check({ ...state, records: skippingView(state.records, (key) => skipped.add(key)) }))
      if (!mayBeFalse(finding)) yield finding;
  } catch (error) {
    if (isUnreadableError(error)) return;
    yield { kind: 'mesh.check-failed', message: msg('problems.check-failed'), evidence: messageOfError(error) };
  }
}
