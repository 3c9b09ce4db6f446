import type { StackSettings } from '../../../../protocol/schemas/stacks/stack-source.ts';
import type { StacksDeps } from '../deps.ts';
import type { PlanRequest } from './plan-request.ts';

/** Imports the Compose loader on demand, because most agents never need it. */
const loaderOf = async (deps: StacksDeps, group: string) =>
  new (await import('./stack-loader.ts')).StackLoader(deps, group);

/** Returns a function that loads a stack's current source with the changes of a request. It has no effects, so it can be repeated. */
export async function stackLoader(deps: StacksDeps, group: string) {
  const loader = await loaderOf(deps, group);
  return (request: PlanRequest) => loader.load(request);
}

/** Returns the command that saves variables and options for a stack's next deploy. @throws ShoalError invalid-request, too-large */
export const settingsCommand = async (deps: StacksDeps, group: string, settings: StackSettings) =>
  (await loaderOf(deps, group)).saveCommand(settings);

export const exportSource = async (deps: StacksDeps, group: string, level: 'names' | 'files' | 'values') =>
  (await loaderOf(deps, group)).export(level);
