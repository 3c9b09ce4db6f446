import { useScrollToCurrent } from './scroll-to-current.ts';

export interface Tab {
  readonly id: string;
  readonly label: string;
  readonly href: string;
}

/** A row of tabs, each with its own URL. */
export function Tabs({
  tabs,
  current,
  label,
}: {
  readonly tabs: readonly Tab[];
  readonly current: string;
  readonly label: string;
}) {
  const row = useScrollToCurrent(current);
  return (
    <nav ref={row} class="tabs" aria-label={label}>
      {tabs.map((tab) => (
        <a key={tab.id} href={tab.href} aria-current={tab.id === current ? 'page' : undefined}>
          {tab.label}
        </a>
      ))}
    </nav>
  );
}
