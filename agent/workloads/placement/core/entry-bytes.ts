import type { ResolvedSpec } from '../../../../protocol/schemas/workloads/version.ts';

/** The ids, numbers, times and host name of an entry, and its shortened texts. */
export const ENTRY_BASE_BYTES = 1_024;
const PORT_BYTES = 80;

/** Estimates the bytes that one replica takes in its host's record, after `encodeRecord` has shortened it. */
export function entryBytesOf(
  { stack, app, cluster }: { readonly stack: string; readonly app: string; readonly cluster: string },
  { image, resolvedImage, networks, ports = [] }: ResolvedSpec,
): number {
  // The container's name repeats the stack and the app.
  const chosen = JSON.stringify([stack, app, stack, app, cluster, image, resolvedImage, networks]);
  return ENTRY_BASE_BYTES + new TextEncoder().encode(chosen).length + ports.length * PORT_BYTES;
}
