import { expect, it } from 'vitest';
import { verifyOperation } from '../../../../agent/images/registry/image-operations.ts';
import { verifyBlobs } from '../../../../agent/images/registry/image-tasks.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { EngineFixture } from '../../foundation/operations/engine-fixture.ts';

it('an image operation fits in its record, even if a thousand hosts with long names report long errors', async () => {
  const hosts = Array.from({ length: limits.members }, (_, at) => ({
    hostId: `${'1'.repeat(48)}${String(1_000 + at).replaceAll('0', 'a')}`,
    name: `h${at}`.padEnd(63, 'x'),
  }));
  const engine = new EngineFixture(verifyOperation, { input: { hosts } });
  engine.startHost().serve(verifyBlobs, async () => {
    throw new ShoalError('blob-unknown', msg('images.blobs-lost', { digests: 'é'.repeat(1_024) }));
  });
  await engine.start(1_000);
  expect(engine.record.problem?.detail).toMatch(
    /^1000 of 1000 hosts failed.\nh0x+: Found corrupt.*\nand 980 more hosts$/s,
  );
  expect(engine.shown).toMatchObject({ done: 10, total: 10 });
  expect(engine.largestBytes).toBeLessThan(limits.recordBytes);
});
