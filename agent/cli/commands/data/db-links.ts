import type { Command } from 'commander';
import { LINK_VARIABLE_PATTERN } from '../../../../protocol/data/link-variables.ts';
import { exitCodes } from '../../../../protocol/errors.ts';
import type { LinkResult } from '../../../../protocol/schemas/data/database-link.ts';
import { CliError, usageError } from '../../cli-error.ts';
import { type Handle, positionals } from '../../command-module.ts';
import { type DetachFlag, withDetachFlag } from '../../flags/detach.ts';
import { option } from '../../flags/option.ts';
import { followRestarts } from '../../follow-restarts.ts';
import { parseApp, parseDatabase, parseName } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { printNotices } from '../../stack/print-notices.ts';

interface LinkFlags extends DetachFlag {
  readonly env?: string;
  readonly forReads?: boolean;
  readonly replace?: boolean;
  readonly restart: boolean;
}

/** Adds `shoal db link` and `shoal db unlink`. */
export function addLinkCommands(db: Command, handle: Handle): void {
  const add = (name: string, description: string, envHelp: string) =>
    withDetachFlag(
      db
        .command(name)
        .description(description)
        .argument('<stack/database>')
        .argument('<target>', 'A stack, or one app as STACK/APP')
        .addOption(option('--env <variable>', envHelp, parseVariable))
        .option('--no-restart', 'Leave running containers as they are'),
    );
  handle(
    add(
      'link',
      "Give a stack or an app a database's connection string, and access to it",
      'The variable that gets the connection string (default: DATABASE_URL, REDIS_URL or MONGO_URL)',
    )
      .option('--for-reads', 'Connect to the standbys, if it is highly available (default variable: DATABASE_READ_URL)')
      .option('--replace', 'Take the variable although it already has a value'),
    link,
  );
  handle(
    add('unlink', 'Remove the link of a stack or an app to a database', 'Remove only the link with this variable'),
    unlink,
  );
}

/** The error does not repeat the text, because it may be `NAME=VALUE`. */
function parseVariable(text: string): string {
  if (new RegExp(LINK_VARIABLE_PATTERN).test(text)) return text;
  throw usageError(
    "invalid --env: expected the name of a variable, with letters, digits and '_', such as DATABASE_URL",
  );
}

function requestOf({ env, restart }: LinkFlags, args: readonly string[]) {
  const [database, target] = positionals(args);
  const to = target.includes('/') ? parseApp(target) : { stack: parseName(target, 'stack') };
  return { params: parseDatabase(database), body: { ...to, env, restart } };
}

async function link(session: Session, flags: LinkFlags, args: readonly string[]): Promise<void> {
  const { params, body } = requestOf(flags, args);
  const result = await (await session.api()).call('linkDatabase', {
    params,
    body: { ...body, replace: flags.replace, forReads: flags.forReads },
  });
  await report(session, flags, result, `${args[1]} gets ${variablesOf(result)} from database ${args[0]}`);
}

async function unlink(session: Session, flags: LinkFlags, args: readonly string[]): Promise<void> {
  const result = await (await session.api()).call('unlinkDatabase', requestOf(flags, args));
  await report(session, flags, result, `${args[1]} no longer gets ${variablesOf(result)} from database ${args[0]}`);
}

const variablesOf = ({ links }: LinkResult): string => links.map(({ env }) => env).join(', ');

async function report(session: Session, flags: DetachFlag, result: LinkResult, outcome: string): Promise<void> {
  const stack = result.links[0]?.stack ?? '';
  session.info(outcome);
  printNotices(session, result.notices);
  const failures = await followRestarts(session, flags, stack, result.restarts ?? []);
  if (session.options.json === true) session.json(result);
  if (failures.length > 0)
    throw new CliError(exitCodes.failed, 'the link was changed, but not every app was restarted', {
      lines: failures,
      next: `shoal restart ${stack}/APP`,
    });
}
