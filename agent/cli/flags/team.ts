import type { Command } from 'commander';

/** The commands that can create a stack, cluster or network. */
const acquiringCommands = new Set([
  'deploy',
  'up',
  'build dir',
  'run',
  'stack deploy',
  'stack set',
  'host cluster create',
  'network create',
  'volume create',
]);

/** Adds --team to the commands that acquire names. It is not a global flag, because other commands have a --team of their own. */
export function addTeamFlags(parent: Command, prefix = ''): void {
  for (const command of parent.commands) {
    const path = `${prefix}${command.name()}`;
    if (acquiringCommands.has(path))
      command.option('--team <name>', 'Team that owns a new stack, cluster or network (default: your only team)');
    addTeamFlags(command, `${path} `);
  }
}
