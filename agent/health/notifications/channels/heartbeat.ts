import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { heartbeat } from '../../../../protocol/schemas/health/notification-settings.ts';
import { watchRecords } from '../../../foundation/catalog/watch-records.ts';
import type { Controllers } from '../../../foundation/lib/controllers/controller.ts';
import { notFound } from '../../../foundation/resources/core/items.ts';
import { decryptSecrets } from '../../../foundation/resources/secrets.ts';
import { STEWARD_KEY } from '../../problems/records.ts';
import { readResponse } from '../core/read-response.ts';
import { heartbeatRecord } from '../records.ts';
import type { SendDeps } from '../send.ts';

/**
 * Requests the URL of an outside monitor at each interval, from the host that also sends the notifications.
 *
 * @returns a function that sends one heartbeat now. It throws ShoalError not-found or not-delivered
 */
export function defineHeartbeat(deps: SendDeps & { readonly controllers: Controllers }): () => Promise<void> {
  const { catalog, cipher, clock, postWebhook } = deps;
  const settings = () => catalog.get(heartbeatRecord.key())?.value;

  async function beat(): Promise<void> {
    const record = settings();
    if (record === undefined) throw new ShoalError('not-found', notFound(heartbeat));
    const { url } = decryptSecrets(cipher, heartbeat, record);
    // This is a GET, because Uptime Kuma 1 accepts no other method.
    const response = await postWebhook({ url });
    const failure = 'reason' in response ? response : readResponse({}, { ...response, url, nowMs: clock.nowMs() });
    if (failure) throw new ShoalError('not-delivered', msg('channels.heartbeat-failed', { reason: failure.reason }));
  }

  deps.controllers.define({
    name: 'heartbeat',
    watches: [watchRecords(catalog, [heartbeatRecord])],
    stewardKey: () => STEWARD_KEY,
    requires: ['synced', 'resumed'],
    retry: { firstMs: 5_000, maxMs: 30_000 },
    async reconcile() {
      const { intervalMs } = settings() ?? {};
      if (intervalMs === undefined) return;
      const dueMs = clock.monotonicMs() + intervalMs;
      await beat();
      return { requeueAfterMs: Math.max(0, dueMs - clock.monotonicMs()) };
    },
  });
  return beat;
}
