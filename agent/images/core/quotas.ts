import { namespaceOf, upstreamOf } from '../../../protocol/image-reference.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type { ManifestFacts, ManifestRecord, NamespaceRecord } from '../../../protocol/schemas/image.ts';
import {
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  timestamp,
  type Verdict,
} from '../../catalog/core/verdict.ts';
import { humanBytes } from '../../lib/core/format.ts';
import { manifestRecords, namespaceRecords } from '../records.ts';
import { blobsOf, sizeOfDifferent } from './sizes.ts';

const NAMESPACES_MAX = 1_000;

/** Sets or lifts the quota of a namespace. */
export function putNamespace(command: CommandOf<'namespace.put'>, view: CatalogView, context: DecideContext): Verdict {
  const key = namespaceRecords.key(command.namespace);
  if (upstreamOf(`${command.namespace}/any`) !== undefined) {
    const fault = { pointer: '/namespace', detail: 'names another registry' };
    return refuse('invalid-request', 'What is fetched from other registries is a cache and has no quota.', [fault]);
  }
  if (view.get(key) === undefined && view.list(namespaceRecords.prefix()).length >= NAMESPACES_MAX) {
    return refuse('conflict', `The mesh has ${NAMESPACES_MAX} namespaces with a quota, the most it may have.`);
  }
  const namespace: NamespaceRecord = {
    name: command.namespace,
    ...(command.quotaBytes === null ? {} : { quotaBytes: command.quotaBytes }),
    updatedAt: timestamp(context),
  };
  return { ok: true, writes: [{ key, value: namespace }], body: namespace, primaryKey: key };
}

/**
 * The manifests that count for the quota of a namespace: not those that nothing needs any more, which go within hours, and no copies
 * of other registries.
 */
export const countedIn = (namespace: string, manifests: readonly ManifestRecord[]): readonly ManifestRecord[] =>
  manifests.filter(
    ({ repository, unneededSince }) =>
      unneededSince === undefined && upstreamOf(repository) === undefined && namespaceOf(repository) === namespace,
  );

/**
 * Why a manifest is too much for its namespace, by all different blobs of its repositories. What adds nothing is never too
 * much. Stewards of two repositories judge at the same time, so a quota may be passed by what is pushed at that moment.
 * Images of other registries have none: they are copies that can go.
 */
export function quotaFault(repository: string, manifest: ManifestFacts, view: CatalogView): Refused | undefined {
  if (upstreamOf(repository) !== undefined) return undefined;
  const namespace = namespaceOf(repository);
  const quotaBytes = view.get(namespaceRecords.key(namespace))?.quotaBytes;
  if (quotaBytes === undefined) return undefined;
  const manifests = view.list(manifestRecords.prefix()).map(({ value }) => value);
  const blobs = countedIn(namespace, manifests).flatMap(blobsOf);
  const beforeBytes = sizeOfDifferent(blobs);
  const afterBytes = sizeOfDifferent([...blobs, ...blobsOf(manifest)]);
  if (afterBytes <= quotaBytes || afterBytes <= beforeBytes) return undefined;
  const detail = `Namespace "${namespace}" has a quota of ${humanBytes(quotaBytes)} and uses ${humanBytes(beforeBytes)}; this image would bring it to ${humanBytes(afterBytes)}. Delete images, or raise the quota.`;
  return refuse('quota-exceeded', detail);
}
