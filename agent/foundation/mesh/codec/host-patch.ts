import { constants, zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import { limits } from '../../../../protocol/limits.ts';
import type { GossipMessage } from '../core/messages.ts';
import type { SignedHostRecord } from '../core/records/host-record.ts';
import { compareVersions } from '../core/records/host-records.ts';

/** A smaller record is sent whole, because a patch would save about one packet. */
const PATCH_FROM_BYTES = 2_048;
/** A window of 2 MiB covers two records of the maximum size. It limits the memory that a hostile patch can allocate. */
const WINDOW_LOG = 21;

type DeltaMessage = Extract<GossipMessage, { type: 'delta' }>;

const isBaseOf = (record: SignedHostRecord, base: SignedHostRecord | undefined): base is SignedHostRecord =>
  base?.incarnation === record.incarnation && base.sequence === record.sequence - 1;

/**
 * Compresses a host record with its previous version as the dictionary, like `zstd --patch-from`. Returns undefined if
 * the record should be sent whole.
 */
export function createPatch(record: SignedHostRecord, base: SignedHostRecord | undefined): Uint8Array | undefined {
  if (!isBaseOf(record, base) || record.payload.length < PATCH_FROM_BYTES) return undefined;
  const patch = zstdCompressSync(record.payload, {
    dictionary: base.payload,
    // The checksum reveals a different base with the same version, which a cloned host can publish.
    params: { [constants.ZSTD_c_checksumFlag]: 1, [constants.ZSTD_c_windowLog]: WINDOW_LOG },
  });
  return patch.length > limits.hostPatchBytes ? undefined : new Uint8Array(patch);
}

/**
 * Restores the payload of a host record that arrived as a patch. The caller must still verify its signature. Returns
 * undefined if the patch cannot be applied; a `graft` then fetches the whole record. Other deltas are returned unchanged.
 *
 * @param held the stored record of the same host
 * @param pending a record of that host whose signature is still being verified
 */
export function applyPatch(
  message: DeltaMessage,
  held: SignedHostRecord | undefined,
  pending?: SignedHostRecord,
): DeltaMessage | undefined {
  const { delta } = message;
  if (delta.kind !== 'host' || delta.patch === undefined || delta.record.payload.length > 0) return message;
  const { record, patch } = delta;
  const order = held === undefined ? 1 : compareVersions(record, held);
  // The core neither stores nor forwards an outdated record, but needs the message to prune the tree.
  if (order < 0) return message;
  if (order === 0 && held !== undefined) return { ...message, delta: { ...delta, record: held } };
  const base = [held, pending].find((candidate) => isBaseOf(record, candidate));
  const payload = base === undefined ? undefined : decompress(patch, base.payload);
  return payload === undefined ? undefined : { ...message, delta: { ...delta, record: { ...record, payload } } };
}

function decompress(patch: Uint8Array, dictionary: Uint8Array): Uint8Array | undefined {
  try {
    const params = { [constants.ZSTD_d_windowLogMax]: WINDOW_LOG };
    const payload = zstdDecompressSync(patch, { dictionary, params, maxOutputLength: limits.hostRecordBytes });
    // Copy the result, which can be a view of a larger buffer.
    return payload.length === 0 ? undefined : new Uint8Array(payload);
  } catch {
    return undefined;
  }
}
