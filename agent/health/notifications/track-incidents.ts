import { withoutUndefined } from '../../../protocol/foundation/setting-reader.ts';
import { bySeverity } from '../../../protocol/health/problem-kinds.ts';
import { formatMessage } from '../../../protocol/messages/message.ts';
import { notificationLimits } from '../../../protocol/schemas/health/notification.ts';
import type { Catalog } from '../../foundation/catalog/catalog.ts';
import type { HostsServices } from '../../foundation/hosts/index.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { canonicalJson } from '../../foundation/lib/core/canonical-json.ts';
import { fairShare } from '../../foundation/lib/core/fair-share.ts';
import { elapsedMs } from '../../foundation/lib/elapsed.ts';
import { earlierInChain } from '../problems/core/causes.ts';
import type { ProblemsServices } from '../problems/index.ts';
import type { FoundProblem } from '../problems/problem-list.ts';
import { RECENT_MS } from '../problems/problem-list.ts';
import { STEWARD_KEY } from '../problems/records.ts';
import type { Incident } from './core/incidents.ts';
import { channelRecords } from './records.ts';

/** Evidence names the error at its start, and has the last output at its end. */
const EVIDENCE_LENGTH = { start: 400, end: 500 };

export interface TrackerDeps extends ProblemsServices, Pick<HostsServices, 'controllers' | 'view'> {
  readonly catalog: Catalog;
  readonly clock: Clock;
}

function textOf({ message, evidence, next }: FoundProblem): string {
  const { start, end } = EVIDENCE_LENGTH;
  const text = evidence ? formatMessage(evidence) : '';
  const shortened = text.length > start + end ? `${text.slice(0, start)} … ${text.slice(-end)}` : text;
  return [formatMessage(message), shortened, `Next: ${next}`].filter(Boolean).join('\n');
}

/** Keeps the incidents up to date on the steward while a channel exists, and returns a function that lists them. */
export function trackIncidents(deps: TrackerDeps, onChange: () => void): () => readonly Incident[] {
  const { catalog, clock, problemList, withEvidence } = deps;
  let problems: readonly FoundProblem[] = [];
  let incidents: readonly Incident[] = [];
  // A failing channel would get the message about itself only once it works again.
  const isAlert = ({ kind, severity, at }: FoundProblem) =>
    severity !== 'info' && kind !== 'notification.failing' && (at === undefined || elapsedMs(clock, at) < RECENT_MS);

  const controller = deps.controllers.define({
    name: 'incidents',
    stewardKey: () => STEWARD_KEY,
    async reconcile() {
      const earlierOf = earlierInChain(problems);
      const before = incidents;
      // Teams take turns, so that none can hide the others' incidents.
      const chosen = fairShare(problems.toSorted(bySeverity), problemList.teamOf, notificationLimits.incidents);
      incidents = (await withEvidence(chosen)).map((problem) => {
        const { id, kind, at, stack, app, hostId } = problem;
        const isIncluded = problem.isIncluded || earlierOf(problem).some((cause) => bySeverity(cause, problem) <= 0);
        return { id, kind, message: textOf(problem), isIncluded, ...withoutUndefined({ at, stack, app, hostId }) };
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
