/** English templates for the messages of `agent/health/notifications/channels`. */
export const channels = {
  'channels.invalid-url': 'the URL must be a valid http:// or https:// URL',
  'channels.invalid-bot-token': 'a Telegram bot token has the form 123456:ABC-DEF; copy it from BotFather',
  'channels.ntfy-topic-required': 'an ntfy URL must end with the topic, as in https://ntfy.sh/TOPIC',
  'channels.failed': 'cannot deliver to notification channel {name}: {reason}',
  'channels.partly-delivered': 'notification channel {name} reached only some recipients: {reason}',
  'channels.address-refused': '{reason} (ADDRESS_NOT_ALLOWED)',
  'channels.unreachable': 'cannot reach {host} ({code}); check the URL and the receiver',
  'channels.refused': '{host} responded with {response}; check the URL, the token or secret, and the receiver',
  'channels.throttled': '{host} is limiting the rate of messages ({response}); try again in {wait}',
  'channels.team-mail-limit': 'team {team} has reached its limit of {max} e-mails per hour; try again in {wait}',
  'channels.no-smtp': 'the mesh has no SMTP server; a mesh admin can set one with `shoal setting set smtp`',
  'channels.smtp-port-in-host': 'the SMTP host must be a name or an address; give the port separately',
  'channels.smtp-clear-text':
    'without TLS, the password would be sent in clear text; use STARTTLS or TLS, or allow it with `shoal setting set smtp --allow-clear-text-login`',
  'channels.smtp-unreachable':
    'the SMTP server {server} does not respond ({reason}); check its host, its port and the firewall. Port 465 needs the security setting tls',
  'channels.smtp-certificate':
    'the certificate of the SMTP server {server} is not trusted ({reason}); use the name in its certificate, and give a private CA with `shoal setting set smtp --ca-file`',
  'channels.smtp-tls':
    'cannot start TLS with the SMTP server {server} ({reason}); check its security setting: usually starttls on port 587, and tls on port 465',
  'channels.smtp-login':
    'the SMTP server {server} did not accept the login ({reason}); check the user name and the password',
  'channels.smtp-sender':
    'the SMTP server {server} refused the sender or the message ({reason}); check the sender address',
  'channels.smtp-recipients':
    'the SMTP server refused {recipients} ({reason}); check the addresses, and that the server relays to them',
  'channels.no-console-url':
    "the console's address is not known; let the agents listen on HTTPS, or give it with `shoal user invite --url`",
  'channels.console-url-for-admins':
    "only a mesh admin can choose the console's URL in an e-mail; leave it out, or send the link yourself",
  'channels.invitation-not-sent': 'the invitation was not sent to {email}: {reason}',
  'channels.heartbeat-failed': 'cannot send the heartbeat: {reason}',
} as const;
