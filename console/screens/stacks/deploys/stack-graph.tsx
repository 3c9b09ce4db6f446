import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { isAlive } from '../../../../protocol/foundation/host-status.ts';
import type { DatabaseLink } from '../../../../protocol/schemas/data/database-link.ts';
import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';
import type { Volume } from '../../../../protocol/schemas/storage/volume.ts';
import { isDeployedFromSource, sourceAppsOf } from '../../../../protocol/stacks/stack-parts.ts';
import { isJob } from '../../../../protocol/workloads/run-state.ts';
import { linkTo } from '../../../store/link.ts';
import { can } from '../../../store/permissions.ts';
import { useList } from '../../../store/resource.ts';
import '../../../style/topology.css';
import { runTones } from '../../../format/run-tones.ts';
import { stackPageText as text } from '../../../text/stack-page-text.ts';
import { t } from '../../../text/text.ts';
import { Icon } from '../../../ui/icon.tsx';
import { ProblemBox } from '../../../ui/problem-box.tsx';
import { Status } from '../../../ui/status.tsx';
import {
  DatabaseStatus,
  databaseHref,
  engineOf,
  nameOf,
  useDatabases,
  useLinks,
} from '../../data/databases/display.tsx';
import { useVolumes } from '../../storage/volumes/use-volumes.ts';
import { sizeOf, volumeTones } from '../../storage/volumes/volume-table.tsx';
import { AppBox } from '../../workloads/topology/app-box.tsx';
import { Dependencies } from '../../workloads/topology/dependencies.tsx';
import type { Card } from '../../workloads/topology/graph-of.ts';
import {
  BOX_WIDTH,
  boxSizeOf,
  cardsOf,
  dependencyEdges,
  EMPTY_BOX_HEIGHT,
  ROW_HEIGHT,
} from '../../workloads/topology/graph-of.ts';
import type { Edge } from '../../workloads/topology/layout.ts';
import { arrange } from '../../workloads/topology/layout.ts';
import { StartedOperation } from '../../workloads/topology/started-operation.tsx';
import type { AppNode } from '../../workloads/topology/tree-of.ts';
import { boxStyle } from '../../workloads/topology/viewport.tsx';

/** In a narrower space, the boxes form a list. */
const GRAPH_WIDTH_MIN = 600;
/** This matches `.graph-links`. */
const LINKS_HEIGHT = 32;

/** Draws the apps of a stack, its databases and those that are linked to it, with the boxes and the layout of the topology. */
export function StackGraph({ stack, trees }: { readonly stack: Stack; readonly trees: readonly AppNode[] }) {
  const { name: stackName } = stack;
  const routes = useList('listRoutes', {
    query: { stack: stackName },
    topics: ['apps', 'members'],
    keyOf: ({ id }) => id,
  });
  const [volumes, links] = [useVolumes({ stack: stackName }), useLinks(stackName)];
  const [operationId, setOperationId] = useState<string>();
  const [width, setWidth] = useState(0);
  const ref = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    const measure = () => setWidth(ref.current?.clientWidth ?? 0);
    measure();
    window.addEventListener('resize', measure);
    return () => window.removeEventListener('resize', measure);
  }, []);

  const cards = cardsOf(trees, routes.value ?? [], [stack])
    .map((card) => ({ ...card, isInStack: true }))
    .sort((a, b) => b.routes.length - a.routes.length);
  const volumesOf = ({ tree }: Card) =>
    volumes.value?.filter(({ users }) => users.some(({ app }) => app === tree.app.name)) ?? [];
  const databases = databasesOf(stack, links.value ?? []);
  const rowsOf = (card: Card) => volumesOf(card).length + Number(isBesideSource(stack, card));
  const sizes = [
    ...cards.map((card) => boxSizeOf(card).height + ROW_HEIGHT * rowsOf(card) + LINKS_HEIGHT),
    ...databases.map((each) => EMPTY_BOX_HEIGHT + ROW_HEIGHT * each.links.length),
  ].map((height) => ({ width: BOX_WIDTH, height }));
  const layout = arrange(sizes, edgesOf(cards, databases), width);
  const isList = width < GRAPH_WIDTH_MIN;
  const place = (index: number) => (isList ? {} : boxStyle(layout.boxes[index]));
  const problem = routes.problem ?? volumes.problem ?? links.problem;
  return (
    <>
      {problem && <ProblemBox problem={problem} />}
      {operationId && <StartedOperation id={operationId} onDismiss={() => setOperationId(undefined)} />}
      <section ref={ref} class={isList ? 'stack-graph is-list' : 'stack-graph'} aria-label={text('graph')}>
        <div style={isList ? {} : boxStyle(layout)}>
          {!isList && <Dependencies layout={layout} id={stackName} />}
          {cards.map((card, index) => (
            <section key={card.name} class="graph-node graph-app" aria-label={card.name} style={place(index)}>
              <AppCard stack={stack} card={card} volumes={volumesOf(card)} onStarted={setOperationId} />
            </section>
          ))}
          {databases.map((database, index) => (
            <div key={index} class="graph-node graph-app" style={place(cards.length + index)}>
              <DatabaseCard {...database} stack={stackName} />
            </div>
          ))}
        </div>
      </section>
    </>
  );
}

interface DatabaseNode {
  readonly id: DatabaseLink['database'];
  readonly links: readonly DatabaseLink[];
}

function databasesOf({ name: stack, others = [] }: Stack, links: readonly DatabaseLink[]): DatabaseNode[] {
  const own = others.flatMap(({ kind, name }) => (kind === 'database' ? { stack, name } : []));
  const ids = new Map([...links.map(({ database }) => database), ...own].map((id) => [nameOf(id), id]));
  return [...ids].map(([name, id]) => ({ id, links: links.filter(({ database }) => nameOf(database) === name) }));
}

/** Checks whether the stack has a source that did not create the app. */
const isBesideSource = (stack: Stack, { tree }: Card): boolean =>
  isDeployedFromSource(stack) && sourceAppsOf(stack).every(({ name }) => name !== tree.app.name);

/** A link of the whole stack gets arrows only from the apps that no other one depends on, which keeps the graph readable. */
function edgesOf(cards: readonly Card[], databases: readonly DatabaseNode[]): Edge[] {
  const edges = dependencyEdges(cards);
  const uses = (from: number, { app }: DatabaseLink) =>
    app === undefined ? edges.every(([, to]) => to !== from) : app === cards[from]?.tree.app.name;
  const toDatabases = databases.flatMap(({ links }, index) =>
    cards.flatMap((_, from): Edge[] => (links.some((link) => uses(from, link)) ? [[from, cards.length + index]] : [])),
  );
  return [...edges, ...toDatabases];
}

interface AppCardProps {
  readonly stack: Stack;
  readonly card: Card;
  readonly volumes: readonly Volume[];
  readonly onStarted: (operationId: string) => void;
}

const isRunState = (state: string): state is keyof typeof runTones => Object.hasOwn(runTones, state);

/** Shows the state of a job's latest run. */
function JobState({ runState = '' }: { readonly runState: string | undefined }) {
  if (isRunState(runState)) return <Status tone={runTones[runState]}>{t(`run.state.${runState}`)}</Status>;
  return <Status tone="idle">{t('run.none')}</Status>;
}

function AppCard({ stack: whole, card, volumes, onStarted }: AppCardProps) {
  const { name: stack, apps } = whole;
  const { app, containers } = card.tree;
  const { name } = app;
  const described = apps.find((each) => each.name === name);
  const { image = '', commit } = described ?? {};
  const isRunning = containers.some(({ phase, hostStatus }) => phase === 'running' && isAlive(hostStatus));
  const origin = (
    <code class="muted" title={image}>
      {commit?.slice(0, 7) ?? image.replace(/@.*/, '').split('/').at(-1)}
    </code>
  );
  return (
    <AppBox
      card={card}
      state={described && isJob(described) ? <JobState runState={described.runState} /> : undefined}
      detail={origin}
      onStarted={onStarted}
    >
      {isBesideSource(whole, card) && (
        <div class="graph-row muted" title={text('notInSourceHint')}>
          <span>{text('notInSource')}</span>
        </div>
      )}
      {volumes.map((volume) => (
        <a key={volume.name} class="graph-row graph-volume" href={linkTo(['volumes', stack, volume.name])}>
          <Icon name={volumeTones[volume.status] === 'bad' ? 'warning' : 'volumes'} size={14} />
          <span>
            {volume.name}
            {volumeTones[volume.status] === 'bad'
              ? ` · ${t(`volume.status.${volume.status}`)}`
              : volume.sizeBytes !== undefined && ` · ${sizeOf(volume)}`}
          </span>
        </a>
      ))}
      <div class="graph-links">
        {/* The overview of a job shows the output of its latest run. */}
        <a
          class="graph-row"
          href={linkTo(['apps', stack, name, ...(isJob(app) ? [] : ['logs'])])}
          aria-label={text('logsOf', { name })}
        >
          <Icon name="events" size={14} />
          <span>{text('logs')}</span>
        </a>
        {isRunning && can('shell.open') && (
          <a class="graph-row" href={linkTo(['apps', stack, name, 'shell'])} aria-label={text('shellOf', { name })}>
            <Icon name="terminal" size={14} />
            <span>{text('shell')}</span>
          </a>
        )}
      </div>
    </AppBox>
  );
}

function DatabaseCard({ id, links, stack }: DatabaseNode & { readonly stack: string }) {
  const { value: all = [] } = useDatabases();
  const database = all.find((each) => nameOf(each) === nameOf(id));
  return (
    <>
      <div class="graph-title">
        <a href={databaseHref(id)}>{id.stack === stack ? id.name : nameOf(id)}</a>
        <Icon name="volumes" />
      </div>
      <div class="graph-row graph-state">
        {database && <DatabaseStatus of={database} />}
        <span class="muted">{database && engineOf(database)}</span>
      </div>
      {links.map(({ app, env }) => (
        <div key={`${app} ${env}`} class="graph-row muted">
          <span>{app ? `${env} · ${app}` : text('linkedToAll', { env })}</span>
        </div>
      ))}
    </>
  );
}
