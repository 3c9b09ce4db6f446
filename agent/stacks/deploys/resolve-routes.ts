import { ShoalError } from '../../../protocol/errors.ts';
import type { StackApp, StackNotice } from '../../../protocol/schemas/stacks/stack-document.ts';
import { HIDDEN } from '../../foundation/access/core/hide-config.ts';
import { notice } from './core/draft.ts';
import type { StacksDeps } from './deps.ts';

/** Labels are part of a version, which the API returns. Those whose password hashes a route has taken over lose their value. */
function withoutHashes(app: StackApp, hashes: readonly string[]): StackApp {
  const labels = Object.entries(app.spec.labels ?? {})
    .filter(([key, value]) => /^traefik\./i.test(key) && hashes.some((hash) => value.includes(hash)))
    .map(([key]) => [key, HIDDEN]);
  if (labels.length === 0) return app;
  return { ...app, spec: { ...app.spec, labels: { ...app.spec.labels, ...Object.fromEntries(labels) } } };
}

/** Checks whether the stack's own Traefik gets requests, and so needs the labels as they were written. */
const hasLabelReader = (apps: readonly StackApp[]): boolean =>
  apps.some(
    ({ spec, routes = [] }) =>
      spec.image.includes('traefik') && routes.some(({ host, at }) => host && !at?.key.includes('.labels')),
  );

/** Returns the apps with routes that can be planned and stored: without plain passwords. */
export async function resolveRoutes(
  { hashPasswords }: StacksDeps,
  stack: string,
  apps: readonly StackApp[],
): Promise<{ apps?: StackApp[]; notices: StackNotice[] }> {
  const lists = apps.map(({ routes = [] }) => routes);
  const hashes = (hasLabelReader(apps) ? [] : lists)
    .flat()
    .flatMap(({ isFromLabels, options }) => (isFromLabels && options?.policies) || [])
    .flatMap(({ basicAuth = [] }) => basicAuth.flatMap(({ passwordHash }) => passwordHash || []));
  try {
    // All at once, because the number of passwords is limited for each call.
    const hashed = (await hashPasswords(stack, lists.flat())).map(({ isFromLabels: _, ...route }) => route);
    const resolved = apps.map((app, index) => ({
      ...withoutHashes(app, [...new Set(hashes)]),
      ...(app.routes && { routes: hashed.splice(0, lists[index]?.length) }),
    }));
    return { apps: resolved, notices: [] };
  } catch (error) {
    if (!(error instanceof ShoalError)) throw error;
    return { notices: [notice('error', error.codedMessage)] };
  }
}
