import { useMemo, useState } from 'preact/hooks';
import { needsAttention } from '../../../../protocol/health/problem-kinds.ts';
import type { Operation } from '../../../../protocol/schemas/foundation/operation.ts';
import { operationState } from '../../../format/state.ts';
import { linkTo } from '../../../store/link.ts';
import { useApps, useContainers, useHosts, useProblems, useRoutes, useStacks } from '../../../store/lists.ts';
import { canCreate, canReadMesh, me } from '../../../store/permissions.ts';
import { type ResourceState, useList } from '../../../store/resource.ts';
import { route, setQuery } from '../../../store/router.ts';
import { homeText } from '../../../text/home-text.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { Icon } from '../../../ui/icon.tsx';
import { lazy } from '../../../ui/lazy.tsx';
import { Empty, Loading, PageHead, Panel } from '../../../ui/panel.tsx';
import { ProblemBox } from '../../../ui/problem-box.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { SearchField } from '../../../ui/search-field.tsx';
import { Status } from '../../../ui/status.tsx';
import { useDatabases } from '../../data/databases/display.tsx';
import { operationTitle } from '../../foundation/operations/subject.tsx';
import { ProblemList } from '../problem-list.tsx';
import { CapacityPanel } from './capacity-panel.tsx';
import { Checklist } from './checklist.tsx';
import { useTraffic } from './traffic-chart.tsx';
import { WorkloadCard } from './workload-card.tsx';
import { matches, type Workload, workloadsOf } from './workloads.ts';

const WhatIfPanel = lazy(async () => (await import('../../foundation/hosts/whatif.tsx')).WhatIfPanel);
const NewChoices = lazy(async () => (await import('../../stacks/new/new-choices.tsx')).NewChoices);

const CARDS = 12;
const CARDS_MAX = 48;
const OPERATIONS = 8;
/** More are read than shown, because the steps of a stack's operation are left out. */
const OPERATIONS_READ = 30;

/** The home page: what needs attention, then the user's stacks, apps and databases, and the state of the mesh. */
export function OverviewScreen() {
  if (me.value === undefined) return <Loading />;
  if (canReadMesh() || (me.value.teams ?? []).length > 0) return <Home />;
  return (
    <>
      <PageHead title={t('nav.home')} />
      <Empty
        icon="teams"
        title={homeText('noTeam')}
        action={
          <a class="button" href="#/teams">
            {homeText('seeInvitations')}
          </a>
        }
      >
        {homeText('noTeamHint')}
      </Empty>
    </>
  );
}

/** Loads what Home shows. A list that fails to load counts as empty, unless every state depends on it. */
function useHome() {
  const lists = [useHosts(), useApps(), useContainers(), useStacks(), useDatabases(), useRoutes()] as const;
  const orEmpty = <T,>({ value, problem }: ResourceState<readonly T[]>) => value ?? (problem && []);
  const [{ value: hosts }, { value: apps }, { value: containers }] = lists;
  const [stacks, databases, routes] = [orEmpty(lists[3]), orEmpty(lists[4]), orEmpty(lists[5])] as const;
  const problems = useProblems();
  const query = { limit: OPERATIONS_READ };
  const { value: operations } = useList('listOperations', { query, topics: ['operations'], keyOf: ({ id }) => id });
  const workloads = useMemo(() => {
    if (!apps || !containers || !stacks || !databases || !routes) return undefined;
    const containersOf = Map.groupBy(containers, ({ stack, app }) => `${stack}/${app}`);
    return workloadsOf(
      { stacks, apps, databases, routes },
      (app) => containersOf.get(`${app.stack}/${app.name}`)?.at(-1)?.image,
    );
  }, [apps, containers, stacks, databases, routes]);
  const problem = lists.find((list) => list.problem !== undefined)?.problem;
  if (hosts === undefined || workloads === undefined) return { problem };
  return { problem, home: { hosts, workloads, problems, operations } };
}

function Home() {
  const { problem, home } = useHome();
  const search = route.value.query.get('q') ?? '';
  if (home === undefined) return problem === undefined ? <Loading lines={6} /> : <ProblemBox problem={problem} />;
  const { hosts, workloads, problems, operations } = home;
  const isUrgent = problems.value?.some(needsAttention) === true;
  const problemList = <ResourceView of={problems}>{(all) => <ProblemList problems={all} />}</ResourceView>;
  const healthy = hosts.filter((host) => host.health === 'healthy').length;
  return (
    <div class="home">
      <PageHead
        title={t('nav.home')}
        actions={
          <>
            {canReadMesh() && (
              <a class="button quiet" href="#/hosts">
                <Status tone={healthy === hosts.length ? 'ok' : 'warn'}>
                  {homeText('hostsHealthy', { healthy, total: hosts.length })}
                </Status>
              </a>
            )}
            {(workloads.length > 3 || search !== '') && (
              <SearchField label={homeText('filter')} value={search} onText={(text) => setQuery({ q: text })} />
            )}
          </>
        }
      />
      <div class="column">
        {problem !== undefined && <ProblemBox problem={problem} />}
        {isUrgent && problemList}
        {workloads.length > 0 ? <Workloads workloads={workloads} search={search} /> : <Start />}
        <Checklist hostCount={hosts.length} />
        <div class="home-panels">
          <div class="column">
            {!isUrgent && problemList}
            <RecentOperations operations={operations} />
          </div>
          {canReadMesh() && (
            <div class="column">
              <WhatIfPanel />
              <CapacityPanel hosts={hosts} />
            </div>
          )}
        </div>
      </div>
    </div>
  );
}

const Start = () =>
  canCreate() ? (
    <section class="column" aria-label={homeText('start')}>
      <h2 class="section-title">{homeText('start')}</h2>
      <NewChoices />
    </section>
  ) : (
    <Empty icon="apps" title={homeText('nothing')}>
      {homeText('nothingHint')}
    </Empty>
  );

function Workloads({ workloads, search }: { readonly workloads: readonly Workload[]; readonly search: string }) {
  const [limit, setLimit] = useState(CARDS);
  const found = workloads.filter((workload) => matches(workload, search));
  const shown = found.slice(0, limit);
  const traffic = useTraffic(shown.flatMap(({ servingApps }) => servingApps));
  if (found.length === 0) return <Empty icon="search" title={t('filter.noResults')} />;
  return (
    <section class="column" aria-label={homeText('workloads')}>
      <ul class="workloads">
        {shown.map((workload) => (
          <WorkloadCard key={`${workload.kind} ${workload.name}`} workload={workload} traffic={traffic} />
        ))}
        {workloads.length < 3 && canCreate() && (
          <li class="add-workload">
            <a class="card" href="#/new">
              <Icon name="plus" size={20} />
              {homeText('add')}
            </a>
          </li>
        )}
      </ul>
      {found.length > shown.length && (
        <div class="row more-workloads">
          <span class="muted">{homeText('shown', { count: shown.length, total: found.length })}</span>
          {limit < CARDS_MAX && (
            <button type="button" class="compact" onClick={() => setLimit(CARDS_MAX)}>
              {homeText('more')}
            </button>
          )}
          <a href={linkTo(['stacks'], { q: search })}>{homeText('allStacks')}</a>
          <a href={linkTo(['apps'], { q: search })}>{homeText('allApps')}</a>
        </div>
      )}
    </section>
  );
}

/** Checks whether an operation on an app is a step of one of the operations on its stack. */
const isStepOfStack = (operation: Operation, all: readonly Operation[]): boolean =>
  'app' in operation &&
  all.some(
    (other) =>
      other.kind.startsWith('stack-') &&
      'stack' in other &&
      other.stack === operation.stack &&
      other.createdAt <= operation.createdAt &&
      operation.createdAt <= (other.finishedAt ?? operation.createdAt),
  );

const RecentOperations = ({ operations }: { readonly operations: readonly Operation[] | undefined }) => (
  <Panel title={homeText('recent')} isFlush actions={<a href="#/operations">{t('action.all')}</a>}>
    {operations?.length === 0 && <p class="all-clear muted">{t('operation.none')}</p>}
    <ul class="item-list">
      {operations
        ?.filter((one) => !isStepOfStack(one, operations))
        .slice(0, OPERATIONS)
        .map((operation) => {
          const { tone, label } = operationState(operation);
          return (
            <li key={operation.id}>
              <div class="operation">
                <a class="wrap" href={linkTo(['operations', operation.id])}>
                  {operationTitle(operation)}
                </a>
                <Age at={operation.createdAt} />
              </div>
              <Status tone={tone}>{t(label)}</Status>
            </li>
          );
        })}
    </ul>
  </Panel>
);
