import type { Digest } from '../../../../protocol/digest.ts';
import { namespaceOf, upstreamOf } from '../../../../protocol/images/image-reference.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { ManifestFacts, ManifestRecord, NamespaceRecord } from '../../../../protocol/schemas/images/image.ts';
import { formatBytesRoundedDown } from '../../../../protocol/units.ts';
import { valuesUnder } from '../../../foundation/catalog/core/values-under.ts';
import {
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  timestamp,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { manifestRecords, namespaceRecords } from '../records.ts';
import { blobsOf, type SizedBlob, uniqueSizeBytes } from './sizes.ts';

/** Sets the quota or the visibility of a namespace. Omitted fields are unchanged. */
export function putNamespace(command: CommandOf<'namespace.put'>, view: CatalogView, context: DecideContext): Verdict {
  const key = namespaceRecords.key(command.namespace);
  if (upstreamOf(`${command.namespace}/any`) !== undefined) {
    const fieldErrors = [{ pointer: '/namespace', detail: msg('images.field-upstream-namespace') }];
    return refuse('invalid-request', msg('images.quota-on-upstream'), fieldErrors);
  }
  if (view.get(key) === undefined && view.listReadable(namespaceRecords.prefix()).length >= limits.namespaces) {
    return refuse('conflict', msg('images.too-many-namespaces', { max: limits.namespaces }));
  }
  const { quotaBytes = null, isPublic } = { ...view.get(key), ...command };
  const namespace: NamespaceRecord = {
    name: command.namespace,
    ...(quotaBytes === null ? {} : { quotaBytes }),
    ...(isPublic && { isPublic }),
    updatedAt: timestamp(context),
  };
  return { ok: true, writes: [{ key, value: namespace }], body: namespace, primaryKey: key };
}

/**
 * Returns the manifests that count towards a namespace's quota. Unreferenced manifests do not count, because they are
 * garbage-collected within hours. Images cached from upstream registries do not count either.
 */
export const countedIn = (namespace: string, manifests: readonly ManifestRecord[]): readonly ManifestRecord[] =>
  manifests.filter(
    ({ repository, unneededSince }) =>
      unneededSince === undefined && upstreamOf(repository) === undefined && namespaceOf(repository) === namespace,
  );

/**
 * Refuses a manifest that would exceed its namespace's quota. Each blob counts once, and a manifest that adds no new blobs is
 * always accepted. Repositories have separate stewards, so concurrent pushes can exceed the quota. Upstream images have no
 * quota, because they are only a cache.
 */
export function checkQuota(repository: string, manifest: ManifestFacts, view: CatalogView): Refused | undefined {
  if (upstreamOf(repository) !== undefined) return undefined;
  const namespace = namespaceOf(repository);
  const quotaBytes = view.get(namespaceRecords.key(namespace))?.quotaBytes;
  if (quotaBytes === undefined) return undefined;
  const counted = new Set<Digest>();
  const beforeBytes = uniqueSizeBytes(countedBlobs(view, namespace), counted);
  const afterBytes = beforeBytes + uniqueSizeBytes(blobsOf(manifest), counted);
  if (afterBytes <= quotaBytes || afterBytes <= beforeBytes) return undefined;
  const sizes = {
    quota: formatBytesRoundedDown(quotaBytes),
    used: formatBytesRoundedDown(beforeBytes),
    after: formatBytesRoundedDown(afterBytes),
  };
  return refuse('quota-exceeded', msg('images.quota-image-too-large', { namespace, ...sizes }));
}

/** Yields the blobs that count towards the quotas of a namespace and its team. */
export function* countedBlobs(view: CatalogView, namespace: string): Generator<SizedBlob> {
  // Repositories without a slash belong to the default namespace, so its keys have no common prefix.
  const prefix = namespace === namespaceOf('') ? manifestRecords.prefix() : manifestRecords.prefix(namespace);
  for (const manifest of valuesUnder(view, prefix)) yield* countedIn(namespace, [manifest]).flatMap(blobsOf);
}
