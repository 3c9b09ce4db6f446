import { messageOfError, ShoalError } from '../../../../protocol/errors.ts';
import type { MeshId } from '../../../../protocol/ids.ts';
import type { Message } from '../../../../protocol/messages/message.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { consoleUrlOf, isLoopbackAddress } from '../../../../protocol/traffic/public-origin.ts';
import type { Controllers } from '../../../foundation/lib/controllers/controller.ts';
import type { InvitationMailer } from '../../../foundation/users/api.ts';
import type { CertificateSource } from '../../../traffic/certificates/certificate-source.ts';
import type { NotificationsApi } from '../api.ts';
import type { Origin } from '../core/layout.ts';
import { headlineOf } from '../core/layout.ts';
import type { SendDeps } from '../send.ts';
import { createSend } from '../send.ts';
import { defineHeartbeat } from './heartbeat.ts';
import type { Mailer, MailerDeps } from './mailer.ts';
import { createMailer } from './mailer.ts';

const testMessage = {
  id: 'test',
  state: 'firing',
  title: 'Test message',
  incidents: [{ id: 'test', kind: 'test', message: 'Test message from Shoal' }],
  notes: [],
} as const;

export interface ChannelsDeps extends SendDeps, MailerDeps {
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
  function originOf(): Origin {
    const address = deps.view.recordOf(deps.hostId)?.api ?? '';
    const name = deps.certificates.consoleName();
    const isKnown = address !== '' && !isLoopbackAddress(address);
    return {
      mesh: name ?? `mesh ${deps.meshId.slice(0, 8)}`,
      consoleUrl: isKnown ? consoleUrlOf(address, name) : undefined,
    };
  }

  const mailer = createMailer(deps);
  const send = createSend(deps, mailer, originOf);

  const tests: Omit<NotificationsApi['notifications'], 'deliveryOf'> = {
    async test(channel) {
      const failure = await send(channel, testMessage);
      if (failure !== undefined) throw new ShoalError('not-delivered', failure.message);
    },
    async testMail(to) {
      const subject = headlineOf(testMessage, originOf());
      const failure = await mailer({ to: [to], subject, text: testMessage.incidents[0].message });
      if (failure !== undefined) throw new ShoalError('not-delivered', failure.reason);
    },
    testHeartbeat: defineHeartbeat(deps),
  };
  return { send, tests, mailInvitation: invitationMailer(mailer, originOf) };
}
