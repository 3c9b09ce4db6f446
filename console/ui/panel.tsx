import type { ComponentChildren } from 'preact';
import { useEffect, useRef } from 'preact/hooks';

interface PanelProps {
  readonly title: string;
  readonly actions?: ComponentChildren;
  /** Removes the padding, so that a table or list reaches the edges. */
  readonly isFlush?: boolean;
  readonly children: ComponentChildren;
}

/** A section of a screen, with a heading. */
export function Panel({ title, actions, isFlush, children }: PanelProps) {
  return (
    <section class="panel" aria-label={title}>
      <header>
        <h2>{title}</h2>
        {actions}
      </header>
      {isFlush ? children : <div class="panel-body">{children}</div>}
    </section>
  );
}

interface PageHeadProps {
  readonly title: ComponentChildren;
  readonly crumbs?: ComponentChildren;
  readonly actions?: ComponentChildren;
}

/** The heading of a screen. It also sets the title of the browser tab. */
export function PageHead({ title, crumbs, actions }: PageHeadProps) {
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
      </div>
      {actions !== undefined && <div class="row">{actions}</div>}
    </div>
  );
}

/** An empty state, with an optional explanation. */
export function Empty({ title, children }: { readonly title: string; readonly children?: ComponentChildren }) {
  return (
    <div class="empty">
      <strong>{title}</strong>
      {children}
    </div>
  );
}

export function Facts({ facts }: { readonly facts: readonly (readonly [string, ComponentChildren])[] }) {
  return (
    <dl class="facts">
      {facts.map(([name, value]) => [<dt key={`${name}?`}>{name}</dt>, <dd key={name}>{value}</dd>])}
    </dl>
  );
}
