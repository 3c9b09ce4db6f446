import { noticeOf } from '../../../../protocol/compose/notices.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { StackDocument, StackNotice } from '../../../../protocol/schemas/stacks/stack-document.ts';
import { pause } from '../../../foundation/lib/pause.ts';
import type { PinnedDocument } from '../core/change-set.ts';
import type { PlanRequest } from './plan-request.ts';
import type { LoadedStack, StackLoader } from './stack-loader.ts';

/** One of these is valid in most places: as text, a port or a count, as a size or a duration, as a path, and as a flag. */
const PROBES = ['47', '47m', '/47', 'true'];
const LOADS_MAX = 128;

/** Returns the plain values of a document by their paths. Lists of named items go by name, so that a new item shifts nothing. */
function leavesOf(value: unknown, path = '', leaves = new Map<string, unknown>()): Map<string, unknown> {
  if (typeof value !== 'object' || value === null) return leaves.set(path, value);
  for (const [key, item] of Object.entries(value)) {
    const step = Array.isArray(value) ? (item?.target ?? item?.name ?? key) : key;
    if (key !== 'at' && key !== 'origins') leavesOf(item, `${path}/${step}`, leaves);
  }
  return leaves;
}

/**
 * Finds the variables that had a value in a deploy whose source is not stored, and that have none now. It gives each a trial value
 * to see which fields it fills, and compares those with the deploy.
 */
export async function checkLostVariables(
  loader: StackLoader,
  request: PlanRequest,
  loaded: LoadedStack & { readonly document: StackDocument },
  previous: PinnedDocument,
  signal: AbortSignal,
): Promise<StackNotice[]> {
  const { compose = {} } = request;
  const accepted = [...(compose.unset ?? []), ...(loader.saved.settings.unset ?? [])];
  const before = leavesOf(previous);
  const now = leavesOf(loaded.document);
  const changed = [...before.keys()].filter((path) => before.get(path) !== now.get(path));
  const lost: string[] = [];
  const unknown: string[] = [];
  let loads = 0;
  for (const { name, value, origin, isUsed } of loaded.source.variables) {
    if (value || origin === 'set' || origin === 'file' || !isUsed || accepted.includes(name)) continue;
    let trial: LoadedStack | undefined;
    for (const probe of PROBES) {
      if (trial?.document || ++loads > LOADS_MAX) break;
      // Loading blocks the event loop.
      await pause(loader.deps.clock, 1, signal);
      trial = loader.load({ ...request, compose: { ...compose, variables: { ...compose.variables, [name]: probe } } });
    }
    const leaves = trial?.document && leavesOf(trial.document);
    const isBuildArgument = JSON.stringify(trial?.builds) !== JSON.stringify(loaded.builds);
    const isImage = (path: string) => isBuildArgument && path.endsWith('/image');
    if (leaves && changed.some((path) => !isImage(path) && leaves.get(path) !== now.get(path))) lost.push(name);
    else if (
      !leaves ||
      isBuildArgument ||
      [...now].some(([path, leaf]) => !before.has(path) && leaves.get(path) !== leaf)
    )
      unknown.push(name);
  }
  // A missing env file names no variable, so its entries are known only from the deploy.
  const stillSet = new Set(loaded.source.variables.map(({ name }) => name));
  const ofEnvFile = loaded.usage.isEnvFileMissing
    ? changed.flatMap((path) => (!now.has(path) && /\/env\/([^/]+)$/.exec(path)?.[1]) || [])
    : [];
  lost.push(...new Set(ofEnvFile.filter((name) => !stillSet.has(name) && !accepted.includes(name))));
  const stack = loader.stack;
  return [
    ...noticeOf('error', lost, (names) => msg('sources.value-lost', { names, stack })),
    ...noticeOf('warning', unknown, (names) => msg('sources.value-unknown', { names })),
  ];
}
