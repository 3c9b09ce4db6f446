import { useMemo, useState } from 'preact/hooks';
import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import type { AppItem } from '../../../../protocol/schemas/workloads/app.ts';
import { linkTo } from '../../../store/link.ts';
import { useRoutes } from '../../../store/lists.ts';
import { useItem } from '../../../store/resource.ts';
import { t } from '../../../text/text.ts';
import { topologyText } from '../../../text/topology-text.ts';
import { Icon } from '../../../ui/icon.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Empty } from '../../../ui/panel.tsx';
import { ProblemBox } from '../../../ui/problem-box.tsx';
import { AppCard } from './app-card.tsx';
import { Dependencies } from './dependencies.tsx';
import { graphOf } from './graph-of.ts';
import { pack, type Size } from './layout.ts';
import { StartedOperation } from './started-operation.tsx';
import { treeOf } from './tree-of.ts';
import { boxStyle, Viewport } from './viewport.tsx';

/** With more apps than this, painting the cards that are out of view makes updates slow. */
const EAGER_APPS_MAX = 20;
const FRAME_MARGINS = 40;

interface AppGraphProps {
  readonly apps: readonly AppItem[];
  readonly containers: readonly Container[];
  readonly search: string;
}

/** Draws the apps that match the search, and a frame around those of each stack. */
export function AppGraph({ apps, containers, search }: AppGraphProps) {
  const routes = useRoutes();
  // Unlike `useStacks`, this does not reload whenever a container changes.
  const stacks = useItem('listStacks', { query: { limit: 500 }, topics: ['apps', 'operations'] });
  const [view, setView] = useState<Size>({ width: 0, height: 0 });
  const [operationId, setOperationId] = useState<string>();
  const sets = useMemo(
    () =>
      graphOf(
        treeOf(apps, containers, search),
        routes.value ?? [],
        stacks.value?.items ?? [],
        view.width - FRAME_MARGINS,
      ),
    [apps, containers, search, routes.value, stacks.value, view.width],
  );
  if (sets.length === 0) return search === '' ? <NoApps /> : <Empty title={t('filter.noResults')} />;
  if ([routes, stacks].some(({ value, problem }) => (value ?? problem) === undefined))
    return <Empty title={t('state.loading')} />;
  const problem = routes.problem ?? stacks.problem;
  const packed = pack(sets, view);
  const legend = (
    <ul class="legend">
      <li>{topologyText('help')}</li>
      {sets.some(({ frame }) => frame?.paths.length) && (
        <li>
          <svg class="graph-dependency" width="32" height="12" aria-hidden="true">
            <path d="M0,6H26" />
            <polygon points="24,2 32,6 24,10" />
          </svg>
          {topologyText('dependency')}
        </li>
      )}
    </ul>
  );
  return (
    <>
      {problem !== undefined && <ProblemBox problem={problem} />}
      {operationId !== undefined && <StartedOperation id={operationId} onDismiss={() => setOperationId(undefined)} />}
      <Viewport content={packed} onResize={setView} legend={legend}>
        {sets.map(({ key, cards, frame }, setIndex) => (
          <div key={key} class={frame ? 'graph-box graph-frame' : 'graph-box'} style={boxStyle(packed.boxes[setIndex])}>
            {frame && (
              <h2>
                <a href={linkTo(['stacks', key])} aria-label={topologyText('stack', { name: key })}>
                  <Icon name="stacks" size={14} /> {key}
                </a>
              </h2>
            )}
            <div class="graph-cards">
              {frame && <Dependencies layout={frame} id={key} />}
              {cards.map((card, index) => (
                <AppCard
                  key={card.name}
                  card={card}
                  box={frame?.boxes[index]}
                  search={search}
                  isLazy={apps.length > EAGER_APPS_MAX}
                  onStarted={setOperationId}
                />
              ))}
            </div>
          </div>
        ))}
      </Viewport>
    </>
  );
}

const NoApps = () => (
  <Empty title={t('app.none')}>
    <p>{topologyText('none')}</p>
    <div class="row">
      <IfAllowed permission="app.deploy">
        <a class="button primary" href="#/deploy">
          {t('deploy.title')}
        </a>
      </IfAllowed>
    </div>
  </Empty>
);
