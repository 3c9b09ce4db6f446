import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { problemCheck, timedProblemCheck } from '../../foundation/hosts/extension-points.ts';
import type { HostsServices } from '../../foundation/hosts/index.ts';
import type { Implementations } from '../../foundation/lib/extensions.ts';
import { gauge } from '../../foundation/lib/module.ts';
import { laterMetric } from '../../inspection/metrics/extension-points.ts';
import { hostReport } from '../../workloads/runtime/extension-points.ts';
import type { ProblemsApi } from './api.ts';
import { createEventCheck } from './event-check.ts';
import { findRaised } from './monitor/find-raised.ts';
import type { HostMonitorDeps } from './monitor/host-monitor.ts';
import { HostMonitor } from './monitor/host-monitor.ts';
import type { PresenterDeps } from './presenter.ts';
import { createPresenter } from './presenter.ts';
import type { ProblemListDeps } from './problem-list.ts';
import { ProblemList } from './problem-list.ts';
import { startsRecord } from './records.ts';
import { problemRoutes } from './routes.ts';
import type { SilencesApi } from './silences/api.ts';
import { silenceCommands } from './silences/commands.ts';
import { activeSilences } from './silences/core/silences.ts';
import { silenceRecords } from './silences/records.ts';
import { silenceRoutes } from './silences/routes.ts';
import { findSkippedKeys, reportSkippedKeys } from './skipped-keys.ts';
import { findExpiringTokens } from './token-check.ts';
import type { UnreadableRecordsApi } from './unreadable/api.ts';
import { createUnreadableRecordsApi, type UnreadableRecordsDeps } from './unreadable/create-api.ts';
import { findUnreadableRecords } from './unreadable/problems.ts';
import { unreadableRecordRoutes } from './unreadable/routes.ts';

export const problemsModule = {
  records: [startsRecord, silenceRecords],
  commands: silenceCommands,
  routes: [problemRoutes, silenceRoutes, unreadableRecordRoutes],
  adds: {
    alertReport: hostReport('alerts'),
    tokens: timedProblemCheck,
    unreadableRecords: timedProblemCheck,
    skippedKeysReport: hostReport('skippedKeys'),
    measured: problemCheck,
    skippedKeys: problemCheck,
    events: problemCheck,
    problemGauge: laterMetric,
  },
};

/** Creates the list of problems that every view shows, and the monitor of this host. */
export function createProblemsModule(
  deps: ProblemListDeps &
    HostMonitorDeps &
    UnreadableRecordsDeps &
    Omit<PresenterDeps, 'list'> &
    Pick<HostsServices, 'skippedKeys'>,
) {
  // This is apart from the monitor, which workers do not run, and whose own key may be the one that is skipped.
  deps.skippedKeys.changed.on(() => deps.hostRecordChanged());
  const monitor = new HostMonitor(deps);
  const list = new ProblemList(deps);
  const { present, samples, ...forChannels } = createPresenter({ ...deps, list });
  const api: ProblemsApi & SilencesApi & UnreadableRecordsApi = {
    problems: { find: () => list.current(), present },
    silences: { list: () => activeSilences(catalogViewOf(deps.catalog), deps.clock.nowMs()) },
    unreadableRecords: createUnreadableRecordsApi(deps),
  };
  const labels = ['kind', 'severity', 'stack', 'app', 'host'];
  const adds: Implementations<typeof problemsModule.adds> = {
    alertReport: () => monitor.report,
    skippedKeysReport: () => reportSkippedKeys(deps.skippedKeys.list()),
    measured: findRaised,
    skippedKeys: findSkippedKeys,
    events: createEventCheck(deps.catalog),
    tokens: findExpiringTokens,
    unreadableRecords: () => findUnreadableRecords(deps.catalog),
    problemGauge: gauge('shoal_problems', 'The problems of the whole mesh, with their effects', samples, labels),
  };
  return { services: { problemList: list, ...forChannels }, api, adds, init: () => monitor.load() };
}

export type ProblemsServices = ReturnType<typeof createProblemsModule>['services'];
