import { signal } from '@preact/signals';
import { linkTo, parseRoute, type Route } from './link.ts';

export const route = signal<Route>(parseRoute(location.hash));

window.addEventListener('hashchange', () => {
  route.value = parseRoute(location.hash);
});

export function goTo(link: string): void {
  location.hash = link;
}

/** Changes the URL and the route in one step, without a navigation or a history entry. */
export function replaceUrl(url: string): void {
  history.replaceState(null, '', url);
  route.value = parseRoute(location.hash);
}

/** Updates the query of the current URL without adding a history entry. */
export function setQuery(changes: Readonly<Record<string, string | undefined>>): void {
  const { parts, query } = route.peek();
  replaceUrl(linkTo(parts, { ...Object.fromEntries(query), ...changes }));
}
