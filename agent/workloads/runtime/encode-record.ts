import { limits } from '../../../protocol/limits.ts';
import type { ContainerState, HostRecord } from '../../../protocol/schemas/foundation/host.ts';
import { canonicalJson } from '../../foundation/lib/core/canonical-json.ts';
import { fairEvictions } from '../../foundation/lib/core/fair-evictions.ts';

const SHORT_TEXT_BYTES = 64;

const bytesOf = (value: unknown): number => Buffer.byteLength(JSON.stringify(value));
const excessOf = (json: string): number => Buffer.byteLength(json) - limits.hostRecordBytes;

/**
 * Encodes a host record for gossip. Members reject a record over the size limit, so its containers are then shortened, starting
 * with the team that has the most text. If that is not enough, the host's optional lists and reports are omitted too.
 */
export function encodeRecord(record: HostRecord, teamOf?: (stack: string) => string | undefined): string {
  const whole = canonicalJson(record);
  if (excessOf(whole) <= 0) return whole;
  const entries = record.containers.map((full) => {
    const short = shorten(full);
    return { full, short, savedBytes: bytesOf(full) - bytesOf(short) };
  });
  const chosen = new Set(
    fairEvictions(
      entries,
      excessOf(whole),
      ({ full }) => teamOf?.(full.stack),
      ({ savedBytes }) => savedBytes,
    ),
  );
  const containers = entries.map((entry) => (chosen.has(entry) ? entry.short : entry.full));
  const shortened = canonicalJson({ ...record, containers });
  if (excessOf(shortened) <= 0) return shortened;
  const { inventory: _inventory, proxy: _proxy, alerts: _alerts, skippedKeys: _skippedKeys, ...rest } = record;
  return canonicalJson({ ...rest, containers, images: [], unmanaged: [] });
}

function shorten({ reason, lastCrash, networks, extras: _extras, ...container }: ContainerState): ContainerState {
  // A container that has ended and has no address is on no network.
  const isDetached = ['completed', 'failed'].includes(container.phase) && container.address === undefined;
  return {
    ...container,
    ...(networks && !isDetached && { networks }),
    ...(reason && { reason: { code: reason.code, detail: cut(reason.detail) } }),
    ...(lastCrash && { lastCrash: { at: lastCrash.at, detail: cut(lastCrash.detail) } }),
  };
}

/** Goes by the encoded size, because one character of a container's output can take six bytes in JSON. */
function cut(text: string): string {
  if (bytesOf(text) <= SHORT_TEXT_BYTES) return text;
  return `${text.slice(0, SHORT_TEXT_BYTES - 5).replace(/[^ -~]|["\\]/g, '?')}...`;
}
