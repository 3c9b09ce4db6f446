import type { Database } from '../../../../protocol/schemas/data/database.ts';
import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';
import type { Route } from '../../../../protocol/schemas/traffic/route.ts';
import type { AppItem } from '../../../../protocol/schemas/workloads/app.ts';
import { isSiteUrl, urlToOpen } from '../../../../protocol/stacks/main-url.ts';
import { deployStatusOf, isDeployedFromSource, sourceAppsOf } from '../../../../protocol/stacks/stack-parts.ts';
import { healthState } from '../../../format/state.ts';
import { severityOf } from '../../../format/tone.ts';

/** What Home shows as one card. */
export type Workload = {
  readonly name: string;
  /** The main URL of each of its apps. */
  readonly urls: readonly string[];
  /** Its apps that have an HTTP route, as `STACK/APP`. */
  readonly servingApps: readonly string[];
} & (
  | { readonly kind: 'stack'; readonly stack: Stack; readonly previews: readonly Stack[] }
  | { readonly kind: 'app'; readonly app: AppItem; readonly image: string | undefined }
  | { readonly kind: 'database'; readonly database: Database }
);

interface Inventory {
  readonly stacks: readonly Stack[];
  readonly apps: readonly AppItem[];
  readonly databases: readonly Database[];
  readonly routes: readonly Route[];
}

const fullName = ({ stack, name }: { readonly stack: string; readonly name: string }): string => `${stack}/${name}`;
const isHttp = (url: string): boolean => url.startsWith('http');

/** Ranks a stack for sorting: by its state, and a failed deploy counts as a warning. */
export const stackSeverity = (stack: Stack): number =>
  Math.max(severityOf(healthState(stack).tone), Number(deployStatusOf(stack) === 'failed'));

function severity(workload: Workload): number {
  if (workload.kind === 'stack') return stackSeverity(workload.stack);
  return severityOf(healthState(workload.kind === 'app' ? workload.app : workload.database).tone);
}

/** Returns the main URL of each app of a stack, those that a browser can open first. */
export const urlsOfStack = ({ apps }: Stack): string[] =>
  [...new Set(apps.flatMap((app) => urlToOpen(app) ?? []))].sort(
    (a, b) =>
      Number(isHttp(b)) - Number(isHttp(a)) || Number(isSiteUrl(b)) - Number(isSiteUrl(a)) || a.length - b.length,
  );

export const stackWorkload = (stack: Stack, previews: readonly Stack[] = []): Workload => ({
  kind: 'stack',
  name: stack.name,
  urls: urlsOfStack(stack),
  servingApps: stack.apps.filter(({ urls }) => urls.some(isHttp)).map(({ name }) => `${stack.name}/${name}`),
  stack,
  previews: previews.toSorted((a, b) => (b.preview?.number ?? 0) - (a.preview?.number ?? 0)),
});

/**
 * Returns the stacks that have a source, the apps that no source has created, and the databases, failing ones first. A preview is
 * part of its parent's card, and so are its databases. A database is part of its stack's card.
 */
export function workloadsOf(
  { stacks: all, apps, databases, routes }: Inventory,
  imageOf: (app: AppItem) => string | undefined,
) {
  const stacks = all
    .filter((stack) => isDeployedFromSource(stack) && (stack.status !== 'empty' || stack.git))
    .map((stack) => ({ ...stack, apps: sourceAppsOf(stack) }));
  const names = new Set(stacks.map(({ name }) => name));
  const byParent = Map.groupBy(stacks, ({ preview }) => (preview && names.has(preview.parent) ? preview.parent : ''));
  const previews = new Set(stacks.flatMap(({ name, preview }) => (preview ? name : [])));
  const covered = new Set([
    ...stacks.flatMap(({ name, apps }) => apps.map((app) => `${name}/${app.name}`)),
    ...databases.map(fullName),
  ]);
  const routesOf = Map.groupBy(
    routes.filter(({ internal }) => internal !== true),
    ({ stack, app }) => `${stack}/${app}`,
  );
  const ofApp = (app: AppItem): Workload => {
    const name = fullName(app);
    const urls = routesOf.get(name)?.flatMap((route) => route.urls) ?? [];
    const url = urlToOpen({ urls });
    const servingApps = urls.some(isHttp) ? [name] : [];
    return { kind: 'app', name, urls: url ? [url] : [], servingApps, app, image: imageOf(app) };
  };
  return [
    ...(byParent.get('') ?? []).map((stack) => stackWorkload(stack, byParent.get(stack.name))),
    ...apps.filter((app) => !covered.has(fullName(app)) && !previews.has(app.stack)).map(ofApp),
    ...databases
      .filter(({ stack, status }) => status !== 'removed' && !names.has(stack))
      .map(
        (database): Workload => ({ kind: 'database', name: fullName(database), urls: [], servingApps: [], database }),
      ),
  ].sort((a, b) => severity(b) - severity(a));
}

/** Checks whether the text is in a workload's name or URLs, or in the name of one of its apps or previews. */
export function matches(workload: Workload, text: string): boolean {
  const parts = workload.kind === 'stack' ? [...workload.stack.apps, ...workload.previews] : [];
  const wanted = text.trim().toLowerCase();
  return [workload.name, ...workload.urls, ...parts.map(({ name }) => name)].some((one) => one.includes(wanted));
}
