import { it } from 'vitest';
import { CRITICAL, expectNoHarm } from './expect-no-harm.ts';

it('deletes nothing, opens nothing and stops no other stack while a record is unreadable', { timeout: 600_000 }, () =>
  expectNoHarm(CRITICAL),
);
