import type { StackSettings } from '../../../../protocol/schemas/stacks/stack-source.ts';
import type { StoredSource } from '../core/change-set.ts';
import type { StacksDeps } from '../deps.ts';
import type { PlanRequest } from './plan-request.ts';

/** Imports the Compose loader on demand, because most agents never need it. */
const loaderOf = async (deps: StacksDeps, stack: string) =>
  new (await import('./stack-loader.ts')).StackLoader(deps, stack);

/** Returns a function that loads a stack's current source with the changes of a request. It has no effects, so it can be repeated. */
export async function stackLoader(deps: StacksDeps, stack: string) {
  const loader = await loaderOf(deps, stack);
  return (request: PlanRequest, stored?: StoredSource) => loader.load(request, stored);
}

/** Returns the command that saves variables and options for a stack's next deploy. @throws ShoalError invalid-request, too-large */
export const settingsCommand = async (deps: StacksDeps, stack: string, settings: StackSettings) =>
  (await loaderOf(deps, stack)).saveCommand(settings);

export const exportSource = async (deps: StacksDeps, stack: string, level: 'names' | 'files' | 'values') =>
  (await loaderOf(deps, stack)).export(level);
