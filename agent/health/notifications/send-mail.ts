import { connect, isIPv6 } from 'node:net';
import { addAbortSignal } from 'node:stream';
import { rootCertificates } from 'node:tls';
import { type AllowList, allowsDestination } from '../../../protocol/foundation/egress.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import type { TypeOf } from '../../../protocol/resources/resource.ts';
import type { smtp } from '../../../protocol/schemas/health/notification-settings.ts';
import { addressesOf } from '../../foundation/access/destination.ts';

const STEP_TIMEOUT_MS = 10_000;
const TIMEOUT_MS = 25_000;
const REASON_LENGTH_MAX = 200;

export interface Mail {
  readonly to: readonly string[];
  readonly subject: string;
  readonly text: string;
  /** The allow-list of the team that sends it, which must contain the server. */
  readonly allowList?: AllowList | undefined;
}

interface MailFailure {
  readonly reason: Message;
  /** How far the attempt got. At `server`, no recipient has been named to the server yet. At `message`, the text was refused with a 5xx. */
  readonly stage: 'server' | 'recipients' | 'message' | 'partly-delivered';
}

/** Hands one e-mail to an SMTP server. Returns undefined if it was accepted for all recipients. */
export type SendMail = (server: TypeOf<typeof smtp, 'values'>, mail: Mail) => Promise<MailFailure | undefined>;

/** The fields that nodemailer adds to an error. */
interface SmtpError {
  readonly message: string;
  readonly code?: string | undefined;
  readonly command?: string | undefined;
  readonly response?: string | undefined;
  readonly responseCode?: number | undefined;
}

/** Any address is allowed, including a relay on loopback, because only mesh admins set the server. */
export const sendMail: SendMail = async (server, { to, subject, text, allowList }) => {
  const { host, port, security, from, username, password = '', caPem } = server;
  if (allowList !== undefined && !(await addressesOf(host)).some((each) => allowsDestination(allowList, each, port)))
    return { stage: 'server', reason: msg('access.destination-not-listed', { host, port: String(port) }) };
  const { createTransport } = await import('nodemailer');
  // The library's timeouts are for each step. Only a socket of our own limits the whole exchange.
  const socket = addAbortSignal(AbortSignal.timeout(TIMEOUT_MS), connect({ host, port }));
  try {
    await new Promise((done, fail) => socket.once('connect', done).on('error', fail));
    const { rejected, rejectedErrors } = await createTransport({
      host,
      port,
      connection: socket,
      secure: security === 'tls',
      requireTLS: security === 'starttls',
      ignoreTLS: security === 'none',
      ...(caPem !== undefined && { tls: { ca: [...rootCertificates, caPem] } }),
      ...(username !== undefined && { auth: { user: username, pass: password } }),
      greetingTimeout: STEP_TIMEOUT_MS,
    }).sendMail({
      from: { name: 'Shoal', address: from },
      to: [...to],
      subject,
      text,
      // Prevents out-of-office replies (RFC 3834).
      headers: { 'Auto-Submitted': 'auto-generated' },
    });
    if (rejected.length === 0) return undefined;
    const reason = reasonOf(rejectedErrors?.[0] ?? { message: '' });
    return { stage: 'partly-delivered', reason: msg('channels.smtp-recipients', { recipients: rejected, reason }) };
  } catch (error) {
    return failureOf(error as SmtpError, `${isIPv6(host) ? `[${host}]` : host}:${port}`, to);
  } finally {
    socket.destroy();
  }
};

const reasonOf = ({ response, message, code = '' }: SmtpError): string =>
  (code === 'ABORT_ERR' ? 'ETIMEDOUT' : (response ?? message) || code)
    // Node.js adds advice about its own flags.
    .replace(/; if the root CA.*/, '')
    // This advice is for those who run Node.js themselves.
    .replace(/; if the root CA is installed locally.*/, '')
    .replace(/\s+/g, ' ')
    .trim()
    .slice(0, REASON_LENGTH_MAX);

function failureOf(error: SmtpError, server: string, recipients: readonly string[]): MailFailure {
  const { code, command, message, responseCode } = error;
  const params = { server, reason: reasonOf(error) };
  const ofServer = (reason: Message): MailFailure => ({ stage: 'server', reason });
  if (/must issue a starttls/i.test(message)) return ofServer(msg('channels.smtp-tls', params));
  // 530 means that a login is required (RFC 4954).
  if (code === 'EAUTH' || responseCode === 530) return ofServer(msg('channels.smtp-login', params));
  if (command === 'RCPT TO')
    return { stage: 'recipients', reason: msg('channels.smtp-recipients', { recipients, reason: params.reason }) };
  if (code === 'EMESSAGE' && (responseCode ?? 0) >= 500)
    return { stage: 'message', reason: msg('channels.smtp-sender', params) };
  if (code === 'EENVELOPE' || code === 'EMESSAGE')
    return { stage: command === 'MAIL FROM' ? 'server' : 'recipients', reason: msg('channels.smtp-sender', params) };
  if (/certificate/i.test(message)) return ofServer(msg('channels.smtp-certificate', params));
  if (code === 'ETLS' || /SSL routines/.test(message)) return ofServer(msg('channels.smtp-tls', params));
  return ofServer(msg('channels.smtp-unreachable', params));
}
