import { Argument, type Command } from 'commander';
import { type CommandModule, type Handle, positionals } from '../../command-module.ts';
import { bashCompletion, fishCompletion, zshCompletion } from '../../completion.ts';

const SCRIPTS = { bash: bashCompletion, zsh: zshCompletion, fish: fishCompletion } as const;

const INSTALL_HELP = `
To install the script:
  bash: shoal completion bash > /etc/bash_completion.d/shoal
  zsh:  shoal completion zsh > "\${fpath[1]}/_shoal"
  fish: shoal completion fish > ~/.config/fish/completions/shoal.fish`;

export const completionCommands: CommandModule = { add: addCompletion };

function addCompletion(program: Command, handle: Handle): void {
  const completion = program
    .command('completion')
    .description('Generate a shell completion script')
    .addHelpText('after', INSTALL_HELP);
  completion.addArgument(new Argument('<shell>').choices(Object.keys(SCRIPTS)));
  handle(completion, async (session, _flags, args) => {
    const script = Object.entries(SCRIPTS).find(([shell]) => shell === positionals(args)[0])?.[1];
    if (script !== undefined) session.print(script(program, await session.listings()));
  });
}
