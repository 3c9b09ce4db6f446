import { hash } from 'node:crypto';
import type { ContainerState } from '../../../protocol/schemas/foundation/host.ts';

/** Each list is compared twice: with the one before it, and with the one after it. */
const cache = new WeakMap<readonly ContainerState[], ReadonlyMap<string, string>>();

function hashesByApp(containers: readonly ContainerState[]): ReadonlyMap<string, string> {
  const cached = cache.get(containers);
  if (cached !== undefined) return cached;
  const byApp = Map.groupBy(containers, ({ stack, app }) => `${stack}/${app}`);
  const hashes = new Map([...byApp].map(([app, own]) => [app, hash('sha256', JSON.stringify(own), 'base64')]));
  cache.set(containers, hashes);
  return hashes;
}

/** Returns the `stack/app` of the containers that differ between two records of a host. */
export function changedApps(before: readonly ContainerState[], after: readonly ContainerState[]): string[] {
  const [old, current] = [hashesByApp(before), hashesByApp(after)];
  return [...old.keys(), ...current.keys()].filter((app) => old.get(app) !== current.get(app));
}
