import type { Command } from 'commander';
import type { ApiEvent } from '../../../../protocol/api-client.ts';
import { exitCodes } from '../../../../protocol/errors.ts';
import { CliError } from '../../cli-error.ts';
import { reconnecting } from '../../client/reconnect.ts';
import type { CommandModule, Handle } from '../../command-module.ts';
import type { Session } from '../../session.ts';
import { untilInterrupt } from '../../until-interrupt.ts';
import { printableLine } from '../../view/format.ts';

type Changes = ApiEvent<'watchChanges'>['data'];

export const changesCommands: CommandModule = { parent: 'event', add: addChanges };

function addChanges(parent: Command, handle: Handle): void {
  handle(
    parent
      .command('changes')
      .description('Stream change notifications; the first one lists all topics')
      .option('--topic <topic>', 'Filter by topic, such as hosts, containers, apps or operations'),
    watchChanges,
  );
}

async function watchChanges(session: Session, flags: { readonly topic?: string }): Promise<void> {
  const api = await session.api();
  await untilInterrupt(session, async () => {
    for await (const { event, data: changes } of reconnecting(() => api.stream('watchChanges'), session.signal)) {
      if (event !== 'changes') continue;
      if (flags.topic !== undefined && !changes.topics.includes(flags.topic)) continue;
      if (session.options.json === true) session.jsonLine(changes);
      else if (session.options.quiet === true) session.print(changes.topics.join(' '));
      else session.print(printableLine(lineOf(changes)));
    }
    throw new CliError(exitCodes.unreachable, 'lost the change stream and could not reconnect', {
      next: 'shoal status',
    });
  });
}

const lineOf = ({ topics, hostName, alive, members, isolated }: Changes): string =>
  `${hostName} sees ${alive}/${members}${isolated ? ', isolated' : ''}  ${topics.join(' ')}`;
