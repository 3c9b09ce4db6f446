import type { ComponentChildren } from 'preact';
import { memo } from 'preact/compat';
import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import { mainUrl } from '../../../../protocol/stacks/main-url.ts';
import { formatRoute } from '../../../../protocol/traffic/route-syntax.ts';
import { containerState } from '../../../format/state.ts';
import { linkTo } from '../../../store/link.ts';
import { t } from '../../../text/text.ts';
import { topologyText } from '../../../text/topology-text.ts';
import { AppStatus } from '../../../ui/health.tsx';
import { Icon } from '../../../ui/icon.tsx';
import { openMenu } from '../../../ui/menu.tsx';
import { Shape } from '../../../ui/status.tsx';
import { type Card, CHIPS_MAX, ROUTES_MAX } from './graph-of.ts';
import { clusterMenu, containerMenu } from './menus.tsx';
import type { AppNode } from './tree-of.ts';

interface AppBoxProps {
  readonly card: Card;
  readonly search?: string;
  /** Draws only the name and the state. */
  readonly isOutOfView?: boolean;
  /** Replaces the state that the containers imply. */
  readonly state?: ComponentChildren;
  /** Shown next to the state. */
  readonly detail?: ComponentChildren;
  readonly onStarted: (operationId: string) => void;
  /** More rows. */
  readonly children?: ComponentChildren;
}

/** Draws the rows of an app's box: its name, state and routes, and its containers unless they have their own nodes. */
export function AppBox({ card, search = '', isOutOfView, state, detail, onStarted, children }: AppBoxProps) {
  const { name, tree, dependsOn, isInStack, isSplit } = card;
  const { app, containers, clusters } = tree;
  const [cluster] = isSplit || isOutOfView ? [] : clusters;
  return (
    <>
      <div class="graph-title">
        <a href={linkTo(['apps', app.stack, app.name])} title={name}>
          {!isInStack && <span class="muted">{app.stack}/</span>}
          {app.name}
        </a>
        {cluster && (
          <button
            type="button"
            class="quiet compact icon-only"
            aria-haspopup="menu"
            aria-label={t('action.moreFor', { name: `${name} · ${cluster.name}` })}
            onClick={(event) =>
              openMenu(
                event,
                `${name} · ${cluster.name}`,
                clusterMenu(app, cluster.name, cluster.deployment, onStarted),
              )
            }
          >
            <Icon name="more" />
          </button>
        )}
      </div>
      <div class="graph-row graph-state">
        {state ?? <AppStatus of={app} hasCount />}
        {detail}
      </div>
      {dependsOn.length > 0 && <p class="graph-depends">{topologyText('dependsOn', { apps: dependsOn.join(', ') })}</p>}
      {!isOutOfView && <Routes card={card} />}
      {!isOutOfView && !isSplit && containers.length > 0 && (
        <Chips tree={tree} containers={containers} search={search} />
      )}
      {children}
    </>
  );
}

function Routes({ card: { routes, tree } }: { readonly card: Card }) {
  const { stack, name } = tree.app;
  const more = routes.length - ROUTES_MAX;
  return (
    <>
      {routes.slice(0, ROUTES_MAX).map((route) => {
        const url = mainUrl(route) ?? formatRoute(route);
        return (
          <a key={route.id} class="graph-row" href={linkTo(['network', stack, name, route.id])} title={url}>
            <Icon name={route.state === 'active' ? 'network' : 'warning'} size={14} />
            <span>{url.replace(/^https?:\/\//, '')}</span>
          </a>
        );
      })}
      {more > 0 && (
        <a class="graph-row" href={linkTo(['apps', stack, name], { tab: 'network' })}>
          {t('topology.more', { more })}
        </a>
      )}
    </>
  );
}

interface ChipsProps {
  readonly tree: AppNode;
  readonly containers: readonly Container[];
  readonly search: string;
}

/** If not all containers fit, it prefers those that match the search, and then those that are not healthy. */
export function Chips({ tree: { app }, containers, search }: ChipsProps) {
  const wanted = search.trim().toLowerCase();
  const rank = (one: Container): number =>
    (`${one.name} ${one.hostName}`.toLowerCase().includes(wanted) ? 0 : 2) +
    (containerState(one).tone === 'ok' ? 1 : 0);
  const more = containers.length - CHIPS_MAX;
  const sorted = containers.toSorted((a, b) => (more > 0 ? rank(a) - rank(b) : 0) || a.replica - b.replica);
  return (
    <div class="graph-chips">
      {sorted.slice(0, CHIPS_MAX).map((container) => (
        <Chip key={container.id} container={container} />
      ))}
      {more > 0 && <a href={linkTo(['apps', app.stack, app.name])}>{t('topology.more', { more })}</a>}
    </div>
  );
}

const Chip = memo(({ container }: { readonly container: Container }) => {
  const { tone, label } = containerState(container);
  const { name, replica, hostName } = container;
  return (
    <button
      type="button"
      class={`chip chip-${tone}`}
      aria-haspopup="menu"
      aria-label={`#${replica} ${hostName} · ${t(label)}`}
      title={`${name} · ${hostName} · ${t(label)}`}
      onClick={(event) => openMenu(event, name, containerMenu(container))}
    >
      <span class={`status tone-${tone}`}>
        {/* Hundreds of SVG icons make every frame slow, so the usual state is a plain dot. */}
        {tone === 'ok' ? '●' : <Shape tone={tone} size={12} />}
      </span>
      #{replica} <span class="host">{hostName}</span>
    </button>
  );
});
