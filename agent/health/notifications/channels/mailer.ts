import Type from 'typebox';
import type { HostId } from '../../../../protocol/ids.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { channelLimits } from '../../../../protocol/schemas/health/notification.ts';
import { smtp } from '../../../../protocol/schemas/health/notification-settings.ts';
import { formatDuration } from '../../../../protocol/units.ts';
import type { CatalogServices } from '../../../foundation/catalog/index.ts';
import type { MeshView } from '../../../foundation/hosts/mesh-view.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { defineCall } from '../../../foundation/mesh/define-call.ts';
import { decryptSecrets } from '../../../foundation/resources/secrets.ts';
import { STEWARD_KEY } from '../../problems/records.ts';
import { smtpRecord } from '../records.ts';
import type { Mail, SendMail } from '../send-mail.ts';

const HOUR_MS = 3_600_000;

/** Counts a team's recipients on the steward, or gives them back. The response is 0, or the milliseconds until they fit. */
const countCall = defineCall('notifications.count-mail', {
  request: Type.Object({
    team: Name,
    count: Type.Integer({ minimum: -channelLimits.recipients, maximum: channelLimits.recipients }),
  }),
  response: Type.Number({ minimum: 0, maximum: HOUR_MS }),
  timeoutMs: 5_000,
});

/** Sends an e-mail through the mesh's SMTP server, within the limit of `team`. Returns undefined on success. */
export type Mailer = (
  mail: Mail,
  team?: string,
) => Promise<
  | {
      readonly reason: Message;
      readonly retryAfterMs?: number;
      readonly isPartial?: boolean;
      readonly isRejected?: boolean;
    }
  | undefined
>;

export interface MailerDeps extends Pick<CatalogServices, 'catalog' | 'cipher' | 'calls'> {
  readonly hostId: HostId;
  readonly view: MeshView;
  readonly clock: Clock;
  readonly sendMail: SendMail;
}

export function createMailer({ catalog, cipher, calls, hostId, view, clock, sendMail }: MailerDeps): Mailer {
  const hours = new Map<string, { used: number; readonly endMs: number }>();
  calls.serve(countCall, ({ team, count }) => {
    const nowMs = clock.monotonicMs();
    for (const [each, { endMs }] of hours) if (endMs <= nowMs) hours.delete(each);
    const hour = hours.get(team) ?? { used: 0, endMs: nowMs + HOUR_MS };
    if (hour.used + count > channelLimits.teamMailsPerHour) return Math.min(hour.endMs - nowMs, HOUR_MS);
    hour.used = Math.max(0, hour.used + count);
    hours.set(team, hour);
    return 0;
  });

  /** One host counts, so that a team gains nothing by using the API of each host. */
  async function count(team: string | undefined, recipients: number): Promise<number> {
    if (team === undefined) return 0;
    return await calls.call(view.stewardOf(STEWARD_KEY) ?? hostId, countCall, { team, count: recipients });
  }

  return async (mail, team) => {
    const record = catalog.get(smtpRecord.key())?.value;
    if (record === undefined) return { reason: msg('channels.no-smtp') };
    const server = { ...record, ...decryptSecrets(cipher, smtp, record) };
    const retryAfterMs = await count(team, mail.to.length);
    if (retryAfterMs > 0) {
      const params = { team: team ?? '', max: channelLimits.teamMailsPerHour, wait: formatDuration(retryAfterMs) };
      return { reason: msg('channels.team-mail-limit', params), retryAfterMs };
    }
    const failure = await sendMail(server, mail);
    // Retries during an outage of the server must not use up the limit.
    if (failure?.stage === 'server') await count(team, -mail.to.length);
    if (failure === undefined) return undefined;
    const { reason, stage } = failure;
    return { reason, isPartial: stage === 'partly-delivered', isRejected: stage === 'message' };
  };
}
