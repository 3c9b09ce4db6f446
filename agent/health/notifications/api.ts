import type { Alert } from '../../../protocol/schemas/health/alert.ts';
import type { NotificationChannel } from '../../../protocol/schemas/health/notification.ts';
import type { NotificationSettings } from '../../../protocol/schemas/health/notification-settings.ts';

/** What routes use of the notifications module. */
export interface NotificationsApi {
  /** Returns the current alerts of all teams. */
  alerts(): readonly Alert[];
  readonly notifications: {
    list(): readonly NotificationChannel[];
    encrypt(channelId: string, secret: string): string;
    /** Sends a test message from this host. @throws ShoalError not-found, not-delivered */
    test(channelId: string): Promise<void>;
  };
  readonly notificationSettings: {
    get(): NotificationSettings;
    encrypt(setting: keyof NotificationSettings, secret: string): string;
    /** @throws ShoalError not-delivered */
    testMail(to: string): Promise<void>;
    /** @throws ShoalError not-found, not-delivered */
    testHeartbeat(): Promise<void>;
  };
}
