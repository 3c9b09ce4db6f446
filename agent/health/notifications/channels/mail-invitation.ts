import { messageOfError } from '../../../../protocol/errors.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { InvitationMailer } from '../../../foundation/users/api.ts';
import type { Origin } from '../core/layout.ts';
import type { Mailer } from './mailer.ts';

/** The inviter chooses no text, so that a team cannot send its own content from the mesh's address. */
export const invitationMailer =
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
