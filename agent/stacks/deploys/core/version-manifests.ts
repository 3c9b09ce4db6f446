import type { Digest } from '../../../../protocol/digest.ts';
import { upstreamOf } from '../../../../protocol/images/image-reference.ts';
import type { ManifestRecord } from '../../../../protocol/schemas/images/image.ts';
import type { Version } from '../../../../protocol/schemas/workloads/version.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { manifestRecords } from '../../../images/registry/records.ts';

/** Returns the manifest of a version's image, and those in it if it is an index. An upstream image has none. */
export function manifestsOf(view: CatalogView, version: Version | undefined): ManifestRecord[] {
  const [repository = '', digest] = version?.resolvedImage?.split('@') ?? [];
  if (digest === undefined || upstreamOf(repository) !== undefined) return [];
  const read = (each: string) => view.get(manifestRecords.key(repository, each as Digest));
  return [digest, ...(read(digest)?.manifests ?? []).map((child) => child.digest)].flatMap((each) => read(each) ?? []);
}
