import type { DeliveryStatus } from '../../../protocol/schemas/health/delivery.ts';
import type { ChannelRecord } from '../../../protocol/schemas/health/notification.ts';

/** What routes use of the notifications module. */
export interface NotificationsApi {
  readonly notifications: {
    deliveryOf(channel: Pick<ChannelRecord, 'name' | 'team' | 'createdAt'>): DeliveryStatus;
    /** Sends a test message from this host. @throws ShoalError not-delivered */
    test(channel: ChannelRecord): Promise<void>;
    /** @throws ShoalError not-delivered */
    testMail(to: string): Promise<void>;
    /** @throws ShoalError not-found, not-delivered */
    testHeartbeat(): Promise<void>;
  };
}
