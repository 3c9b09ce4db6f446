import type { ComponentChildren } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { t } from '../text/text.ts';
import { Icon, type IconName } from './icon.tsx';

interface PanelProps {
  readonly title: string;
  /** Follows the title, as a `FeatureLabel` does. */
  readonly badge?: ComponentChildren;
  readonly actions?: ComponentChildren;
  /** Removes the padding, so that a table or list reaches the edges. */
  readonly isFlush?: boolean;
  readonly children: ComponentChildren;
}

/** A section of a screen, with a heading. */
export function Panel({ title, badge, actions, isFlush, children }: PanelProps) {
  return (
    <section class="panel" aria-label={title}>
      <header>
        <h2>{title}</h2>
        {badge}
        {actions}
      </header>
      {isFlush ? children : <div class="panel-body">{children}</div>}
    </section>
  );
}

interface PageHeadProps {
  readonly title: ComponentChildren;
  /** One line under the title that says what the screen is for, or gives its key facts. */
  readonly subtitle?: ComponentChildren;
  readonly crumbs?: ComponentChildren;
  readonly actions?: ComponentChildren;
}

/** The heading of a screen. It also sets the title of the browser tab. */
export function PageHead({ title, subtitle, crumbs, actions }: PageHeadProps) {
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => {
    // biome-ignore lint/performance/useDomNodeTextContent: textContent puts no space between a name and its badge
    document.title = `${heading.current?.innerText.replaceAll(/\s+/g, ' ')} · Shoal`;
  });
  useEffect(
    () => () => {
      document.title = 'Shoal';
    },
    [],
  );
  return (
    <div class="page-head">
      <div class="titles">
        {crumbs !== undefined && <div class="crumbs">{crumbs}</div>}
        <h1 ref={heading}>{title}</h1>
        {subtitle !== undefined && <div class="subtitle">{subtitle}</div>}
      </div>
      {actions !== undefined && <div class="row">{actions}</div>}
    </div>
  );
}

interface EmptyProps {
  readonly title: string;
  /** For an empty screen or tab. An empty panel among others has no icon. */
  readonly icon?: IconName;
  /** The button or link that creates the first item. */
  readonly action?: ComponentChildren;
  readonly children?: ComponentChildren;
}

/** An empty state, with an optional explanation. */
export function Empty({ title, icon, action, children }: EmptyProps) {
  return (
    <div class="empty">
      {icon !== undefined && (
        <span class="icon-box">
          <Icon name={icon} size={20} />
        </span>
      )}
      <strong>{title}</strong>
      {children}
      {action !== undefined && <div class="row">{action}</div>}
    </div>
  );
}

/** Placeholder bars for content that is loading. */
export const Loading = ({ lines = 3 }: { readonly lines?: number }) => (
  <div class="skeleton" role="status">
    <span class="visually-hidden">{t('state.loading')}</span>
    {Array.from({ length: lines }, (_, line) => (
      <i key={line} />
    ))}
  </div>
);

/** A text with more characters takes two columns. */
const LONG_FACT = 40;

/** Lists names with their values. */
export function Facts({ facts }: { readonly facts: readonly (readonly [string, ComponentChildren])[] }) {
  return (
    <dl class="facts">
      {facts
        .filter(([, value]) => (value ?? '') !== '')
        .map(([name, value]) => (
          <div key={name} class={typeof value === 'string' && value.length > LONG_FACT ? 'is-long' : undefined}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
    </dl>
  );
}
