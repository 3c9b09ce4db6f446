import { memo } from 'preact/compat';
import { isDown } from '../../../../protocol/foundation/host-status.ts';
import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import { formatBytes, formatCores } from '../../../../protocol/units.ts';
import { memoryText } from '../../../format/memory.ts';
import { containerState, healthState } from '../../../format/state.ts';
import { linkTo } from '../../../store/link.ts';
import { t } from '../../../text/text.ts';
import { openMenu } from '../../../ui/menu.tsx';
import { Shape } from '../../../ui/status.tsx';
import { versionLabel } from '../apps/use-app-data.ts';
import { appOf, type HostLanes } from './lanes-of.ts';
import { containerMenu } from './menus.tsx';

interface MapHostProps {
  readonly lanes: HostLanes;
  readonly isDense: boolean;
  readonly colours: ReadonlyMap<string, string>;
  /** The highlighted app, if it has containers on this host. */
  readonly picked: string | undefined;
  readonly onHover: (app: string | undefined) => void;
}

/** A narrower block has no space for its app's name. */
const LABEL_SHARE_MIN = 0.06;

const share = (part: number, whole: number): string => `${whole <= 0 ? 0 : Math.min(100, (part / whole) * 100)}%`;

export const MapHost = memo(
  ({ lanes: { host, containers, apps }, isDense, colours, picked, onHover }: MapHostProps) => {
    const { tone, label } = healthState(host);
    const sorted = containers.toSorted((a, b) => (a.name < b.name ? -1 : 1));
    const { capacity } = host;
    const whole = capacity.allocatableBytes + capacity.unmanagedBytes;
    const isGone = isDown(host.status);
    const look = (container: Container) => ({
      colour: colours.get(appOf(container)),
      isPicked: picked === appOf(container),
    });
    return (
      <div class={isGone ? 'map-host gone' : 'map-host'}>
        <a href={linkTo(['hosts', host.id])} title={`${host.name} · ${t(label)}`}>
          <span class={`status tone-${tone}`}>
            <Shape tone={tone} size={isDense ? 10 : 12} />
            <span class="visually-hidden">{t(label)}</span>
          </span>
          {host.name}
        </a>
        <div class="lanes">
          <div
            class="lane"
            title={`${host.name} · ${t('capacity.memory')} ${formatBytes(capacity.promisedBytes)} / ${formatBytes(capacity.allocatableBytes)}`}
          >
            {capacity.unmanagedBytes > 0 && (
              <span class="unmanaged" style={{ width: share(capacity.unmanagedBytes, whole) }} />
            )}
            {sorted.map((container) => (
              <Block
                key={container.id}
                container={container}
                width={share(container.memoryBytes, whole)}
                hasLabel={!isDense && container.memoryBytes >= whole * LABEL_SHARE_MIN}
                onHover={onHover}
                {...look(container)}
              />
            ))}
            {capacity.heldBytes > 0 && (
              <span class="held hatched" style={{ width: share(capacity.heldBytes, whole) }} />
            )}
          </div>
          {!isDense && (
            <div
              class="lane cpu"
              role="img"
              aria-label={`${t('capacity.cpu')} ${formatCores(capacity.promisedCpuMilli)} / ${formatCores(capacity.cpuMilli)}`}
            >
              {sorted.map((container) => (
                <CpuBlock
                  key={container.id}
                  width={share(container.cpuMilli, capacity.cpuMilli)}
                  {...look(container)}
                />
              ))}
            </div>
          )}
          {!isDense && (
            <ul class="legend map-labels">
              {[...apps].sort().map(([app, count]) => (
                <li key={app}>
                  <span class="swatch" style={{ backgroundColor: colours.get(app) }} />
                  {count > 1 ? `${app} ×${count}` : app}
                </li>
              ))}
            </ul>
          )}
        </div>
      </div>
    );
  },
);

interface BarProps {
  readonly width: string;
  readonly colour: string | undefined;
  readonly isPicked: boolean;
}

interface BlockProps extends BarProps, Pick<MapHostProps, 'onHover'> {
  readonly container: Container;
  readonly hasLabel: boolean;
}

const CpuBlock = ({ width, colour, isPicked }: BarProps) => (
  <span class={isPicked ? 'block picked' : 'block'} style={{ width, backgroundColor: colour }} />
);

function Block({ container, width, colour, isPicked, hasLabel, onHover }: BlockProps) {
  const app = appOf(container);
  const { tone, label } = containerState(container);
  const text = `${app} #${container.replica} ${versionLabel(container.version, container.deploy)} · ${t(label)} · ${memoryText(container)}`;
  return (
    <button
      type="button"
      class={`block${isPicked ? ' picked' : ''}${tone === 'ok' ? '' : ' not-ready'}`}
      style={{ width, backgroundColor: colour }}
      title={text}
      aria-label={text}
      aria-haspopup="menu"
      onMouseEnter={() => onHover(app)}
      onFocus={() => onHover(app)}
      onMouseLeave={() => onHover(undefined)}
      onBlur={() => onHover(undefined)}
      onClick={(event) => openMenu(event, container.name, containerMenu(container))}
    >
      {hasLabel && container.app}
    </button>
  );
}
