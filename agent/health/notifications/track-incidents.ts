import { withoutUndefined } from '../../../protocol/foundation/setting-reader.ts';
import { bySeverity } from '../../../protocol/health/problem-kinds.ts';
import { notificationLimits } from '../../../protocol/schemas/health/notification.ts';
import type { Catalog } from '../../foundation/catalog/catalog.ts';
import type { HostsServices } from '../../foundation/hosts/index.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { canonicalJson } from '../../foundation/lib/core/canonical-json.ts';
import { fairShare } from '../../foundation/lib/core/fair-share.ts';
import { elapsedMs } from '../../foundation/lib/elapsed.ts';
import { earlierInChain, isHostDown } from '../problems/core/causes.ts';
import type { ProblemsServices } from '../problems/index.ts';
import type { FoundProblem } from '../problems/problem-list.ts';
import { RECENT_MS } from '../problems/problem-list.ts';
import { STEWARD_KEY } from '../problems/records.ts';
import type { Incident } from './core/incidents.ts';
import { incidentText } from './incident-text.ts';
import { channelRecords } from './records.ts';

/** What a failure causes within this time is part of it. A worse effect that comes later is news, and gets a message. */
const ONSET_MS = 25_000;

export interface TrackerDeps extends ProblemsServices, Pick<HostsServices, 'controllers' | 'view'> {
  readonly catalog: Catalog;
  readonly clock: Clock;
}

/** Keeps the incidents up to date on the steward while a channel exists, and returns a function that lists them. */
export function trackIncidents(deps: TrackerDeps, onChange: () => void): () => readonly Incident[] {
  const { catalog, clock, problemList, withEvidence, groupsOf, readSilences } = deps;
  let problems: readonly FoundProblem[] = [];
  let incidents: readonly Incident[] = [];
  /** By the id of each cause: the worst problem of its onset. A new steward does not know that, and may send one more message. */
  let onsets = new Map<string, Pick<FoundProblem, 'severity'>>();
  // A failing channel would get the message about itself only once it works again.
  const isAlert = ({ kind, severity, at }: FoundProblem) =>
    severity !== 'info' && kind !== 'notification.failing' && (at === undefined || elapsedMs(clock, at) < RECENT_MS);

  /** Returns the effects that the message about each cause covers. Delivery does that itself for a host that is down. */
  function coveredEffects(all: readonly FoundProblem[]): Map<FoundProblem, FoundProblem[]> {
    const silenceOf = readSilences();
    const before = onsets;
    const covered = new Map<FoundProblem, FoundProblem[]>();
    onsets = new Map();
    for (const [cause, group] of groupsOf(all.filter(({ isOver }) => !isOver))) {
      if (isHostDown(cause) || cause.isIncluded || silenceOf(cause)) continue;
      // The channels of another stack's team do not get the cause.
      const effects = group.filter((each) => each !== cause && [undefined, each.stack].includes(cause.stack));
      const known = before.get(cause.id) ?? cause;
      const [worst = known] = elapsedMs(clock, cause.since) < ONSET_MS ? [known, ...effects].sort(bySeverity) : [];
      onsets.set(cause.id, { severity: worst.severity });
      covered.set(
        cause,
        effects.filter((effect) => bySeverity(worst, effect) <= 0),
      );
    }
    return covered;
  }

  const controller = deps.controllers.define({
    name: 'incidents',
    stewardKey: () => STEWARD_KEY,
    async reconcile() {
      const earlierOf = earlierInChain(problems);
      const before = incidents;
      // Teams take turns, so that none can hide the others' incidents.
      const chosen = fairShare(problems.toSorted(bySeverity), problemList.teamOf, notificationLimits.incidents);
      const completed = await withEvidence(chosen);
      const effectsOf = coveredEffects(completed);
      const causes = new Map([...effectsOf].flatMap(([cause, effects]) => effects.map((effect) => [effect, cause])));
      incidents = completed.map((problem) => {
        const { id, kind, at, stack, team, app, hostId } = problem;
        const covering = causes.get(problem);
        const isIncluded =
          problem.isIncluded ||
          (covering !== undefined && covering.stack === stack) ||
          earlierOf(problem).some((cause) => bySeverity(cause, problem) <= 0);
        const message = incidentText(problem, effectsOf.get(problem) ?? []);
        const isIncludedInMesh = covering !== undefined;
        return {
          id,
          kind,
          message,
          isIncluded,
          isIncludedInMesh,
          ...withoutUndefined({ at, stack, team, app, hostId }),
        };
      });
      if (canonicalJson(incidents) !== canonicalJson(before)) onChange();
    },
    forget() {
      [problems, incidents] = [[], []];
    },
  });
  problemList.checked.on((all) => {
    problems = catalog.keys(channelRecords.prefix()).length > 0 ? all.filter(isAlert) : [];
    if (problems.length + incidents.length > 0) controller.wake();
  });
  return () => incidents;
}
