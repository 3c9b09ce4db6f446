import { randomBytes } from 'node:crypto';
import { vi } from 'vitest';
import { currentCopy } from '../../../../agent/storage/volumes/core/copies.ts';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';

/** Returns the content of a file that fills about this many packs of the fake restic. */
export const textOfPacks = (packs: number): string => randomBytes(packs * 128 * 1024).toString('hex');

/** Makes a host report this size for each volume, and waits until the catalog has it for one of the stack `shop`. */
export async function reportSize(mesh: MemoryMesh, host: MemoryHost, volume: string, sizeBytes: number): Promise<void> {
  vi.spyOn(host.volumeFiles, 'measure').mockResolvedValue({ sizeBytes, isEmpty: false });
  const isKnownTo = ({ platform }: MemoryHost) =>
    currentCopy(platform.resources.view, 'shop', volume)?.sizeBytes === sizeBytes;
  await mesh.until('the size', () => mesh.running.every(isKnownTo), 120_000);
}
