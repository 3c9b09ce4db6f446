import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';
import { isDeployedFromSource } from '../../../../protocol/stacks/stack-parts.ts';
import { linkTo } from '../../../store/link.ts';

const tabs = [
  'overview',
  'deploys',
  'source',
  'variables',
  'domains',
  'logs',
  'metrics',
  'previews',
  'data',
  'updates',
  'settings',
] as const;
export type StackTab = (typeof tabs)[number];

/** The views of an app's panel, each with the tab of the stack that shows it. The first view of a tab is its default. */
const tabOfView = {
  overview: 'overview',
  shell: 'overview',
  versions: 'deploys',
  operations: 'deploys',
  events: 'deploys',
  placement: 'deploys',
  variables: 'variables',
  network: 'domains',
  logs: 'logs',
  metrics: 'metrics',
  configuration: 'settings',
} as const satisfies Record<string, StackTab>;
export type AppView = keyof typeof tabOfView;

const views = Object.keys(tabOfView) as AppView[];

/** Returns the tabs that a stack has. They are the same while the panel of an app is open. */
export function tabsOf(stack: Stack): StackTab[] {
  const isShown: Partial<Record<StackTab, boolean>> = {
    source: isDeployedFromSource(stack),
    previews: stack.git !== undefined && !stack.preview,
    updates: !stack.fork && !stack.preview && !stack.bin,
  };
  return tabs.filter((id) => isShown[id] ?? true);
}

export const findView = (name: string | null): AppView => views.find((view) => view === name) ?? 'overview';
export const tabOf = (view: AppView): StackTab => tabOfView[view];
/** Returns the views of an app that a tab has. A tab without any is only about the whole stack. */
export const viewsOf = (tab: StackTab): AppView[] => views.filter((view) => tabOfView[view] === tab);

export function linkToView(stack: string, app: string, view: AppView): string {
  if (view === 'logs' || view === 'metrics' || view === 'shell') return linkTo(['apps', stack, app, view]);
  return linkTo(['apps', stack, app], view === 'overview' ? {} : { tab: view });
}

/** Links to a tab of a stack. It keeps the panel of `app` open, if the tab has one. */
export function linkToTab(stack: string, tab: StackTab, app?: string): string {
  const [view] = viewsOf(tab);
  return app && view ? linkToView(stack, app, view) : linkTo(['stacks', stack, tab]);
}
