import type { Command } from 'commander';
import { scopeOf } from '../../../../protocol/health/silence-scope.ts';
import type { Silence } from '../../../../protocol/schemas/health/silence.ts';
import { usageError } from '../../cli-error.ts';
import { type Handle, positionals } from '../../command-module.ts';
import { option } from '../../flags/option.ts';
import { parseApp, parseDuration } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { printableLine } from '../../view/format.ts';

interface SilenceFlags {
  readonly for: number;
  readonly reason: string;
  readonly app?: string;
  readonly stack?: string;
  readonly host?: string;
  readonly kind?: string;
  readonly all?: boolean;
  readonly team?: string;
}

const EXAMPLES = `
An alert must match all the options that you give.

Examples:
  shoal notify silence add --app shop/web --for 2h --reason "Migrating the database"
  shoal notify silence add --host h3 --kind disk.full --for 24h --reason "A new disk is ordered"`;

export function addSilences(notify: Command, handle: Handle): void {
  const silence = notify.command('silence').description('Stop sending some alerts for a time');
  handle(
    silence
      .command('add')
      .description('Silence alerts; those that still fire at the end are sent then')
      .addOption(option('--for <duration>', 'How long, up to 30 days', parseDuration).makeOptionMandatory())
      .requiredOption('--reason <text>', 'Why, for your colleagues')
      .option('--app <stack/app>', 'Alerts of this app')
      .option('--stack <name>', 'Alerts of this stack')
      .option('--host <host>', 'Alerts of this host, and those that its loss causes')
      .option('--kind <kind>', 'Alerts of this kind, such as app.down')
      .option('--all', 'All alerts, or all of the team')
      .option('--team <team>', 'Only alerts of this team (default: your only team, unless you are a mesh admin)')
      .addHelpText('after', EXAMPLES),
    addSilence,
  );
  handle(silence.command('ls').description('List the silences that have not ended'), listSilences);
  handle(silence.command('rm').description('End a silence now').argument('<id>'), removeSilence);
}

async function addSilence(session: Session, flags: SilenceFlags): Promise<void> {
  const { for: durationMs, reason, stack, host, kind: alertKind, team } = flags;
  if ((flags.all === true) === ((flags.app ?? stack ?? host ?? alertKind) !== undefined))
    throw usageError('specify either --all, or what to silence: --app, --stack, --host or --kind');
  if (flags.app !== undefined && stack !== undefined) throw usageError('specify either --app or --stack');
  const { stack: stackName, app } = flags.app === undefined ? { stack, app: undefined } : parseApp(flags.app);
  const api = await session.api();
  const created = await api.call('createSilence', {
    body: { durationMs, reason, team, stack: stackName, app, host, alertKind },
  });
  session.done(`silenced until ${created.expiresAt}: ${scopeOf(created) || 'all alerts'}`, created);
  const silenced = (await api.list('listProblems'))
    .flatMap((each) => [each, ...each.effects])
    .filter(({ silencedUntil }) => silencedUntil !== undefined);
  session.info(`current alerts that are silenced: ${silenced.length}`);
  session.suggest(`to end it early: shoal notify silence rm ${created.id}`);
}

async function listSilences(session: Session): Promise<void> {
  const api = await session.api();
  session.table<Silence>(
    [
      { title: 'ID', cell: ({ id }) => id },
      { title: 'ALERTS', cell: (silence) => scopeOf(silence) || 'all' },
      { title: 'UNTIL', cell: ({ expiresAt }) => expiresAt },
      { title: 'BY', cell: ({ createdBy }) => createdBy },
      { title: 'REASON', cell: ({ reason }) => printableLine(reason) },
    ],
    await api.list('listSilences'),
    ({ id }) => id,
    'no silences',
  );
}

async function removeSilence(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const [silence] = positionals(args);
  const api = await session.api();
  await api.call('deleteSilence', { params: { silence } });
  session.done(`silence ${silence} removed`);
}
