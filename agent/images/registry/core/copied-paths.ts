import { isMapping } from '../../../../protocol/foundation/setting-reader.ts';
import type { ManifestFacts } from '../../../../protocol/schemas/images/image.ts';

/*
 * Reads from the history in an image's config where its Dockerfile has copied files. A plan compares that with the app's volumes.
 *
 * - BuildKit writes `COPY src /app # buildkit`, and the classic builder `/bin/sh -c #(nop) COPY dir:HASH in /app`.
 * - Each entry that is not an `empty_layer` has the next of the `diff_ids` (OCI image-spec 1.1, "config").
 * - The config is untrusted. Whatever does not fit is left out.
 */

const COPIES_MAX = 12;
const PATH_LENGTH_MAX = 128;
const ENTRIES_MAX = 1_024;
const LINE_LENGTH_MAX = 4_096;

const listOf = (value: unknown): unknown[] => (Array.isArray(value) ? value.slice(0, ENTRIES_MAX) : []);

function wordsOf(line: unknown): string[] {
  if (typeof line !== 'string' || line.length > LINE_LENGTH_MAX) return [];
  return line
    .replace('/bin/sh -c #(nop)', '')
    .replace(/# buildkit$/, '')
    .trim()
    .split(/\s+/);
}

function resolve(directory: string, path: string): string {
  const parts: string[] = [];
  for (const part of (path.startsWith('/') ? path : `${directory}/${path}`).split('/')) {
    if (part === '..') parts.pop();
    else if (part !== '' && part !== '.') parts.push(part);
  }
  return `/${parts.join('/')}`;
}

/** Returns the `copies` of a manifest's record. */
export function copiesOfConfig(config: unknown): ManifestFacts['copies'] {
  if (!isMapping(config) || !isMapping(config.rootfs)) return undefined;
  const layers = listOf(config.rootfs.diff_ids);
  const copies: NonNullable<ManifestFacts['copies']> = [];
  let directory = '/';
  for (const entry of listOf(config.history).filter(isMapping)) {
    const layer = entry.empty_layer ? undefined : layers.shift();
    const layerId = typeof layer === 'string' ? layer : '';
    const [instruction, ...words] = wordsOf(entry.created_by);
    const path = resolve(directory, words.at(-1) ?? '');
    if (path.length > PATH_LENGTH_MAX) continue;
    if (instruction === 'WORKDIR') directory = path;
    const isCopy = instruction === 'COPY' || instruction === 'ADD';
    // The classic builder's hash ignores the times of the files, so it changes only with their content.
    const [id] = /(?<=:)[0-9a-f]{8}/.exec(words.at(-2) === 'in' ? String(words.at(-3)) : layerId) ?? [];
    if (isCopy && id !== undefined && path !== '/') copies.push({ path, id });
  }
  return copies.length > 0 ? copies.slice(-COPIES_MAX) : undefined;
}
