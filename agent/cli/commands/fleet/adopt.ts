import { Option } from 'commander';
import type { AdoptFlags } from '../../adopt/run-adopt.ts';
import type { CommandModule, Handler } from '../../command-module.ts';
import { withConfirmFlags } from '../../flags/confirm.ts';
import { withDetachFlag } from '../../flags/detach.ts';
import { healthyDeadlineOption, routeOption } from '../../flags/stack.ts';

const EXAMPLES = `
Run it as root, on the host that has the containers. Examples:
  shoal adopt                       List what runs outside Shoal, and what it would become
  shoal adopt shop                  Take over the project shop, with its data
  shoal adopt --undo shop           Return to its old containers
  shoal adopt --remove-old shop     Remove them`;

/** The flags that only a new adoption takes. */
const OF_ADOPTION = ['as', 'out', 'from', 'route', 'keepProxy', 'autoPorts', 'healthyDeadline', 'dryRun'];

// The Compose loader is large, so only the handler loads it.
const adopt: Handler<AdoptFlags> = async (session, flags, [name]) =>
  (await import('../../adopt/run-adopt.ts')).runAdopt(session, flags, name);

export const adoptCommands: CommandModule = {
  add(program, handle) {
    const command = program
      .command('adopt')
      .description("Turn this host's Compose projects, Swarm stacks and containers into stacks")
      .argument('[name]', 'Project to take over (default: list them all)')
      .option('--as <stack>', 'Name of the stack (default: that of the project)')
      .option('--dry-run', 'Show the plan without adopting')
      .addOption(
        new Option('--out <directory>', 'Only write the Compose and env files, with their secrets').conflicts('from'),
      )
      .option('--from <directory>', 'Use the files that --out wrote, after you have edited them')
      .addOption(routeOption())
      .option('--keep-proxy', 'Leave ports 80 and 443 to the old proxy, even if this is its last project')
      .option('--auto-ports', 'Use a free port in place of a port or route name that is taken')
      .addOption(healthyDeadlineOption())
      .addOption(
        new Option('--undo', 'Delete the stack, and start the old containers on its data').conflicts(OF_ADOPTION),
      )
      .addOption(
        new Option('--remove-old', 'Remove the old containers, which ends the chance to undo').conflicts([
          ...OF_ADOPTION,
          'undo',
        ]),
      )
      .addHelpText('after', EXAMPLES);
    handle(withConfirmFlags(withDetachFlag(command)), adopt);
  },
};
