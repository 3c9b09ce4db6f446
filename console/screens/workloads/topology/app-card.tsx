import { memo } from 'preact/compat';
import { useEffect, useRef, useState } from 'preact/hooks';
import { isJob } from '../../../../protocol/workloads/run-state.ts';
import { isSameList } from '../../../format/same.ts';
import { can } from '../../../store/permissions.ts';
import { t } from '../../../text/text.ts';
import { topologyText } from '../../../text/topology-text.ts';
import { Icon } from '../../../ui/icon.tsx';
import { openMenu } from '../../../ui/menu.tsx';
import { versionLabel } from '../apps/use-app-data.ts';
import { AppBox, Chips } from './app-box.tsx';
import type { GraphNode, PlacedCard } from './graph-of.ts';
import type { Box } from './layout.ts';
import { clusterMenu } from './menus.tsx';
import { boxStyle } from './viewport.tsx';

interface CardProps {
  readonly card: PlacedCard;
  readonly box: Box | undefined;
  readonly search: string;
  /** Draws only the app's name and state while the card is out of view. The name stays reachable by keyboard. */
  readonly isLazy: boolean;
  readonly onStarted: (operationId: string) => void;
}

type NodeProps<Kind> = CardProps & { readonly node: Extract<GraphNode, { kind: Kind }> };

const isSameCard = (a: CardProps, b: CardProps): boolean =>
  a.box?.left === b.box?.left &&
  a.box?.top === b.box?.top &&
  a.card.isInStack === b.card.isInStack &&
  a.isLazy === b.isLazy &&
  a.search === b.search &&
  a.card.tree === b.card.tree &&
  isSameList(a.card.routes, b.card.routes) &&
  isSameList(a.card.dependsOn, b.card.dependsOn);

/** Draws the graph of one app. Its nodes are links and buttons in reading order, over an SVG with the edges. */
export const AppCard = memo((props: CardProps) => {
  const { name, nodes, layout, tree, isSplit } = props.card;
  const ref = useRef<HTMLElement>(null);
  const [isInView, setInView] = useState(false);
  useEffect(() => {
    const card = ref.current;
    if (card === null || !props.isLazy) return;
    const observer = new IntersectionObserver(
      // Removing the focused node would lose the user's place.
      (entries) => setInView(entries.at(-1)?.isIntersecting === true || card.matches(':focus-within')),
      { root: card.closest('.graph-view'), rootMargin: '100px' },
    );
    observer.observe(card);
    return () => observer.disconnect();
  }, [props.isLazy]);
  const isDrawn = isInView || !props.isLazy;
  return (
    <section
      ref={ref}
      class="graph-card"
      aria-label={name}
      style={boxStyle({ ...props.box, width: layout.width, height: layout.height })}
    >
      {isDrawn && isSplit && (
        <svg class="graph-edges" aria-hidden="true">
          <path d={layout.paths.join('')} />
        </svg>
      )}
      {nodes.map(
        (node, index) =>
          (isDrawn || node.kind === 'app') && (
            <div key={node.key} class={`graph-node graph-${node.kind}`} style={boxStyle(layout.boxes[index])}>
              {node.kind === 'app' && <AppBox {...props} isOutOfView={!isDrawn} />}
              {node.kind === 'cluster' && <Cluster {...props} node={node} />}
              {node.kind === 'version' && <Version {...props} node={node} />}
              {node.kind === 'containers' && (
                <Chips tree={tree} containers={node.version.containers} search={props.search} />
              )}
            </div>
          ),
      )}
    </section>
  );
}, isSameCard);

function Cluster({ card, node, onStarted }: NodeProps<'cluster'>) {
  const { name, deployment } = node.cluster;
  const { app } = card.tree;
  return (
    <button
      type="button"
      aria-haspopup="menu"
      title={name}
      onClick={(event) => openMenu(event, `${card.name} · ${name}`, clusterMenu(app, name, deployment, onStarted))}
    >
      <span>
        {name} {can('app.scale') && !isJob(app) && <Icon name="plus" size={12} />}
      </span>
      {!isJob(app) && (
        <span class="muted small">
          {deployment === undefined ? t('topology.leaving') : t('topology.wanted', { replicas: deployment.replicas })}
        </span>
      )}
    </button>
  );
}

const Version = ({ node: { version, isOld, percent } }: NodeProps<'version'>) => (
  <>
    <span>
      <strong>{versionLabel(version.number, version.containers[0]?.deploy)}</strong>
      {percent !== undefined && ` · ${topologyText('traffic', { percent })}`}
    </span>
    {isOld && <span class="muted">{t('topology.old')}</span>}
    {percent !== undefined && <span class="graph-share" style={{ transform: `scaleX(${percent / 100})` }} />}
  </>
);
