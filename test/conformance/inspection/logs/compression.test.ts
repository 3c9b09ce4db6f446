import { execFileSync, spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { expect, it } from 'vitest';
import { compressSegment, pooledZstd } from '../../../../agent/inspection/logs/history/compression.ts';

const MiB = 1024 ** 2;

if (spawnSync('zstd', ['-V']).status === 0) {
  it('the zstd program reads a compressed log file', async () => {
    const noise = randomBytes(MiB);
    const input = await compressSegment(pooledZstd, noise);
    expect(execFileSync('zstd', ['-dc'], { input, maxBuffer: 2 * MiB }).equals(noise)).toBe(true);
  });
} else {
  it.todo('reading a compressed log file with the zstd program: it needs zstd');
}
