import type { AccessTokenRecord } from '../../../protocol/schemas/foundation/user.ts';
import { type Catalog, catalogViewOf } from '../catalog/catalog.ts';
import { ifReadable } from '../catalog/core/reading.ts';
import { timestamp } from '../catalog/core/verdict.ts';
import type { Clock } from '../lib/clock.ts';
import type { Log } from '../lib/log.ts';
import { isFirstLateUse } from './core/token-expiry.ts';
import { tokenUseRecords } from './records.ts';

/** After a failed write, uses are ignored for this long, so that a full disk does not cost every request a write. */
const RETRY_MS = 60_000;

interface TokenUseDeps {
  readonly catalog: Catalog;
  readonly clock: Clock;
  readonly log: Log;
}

/** Returns a function that stores that a token is in use shortly before it expires. No request waits for that write. */
export function recordTokenUses({ catalog, clock, log }: TokenUseDeps): (token: AccessTokenRecord) => void {
  const records = catalogViewOf(catalog);
  const writing = new Set<string>();
  let retryAtMs = -Infinity;

  async function store(id: string): Promise<void> {
    writing.add(id);
    try {
      const value = { id, usedAt: timestamp({ nowMs: clock.nowMs() }) };
      await catalog.commit(catalog.draft([{ key: tokenUseRecords.key(id), value }]));
    } catch (error) {
      retryAtMs = clock.monotonicMs() + RETRY_MS;
      log.warn({ error, token: id }, 'cannot store that a token is in use; a later use will try again');
    } finally {
      writing.delete(id);
    }
  }

  return (token) => {
    const canWrite = !writing.has(token.id) && clock.monotonicMs() >= retryAtMs;
    if (canWrite && ifReadable(() => isFirstLateUse(records, token, clock.nowMs()), false)) void store(token.id);
  };
}
