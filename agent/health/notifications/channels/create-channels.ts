import { messageOfError, ShoalError } from '../../../../protocol/errors.ts';
import type { MeshId } from '../../../../protocol/ids.ts';
import type { Message } from '../../../../protocol/messages/message.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { consoleUrlOf, isLoopbackAddress } from '../../../../protocol/public-origin.ts';
import { teamRecords } from '../../../foundation/access/records.ts';
import { catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import type { CatalogServices } from '../../../foundation/catalog/index.ts';
import { watchRecords } from '../../../foundation/catalog/watch-records.ts';
import type { Controllers } from '../../../foundation/lib/controllers/controller.ts';
import type { InvitationMailer } from '../../../foundation/users/api.ts';
import type { CertificateSource } from '../../../traffic/certificates/certificate-source.ts';
import type { NotificationsApi } from '../api.ts';
import { channelDeletion, channelView, isOrphan, smtpView } from '../core/channels.ts';
import type { Origin } from '../core/layout.ts';
import { headlineOf } from '../core/layout.ts';
import { channelIdOf, channelRecords, heartbeatRecord, STEWARD_KEY, smtpRecord } from '../records.ts';
import type { SendDeps } from '../send.ts';
import { channelPurpose, createSend } from '../send.ts';
import { defineHeartbeat, HEARTBEAT_PURPOSE } from './heartbeat.ts';
import type { Mailer, MailerDeps } from './mailer.ts';
import { createMailer, SMTP_PURPOSE } from './mailer.ts';

/** Lets the record of a new team arrive before its channel counts as an orphan. */
const ORPHAN_DELAY_MS = 5_000;
const testMessage = {
  id: 'test',
  state: 'firing',
  title: 'Test message',
  incidents: [{ id: 'test', kind: 'test', message: 'Test message from Shoal' }],
  notes: [],
} as const;

export interface ChannelsDeps extends SendDeps, MailerDeps, Pick<CatalogServices, 'steward'> {
  readonly meshId: MeshId;
  readonly controllers: Controllers;
  readonly certificates: Pick<CertificateSource, 'consoleName'>;
}

/** The inviter chooses no text, so that a team cannot send its own content from the mesh's address. */
const invitationMailer =
  (mailer: Mailer, originOf: () => Origin): InvitationMailer['mailInvitation'] =>
  async ({ path, team, createdBy, expiresAt }, { email, actor, ...chosen }) => {
    const { mesh, consoleUrl: known } = originOf();
    const consoleUrl = chosen.consoleUrl?.replace(/\/$/, '') ?? known;
    const failed = (reason: Message) => msg('channels.invitation-not-sent', { email, reason });
    if (consoleUrl === undefined) return failed(msg('channels.no-console-url'));
    const text = [
      `${createdBy} has invited you to ${team === undefined ? '' : `the team ${team} on `}Shoal (${mesh}).`,
      `Open this link to create your user:\n${consoleUrl}${path}`,
      `The link works once, until ${expiresAt}. If you did not expect it, you can ignore this e-mail.`,
    ].join('\n\n');
    const mail = { to: [email], subject: `[${mesh}] Your invitation to Shoal`, text };
    // The invitation exists by now, and only the response can carry its link, so no error may end the request.
    const failure = await mailer(mail, actor.role === 'admin' ? undefined : team).catch((error: unknown) => ({
      reason: messageOfError(error),
    }));
    return failure && failed(failure.reason);
  };

/** Creates everything that decides how a message leaves the mesh. */
export function createChannels(deps: ChannelsDeps) {
  const { catalog, cipher } = deps;
  const view = catalogViewOf(catalog);
  const channels = () => catalog.list(channelRecords.prefix()).map(({ value }) => value);

  function originOf(): Origin {
    const [address = '', name] = [deps.view.recordOf(deps.hostId)?.api, deps.certificates.consoleName()];
    const isKnown = address !== '' && !isLoopbackAddress(address);
    return {
      mesh: name ?? `mesh ${deps.meshId.slice(0, 8)}`,
      consoleUrl: isKnown ? consoleUrlOf(address, name) : undefined,
    };
  }

  const mailer = createMailer(deps);
  const send = createSend(deps, mailer, originOf);

  deps.controllers.define({
    name: 'team-channels',
    watches: [watchRecords(catalog, [teamRecords, channelRecords])],
    stewardKey: () => STEWARD_KEY,
    requires: ['synced'],
    debounceMs: ORPHAN_DELAY_MS,
    reconcile: () =>
      deps.steward.change(STEWARD_KEY, () =>
        channels().flatMap((each) => (isOrphan(view, each) ? channelDeletion(channelIdOf(each)) : [])),
      ),
  });

  const api: Pick<NotificationsApi, 'notifications' | 'notificationSettings'> & InvitationMailer = {
    notifications: {
      list: () => channels().flatMap((each) => (isOrphan(view, each) ? [] : channelView(each))),
      encrypt: (channelId, secret) => cipher.encrypt(secret, channelPurpose(channelId)),
      async test(name) {
        const channel = view.get(channelRecords.key(name));
        if (channel === undefined || isOrphan(view, channel))
          throw new ShoalError('not-found', msg('notifications.not-found', { name }));
        const failure = await send(channel, testMessage);
        if (failure !== undefined) throw new ShoalError('not-delivered', failure.message);
      },
    },
    notificationSettings: {
      get() {
        const [smtp, heartbeat] = [view.get(smtpRecord.key()), view.get(heartbeatRecord.key())];
        return {
          ...(smtp && { smtp: smtpView(smtp) }),
          ...(heartbeat && { heartbeat: { host: heartbeat.host, intervalMs: heartbeat.intervalMs } }),
        };
      },
      encrypt: (setting, secret) => cipher.encrypt(secret, setting === 'smtp' ? SMTP_PURPOSE : HEARTBEAT_PURPOSE),
      async testMail(to) {
        const subject = headlineOf(testMessage, originOf());
        const failure = await mailer({ to: [to], subject, text: testMessage.incidents[0].message });
        if (failure !== undefined) throw new ShoalError('not-delivered', failure.reason);
      },
      testHeartbeat: defineHeartbeat(deps),
    },
    mailInvitation: invitationMailer(mailer, originOf),
  };
  return { send, api };
}
