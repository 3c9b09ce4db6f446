import type { Command } from 'commander';

const WIDTH = 80;
const INDENT = 12;

const EXAMPLES = `Examples:
  shoal deploy shop/web --image nginx --route 80   Run an image and get a URL
  shoal up                                         Deploy ./compose.yaml
  shoal ls                                         List apps and their URLs
  shoal logs -f shop/web                           Follow an app's logs
  shoal host add                                   Add a host to the mesh`;

/** The top-level commands by task. A command that is not named here is listed under "Other". */
const TASKS: Readonly<Record<string, string>> = {
  Deploy: 'deploy up stack build upgrade rollback rollout run job cron',
  Apps: 'ls ps scale restart rm autoscale app container version group',
  Debug: 'logs exec cp port-forward shell op why doctor',
  Monitor: 'status top event notify changes log-forward audit recording',
  Traffic: 'route ingress network cert acme ca console',
  Data: 'db volume secret image namespace upstream backup restore',
  Hosts: 'host cluster capacity rebalance member mesh token key agent',
  Access: 'login logout whoami context user team quota access-token credential ssh-key oidc',
};

/** Returns the top-level commands, grouped by task. */
export function commandsByTask({ commands }: Command): (readonly [task: string, commands: Command[]])[] {
  const tasks = Object.entries(TASKS).map(
    ([task, names]) =>
      [task, names.split(' ').flatMap((name) => commands.filter((each) => each.name() === name))] as const,
  );
  const listed = new Set(tasks.flatMap(([, members]) => members));
  return [...tasks, ['Other', commands.filter((command) => !listed.has(command))]];
}

/** Returns the top-level help, which fits a terminal of 80 by 24 characters. */
export function shortHelp(program: Command): string {
  const help = program.createHelp();
  const tasks = commandsByTask(program).map(([task, commands]) => {
    const names = help.boxWrap(commands.map((command) => command.name()).join(' '), WIDTH - INDENT);
    return `  ${task}:`.padEnd(INDENT) + names.replaceAll('\n', `\n${' '.repeat(INDENT)}`);
  });
  return `Shoal turns plain Docker hosts into one platform.

${EXAMPLES}

Commands:
${tasks.join('\n')}

Run 'shoal COMMAND --help' for the usage of a command.
Run 'shoal help --all' for descriptions, global options and exit codes.
`;
}
