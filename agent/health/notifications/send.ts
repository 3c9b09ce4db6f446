import { type Message, msg } from '../../../protocol/messages/message.ts';
import { pathOf } from '../../../protocol/resources/resource.ts';
import type { ChannelRecord } from '../../../protocol/schemas/health/notification.ts';
import { notificationChannels } from '../../../protocol/schemas/health/notification.ts';
import { allowListOf } from '../../foundation/access/core/allow-lists.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { isOrphanItem } from '../../foundation/resources/core/items.ts';
import { decryptSecrets } from '../../foundation/resources/secrets.ts';
import type { Mailer } from './channels/mailer.ts';
import { TELEGRAM_URL, webhookFormats } from './channels/webhook-formats.ts';
import type { Notification } from './core/incidents.ts';
import { headlineOf, mailTextOf, type Origin } from './core/layout.ts';
import { readResponse } from './core/read-response.ts';
import type { PostWebhook } from './post-webhook.ts';

interface SendFailure {
  /** Names the channel, the reason and what to change. It contains no secret. */
  readonly message: Message;
  /** The receiver or a rate limit asks for this pause before the next attempt. At most an hour. */
  readonly retryAfterMs?: number;
  /** Some recipients of an e-mail have it and the others were refused. Report this, and do not send it again. */
  readonly isPartial?: boolean;
  /** The receiver is up and has refused for good, possibly because of the text. */
  readonly isRejected?: boolean;
}

/**
 * Makes one attempt to deliver a notification in the channel's format, and returns undefined on success.
 * A JSON webhook gets `{id, state, title, notes, incidents}`. In a resolved message, `incidents` is empty and `resolved` lists them,
 * so that a receiver can take each item of `incidents` for a new failure.
 */
export type Send = (channel: ChannelRecord, notification: Notification) => Promise<SendFailure | undefined>;

export interface SendDeps extends Pick<CatalogServices, 'catalog' | 'cipher'> {
  readonly clock: Clock;
  readonly postWebhook: PostWebhook;
}

export function createSend(
  { catalog, cipher, clock, postWebhook }: SendDeps,
  mailer: Mailer,
  originOf: () => Origin,
): Send {
  const view = catalogViewOf(catalog);

  async function attempt(channel: ChannelRecord, notification: Notification): ReturnType<Mailer> {
    const { team, format, recipients = [] } = channel;
    if (isOrphanItem(view, channel)) return { reason: msg('access.not-found', { kind: 'team', name: team ?? '' }) };
    const allowList = allowListOf(view, 'team', team);
    const origin = originOf();
    if (format === 'email') {
      const text = mailTextOf(notification, origin);
      return await mailer({ to: recipients, subject: headlineOf(notification, origin), text, allowList }, team);
    }
    const secrets = decryptSecrets(cipher, notificationChannels, channel);
    const url = secrets.url ?? secrets.botServer ?? TELEGRAM_URL;
    const secret = secrets.botToken ?? secrets.accessToken ?? secrets.signingSecret;
    const nowMs = clock.nowMs();
    const request = webhookFormats[format].request({ ...channel, url, secret, notification, origin, nowMs });
    const response = await postWebhook({ ...request, ...(team !== undefined && { team: { allowList } }) });
    return 'reason' in response ? response : readResponse(webhookFormats[format], { ...response, url, secret, nowMs });
  }

  return async (channel, notification) => {
    const failure = await attempt(channel, notification);
    if (failure === undefined) return undefined;
    const { reason, ...rest } = failure;
    const params = { name: pathOf(channel), reason };
    return {
      ...rest,
      message: rest.isPartial ? msg('channels.partly-delivered', params) : msg('channels.failed', params),
    };
  };
}
