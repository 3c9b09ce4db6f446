import { randomBytes } from 'node:crypto';
import { zstdCompressSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { applyPatch, createPatch } from '../../../../../agent/foundation/mesh/codec/host-patch.ts';
import type { HostId } from '../../../../../protocol/ids.ts';
import { limits } from '../../../../../protocol/limits.ts';

const hex = (length: number) => randomBytes(length / 2).toString('hex');
const recordOf = (sequence: number, text: string) => ({
  hostId: 'host' as HostId,
  incarnation: 1,
  sequence,
  payload: new TextEncoder().encode(text),
  signature: new Uint8Array(64),
});
const messageOf = (patch: Uint8Array | undefined, record = recordOf(2, '')) =>
  ({ type: 'delta', id: 'h/host/1/2', hops: 1, delta: { kind: 'host', record, patch } }) as const;

describe('a host record patch', () => {
  const text = hex(4_000);
  const [base, next] = [recordOf(1, text), recordOf(2, `changed${text}`)];
  const patch = createPatch(next, base);

  it('restores the record from a stored or a pending base', () => {
    expect(applyPatch(messageOf(patch), base)).toEqual(messageOf(patch, next));
    expect(applyPatch(messageOf(patch), undefined, base)).toEqual(messageOf(patch, next));
  });

  it.each([40_000, limits.hostRecordBytes - 8])('is small for a small change to %i bytes', (length) => {
    const before = hex(length);
    expect(createPatch(recordOf(2, `changed${before}`), recordOf(1, before))?.length).toBeLessThan(length / 100);
  });

  it('is not created after a restart or for a very large change', () => {
    expect(createPatch({ ...next, incarnation: 2 }, base)).toBeUndefined();
    expect(createPatch(recordOf(2, hex(4 * limits.hostPatchBytes)), base)).toBeUndefined();
  });

  it('needs no base if it is a duplicate or outdated', () => {
    expect(applyPatch(messageOf(patch), next)).toEqual(messageOf(patch, next));
    expect(applyPatch(messageOf(patch), recordOf(3, text))).toEqual(messageOf(patch));
  });

  it.each([
    ['has no base', patch, undefined],
    ['was made from another base with the same version', patch, recordOf(1, hex(4_000))],
    ['is empty', new Uint8Array(), base],
    ['is corrupt', new Uint8Array(50).fill(7), base],
    ['expands beyond the size limit', zstdCompressSync(new Uint8Array(limits.hostRecordBytes + 1)), base],
  ])('is refused if it %s', (_case, bytes, held) => {
    expect(applyPatch(messageOf(bytes), held)).toBeUndefined();
  });
});
