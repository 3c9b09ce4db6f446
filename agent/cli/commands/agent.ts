import type { Command } from 'commander';
import type { Perform } from '../perform.ts';

/** Verbs of the agent, listed here for help and completion; `agent/daemon/main.ts` reads their words itself. */
const VERBS = [
  ['init', 'start a new mesh with this host as its first member', '[--name NAME] [--advertise ADDRESS]'],
  ['join', 'make this host a member of a mesh', '--token-file FILE --advertise ADDRESS [--name NAME]'],
  ['run', 'run the agent of this host in the foreground', '[--advertise ADDRESS]'],
] as const;

export function addAgent(
  program: Command,
  perform: Perform,
  runAgent: (words: readonly string[]) => Promise<void>,
): void {
  const agent = program
    .command('agent')
    .description(
      'the agent of this host (install.sh does this for you); its data is in /var/lib/shoal unless told otherwise',
    );
  for (const [verb, description, flags] of VERBS) {
    const command = agent
      .command(verb)
      .description(description)
      .argument('[words...]')
      .usage(`${flags} [--data-dir DIR]`)
      .allowUnknownOption()
      .helpOption(false);
    perform(command, (_session, _flags, words) => runAgent([verb, ...words]));
  }
}
