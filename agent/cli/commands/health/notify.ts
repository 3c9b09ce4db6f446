import { type Command, Option } from 'commander';
import { type ChannelFormat, channelFormatNames, detectFormat } from '../../../../protocol/channel-formats.ts';
import { usageError } from '../../cli-error.ts';
import { type CommandModule, type Handle, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { option, repeatable } from '../../flags/option.ts';
import { parseName, wholeNumber } from '../../parse/values.ts';
import { readPassword } from '../../read-password.ts';
import type { Session } from '../../session.ts';
import { printableLine } from '../../view/format.ts';
import { addAlerts } from './alerts.ts';
import { addHeartbeat, addSmtp, readUrl } from './notify-settings.ts';
import { addSilences } from './silences.ts';

interface TeamFlag {
  readonly team?: string;
}

interface ChannelFlags extends TeamFlag {
  readonly format?: ChannelFormat;
  readonly slack?: boolean;
  readonly urlFile?: string;
  readonly secretFile?: string;
  readonly to?: string[];
  readonly chatId?: string;
  readonly topicId?: number;
  readonly priority?: number;
}

const SET_EXAMPLES = `
Examples:
  shoal notify set ops --url-file webhook-url.txt
  shoal notify set oncall --to ann@example.com --to bob@example.com
  shoal notify set phone --chat-id=-1001234567890 --secret-file bot-token.txt`;

export const notifyCommands: CommandModule = {
  add: addNotify,
  listings: [{ command: 'notify ls', collections: ['notification-channels'] }],
};

function addNotify(program: Command, handle: Handle): void {
  const notify = program.command('notify').description('Send alerts by e-mail, to chat services or to webhooks');
  addAlerts(notify, handle);
  addSilences(notify, handle);
  const onChannel = (name: string, description: string) =>
    notify
      .command(name)
      .description(description)
      .argument('<name>')
      .option('--team <team>', 'Team that owns the channel (default: the mesh admins)');
  handle(notify.command('ls').description('List notification channels'), listChannels);
  handle(
    onChannel('set', 'Create or replace a notification channel')
      .addOption(
        new Option('--format <format>', 'Message format (default: detected from the URL, --to or --chat-id)').choices(
          channelFormatNames,
        ),
      )
      .addOption(new Option('--slack', 'Same as --format slack').conflicts('format'))
      .option('--url-file <file>', "File that contains the webhook URL ('-' for stdin)")
      .option(
        '--secret-file <file>',
        "File with Telegram's bot token, ntfy's access token, or the signing secret of DingTalk or Feishu ('-' for stdin)",
      )
      .addOption(repeatable('--to <address>', 'E-mail recipient'))
      .option('--chat-id <id>', 'Telegram chat: its number, or @name of a public channel')
      .addOption(option('--topic-id <id>', 'Topic in the Telegram chat', wholeNumber('topic id', 1, 2 ** 31 - 1)))
      .addOption(option('--priority <1-5>', 'Priority of alerts on ntfy (default: 4)', wholeNumber('priority', 1, 5)))
      .addHelpText('after', SET_EXAMPLES),
    setChannel,
  );
  handle(onChannel('test', 'Send a test notification'), testChannel);
  handle(withConfirmFlags(onChannel('rm', 'Remove a notification channel')), removeChannel);
  addSmtp(notify, handle);
  addHeartbeat(notify, handle);
}

async function listChannels(session: Session): Promise<void> {
  const api = await session.api();
  session.table(
    [
      { title: 'NAME', cell: ({ name }) => name },
      { title: 'FORMAT', cell: ({ format }) => format },
      { title: 'TO', cell: ({ host, recipients, chatId }) => recipients?.join(',') ?? chatId ?? host },
      { title: 'TEAM', cell: ({ team }) => team ?? '-' },
      { title: 'QUEUED', cell: ({ delivery }) => String(delivery?.queued ?? 0), isNumber: true },
      { title: 'PROBLEM', cell: ({ delivery }) => printableLine(delivery?.failure?.detail ?? '-') },
    ],
    await api.list('listNotificationChannels'),
    ({ name }) => name,
    'no notification channels; to create one: shoal notify set NAME --url-file FILE',
  );
}

async function setChannel(session: Session, flags: ChannelFlags, args: readonly string[]): Promise<void> {
  const { team, urlFile, secretFile, to: recipients, chatId, topicId, priority } = flags;
  const channel = parseName(positionals(args)[0], 'channel');
  if ((urlFile ?? recipients ?? chatId) === undefined)
    throw usageError('specify --url-file for a webhook, --to for e-mail, or --chat-id for Telegram');
  if (urlFile === '-' && secretFile === '-')
    throw usageError('--url-file and --secret-file cannot both read standard input');
  const url = urlFile && (await readUrl(session, urlFile));
  const secret = secretFile && (await readPassword(session, secretFile, '--secret-file'));
  const settings = { url, secret, recipients, chatId, topicId, priority };
  const format = flags.slack ? 'slack' : (flags.format ?? detectFormat(settings));
  const api = await session.api();
  const body = { ...settings, format };
  const saved = await api.call('putNotificationChannel', { params: { channel }, query: { team }, body });
  session.done(`channel ${channel} saved, with the format ${format}`, saved);
  session.suggest(`shoal notify test ${channel}${team === undefined ? '' : ` --team ${team}`}`);
}

async function testChannel(session: Session, { team }: TeamFlag, args: readonly string[]): Promise<void> {
  const [channel] = positionals(args);
  const api = await session.api();
  await api.call('testNotificationChannel', { params: { channel }, query: { team } });
  session.done(`test notification delivered to ${channel}`);
}

async function removeChannel(session: Session, flags: ConfirmFlags & TeamFlag, args: readonly string[]): Promise<void> {
  const [channel] = positionals(args);
  await confirm(session, flags, channel, `This stops notifications to ${channel}.`);
  const api = await session.api();
  await api.call('deleteNotificationChannel', { params: { channel }, query: { team: flags.team } });
  session.done(`channel ${channel} removed`);
}
