import type { Command } from 'commander';
import type { PowerVerb } from '../../../../protocol/schemas/stacks/stack-power.ts';
import { type CommandModule, type Handle, positionals } from '../../command-module.ts';
import { type DetachFlag, followOperation, withDetachFlag } from '../../flags/detach.ts';
import { parseAppFilter, STACK_OR_APP } from '../../parse/values.ts';
import type { Session } from '../../session.ts';

export const powerCommands: CommandModule = { add: addPower };

const DESCRIPTIONS = [
  ['stop', 'Stop the containers of a stack or an app until they are started again; data is kept'],
  ['start', 'Start the stopped containers of a stack or an app, and wait until they are healthy'],
] as const;

function addPower(program: Command, handle: Handle): void {
  for (const [verb, description] of DESCRIPTIONS) {
    const command = program.command(verb).description(description).argument('<stack|stack/app>', STACK_OR_APP);
    handle<DetachFlag>(withDetachFlag(command), (session, flags, args) =>
      actOnStack(session, flags, verb, positionals(args)[0]),
    );
  }
}

/** Starts, stops or restarts `STACK` or `STACK/APP`. The agent chooses the order of the apps. */
export async function actOnStack(session: Session, flags: DetachFlag, verb: PowerVerb, name: string): Promise<void> {
  const { stack = '', app } = parseAppFilter(name);
  const api = await session.api();
  const response = await api.send('actOnStack', { params: { stack, verb }, body: app ? { apps: [app] } : {} });
  await followOperation(session, flags, response, `${name}: nothing to do`);
}
