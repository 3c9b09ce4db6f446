import type { Command } from 'commander';
import { usageError } from '../../cli-error.ts';
import type { CommandModule, Handle } from '../../command-module.ts';
import { systemReason } from '../../local-file.ts';

interface McpFlags {
  readonly write?: boolean;
  readonly directory?: string;
}

const HELP = `
A coding agent's client starts this command, and talks to it over stdin and stdout. It uses your login, which the API restricts:
the agent gets no secret, deletes nothing, and confirms no plan.
With --write, the code that it deploys can still read the secrets of its app, and print them. For example:
  claude mcp add shoal -- shoal mcp --write`;

export const mcpCommands: CommandModule = { add: addMcp };

function addMcp(program: Command, handle: Handle): void {
  const mcp = program
    .command('mcp')
    .description('Serve tools to a coding agent over the Model Context Protocol')
    .option('--write', 'Also let it plan, deploy and roll back stacks')
    .option('--directory <path>', 'The project that it may deploy (default: the working directory)')
    .addHelpText('after', HELP);
  handle<McpFlags>(mcp, async (session, { write, directory }) => {
    try {
      if (directory !== undefined) process.chdir(directory);
    } catch (error) {
      throw usageError(`--directory: cannot use ${directory}: ${systemReason(error)}`);
    }
    // The SDK is large, so only this command loads it.
    await (await import('../../mcp/server.ts')).serve(session, write ? 'deploy' : 'read');
  });
}
