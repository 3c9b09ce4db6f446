import { isMapping } from '../../../../protocol/foundation/setting-reader.ts';
import type { ManifestFacts } from '../../../../protocol/schemas/images/image.ts';

/** The record keeps annotations for display and for referrers lists. Beyond these limits, it sets `hasMoreAnnotations`. */
const ANNOTATIONS_MAX = 32;
const ANNOTATION_KEY_LENGTH_MAX = 256;
const ANNOTATION_LENGTH_MAX = 2_048;
const ANNOTATIONS_LENGTH_MAX = 16_384;
const REVISION_LENGTH_MAX = 128;
const REVISION_KEY = 'org.opencontainers.image.revision';

/** Returns what the record of a parsed manifest keeps of its annotations. No annotation makes a manifest invalid. */
export function annotationFactsOf(
  manifest: Readonly<Record<string, unknown>>,
): Pick<ManifestFacts, 'annotations' | 'hasMoreAnnotations' | 'revision'> {
  const all = annotationsOf(manifest);
  const annotations = limitAnnotations(all);
  const hasMoreAnnotations = Object.keys(all).length > Object.keys(annotations ?? {}).length;
  const revision = revisionOf(all[REVISION_KEY]);
  return {
    ...(annotations && { annotations }),
    ...(hasMoreAnnotations && { hasMoreAnnotations }),
    ...(revision && { revision }),
  };
}

/** Returns all annotations of a parsed manifest. Values that are not strings are not annotations. */
export function annotationsOf(manifest: unknown): Record<string, string> {
  const entries = isMapping(manifest) && isMapping(manifest.annotations) ? Object.entries(manifest.annotations) : [];
  return Object.fromEntries(entries.filter((entry): entry is [string, string] => typeof entry[1] === 'string'));
}

/** Returns the first annotations that fit within the limits. */
function limitAnnotations(value: Record<string, string>): Record<string, string> | undefined {
  const kept: [string, string][] = [];
  let remaining = ANNOTATIONS_LENGTH_MAX;
  for (const [key, text] of Object.entries(value)) {
    if (kept.length >= ANNOTATIONS_MAX) break;
    if (key.length > ANNOTATION_KEY_LENGTH_MAX || text.length > ANNOTATION_LENGTH_MAX) continue;
    if (key.length + text.length > remaining) continue;
    remaining -= key.length + text.length;
    kept.push([key, text]);
  }
  return kept.length === 0 ? undefined : Object.fromEntries(kept);
}

/** Returns the git commit from the labels of a parsed image config. It is used when the manifest has no revision annotation. */
export function revisionOfConfig(config: unknown): string | undefined {
  const { config: inner } = isMapping(config) ? config : {};
  const { Labels: labels } = isMapping(inner) ? inner : {};
  return isMapping(labels) ? revisionOf(labels[REVISION_KEY]) : undefined;
}

const revisionOf = (text: unknown): string | undefined =>
  typeof text === 'string' && text !== '' && text.length <= REVISION_LENGTH_MAX ? text : undefined;
