import type { Command } from 'commander';
import { markOf } from './mark-labels.ts';

const NAME_WIDTH = 12;

/** The command that a new user tries first. The installer, the README and the getting-started guide repeat it. */
export const FIRST_COMMAND = 'shoal deploy demo/web --image nginx:alpine --route 80';

const EXAMPLES = `Examples:
  ${FIRST_COMMAND}   Run an image at a URL
  shoal up                                                Deploy ./compose.yaml
  shoal host add                                          Add a host`;

/** The top-level commands by task, each with a summary that fits a line of 80 characters. */
export const TASKS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  Deploy: {
    deploy: 'Run an image as an app',
    up: "Deploy this directory's Compose file",
    stack: 'Deploy and manage Compose files, git repositories and templates',
    adopt: 'Take over the containers that already run on this host',
    apply: 'Make the mesh match files that you keep in git',
    export: 'Write the configuration of the mesh to such files',
    build: 'Build images from git or a directory',
    upgrade: 'Roll out a new version of an app',
    rollback: 'Return a stack or an app to an earlier deploy or version',
    rollout: 'Continue, pause or abort a rollout',
    run: 'Run a job once',
    job: 'Runs of jobs, and cron jobs',
  },
  Operate: {
    status: 'Summarize the mesh',
    ls: 'List apps and their URLs',
    ps: 'List containers',
    logs: 'Show the logs of a stack, an app or a container',
    top: 'Show the resource usage of hosts and containers',
    exec: 'Run a command or a shell in a container',
    scale: 'Change the number of replicas',
    restart: 'Replace the containers of a stack or an app',
    'stop, start': 'Stop a stack or an app, and start it again',
    doctor: 'Find problems, and say how to fix them',
    app: 'Remove apps; settings, versions and autoscaling',
    container: 'Inspect or stop containers, copy files, forward ports',
    op: 'Follow operations, and explain where replicas were placed',
    event: 'Events of the mesh',
    notify: 'Alerts, their channels, and silences',
  },
  Traffic: {
    route: 'URLs and ports of apps, their policies and access logs',
    dns: 'Public DNS: delegate a DNS zone, or connect a provider',
    cert: "TLS certificates: Let's Encrypt, uploads and the mesh's CA",
    network: 'Private networks, egress rules and floating addresses',
  },
  Data: {
    db: 'PostgreSQL, MariaDB, Redis, Valkey and MongoDB',
    volume: 'Volumes and their standbys',
    secret: 'Passwords and keys of apps',
    image: "The mesh's registry, its namespaces and upstream registries",
    backup: 'Backups, their schedules and targets; get one file back',
    restore: 'Return a stack to a backup',
  },
  Administer: {
    host: 'Add, drain and remove hosts; capacity, clusters and pools',
    mesh: 'Upgrade Shoal; mesh key and log forwarding',
    setting: 'Settings of the mesh, such as its domain and SMTP server',
    user: 'Users, their second factors and SSH keys',
    team: 'Teams and their quotas',
    token: 'API tokens, sessions, invitations and join tokens',
    audit: 'Audit log',
    agent: 'Set up and run the agent; the installer does this',
  },
  'This CLI': {
    login: 'Sign in to a mesh',
    logout: 'Sign out',
    context: 'Switch between meshes, and show who you are',
    mcp: 'Let a coding agent read and deploy, as an MCP server',
    completion: 'Print a shell completion script',
    help: 'Describe a command; with --all, global options and exit codes',
  },
};

/** Returns the subcommands that help, completion and the reference list. */
export const visibleCommands = (parent: Command): Command[] =>
  parent
    .createHelp()
    .visibleCommands(parent)
    .filter((command) => parent.commands.includes(command));

/** Names a subcommand in its parent's help. It leaves out aliases and `[options]`, which would crowd the list. */
export const subcommandTerm = (command: Command): string =>
  [
    command.name(),
    ...command.registeredArguments.map((argument) => {
      const name = argument.name() + (argument.variadic ? '...' : '');
      return argument.required ? `<${name}>` : `[${name}]`;
    }),
  ].join(' ');

const summaryLine = ([name, text]: readonly [string, string]) => `  ${name.padEnd(NAME_WIDTH)}${text}${markOf(name)}`;

/** Lists the top-level commands by task, one on each line. */
export const commandList = (): string =>
  Object.entries(TASKS)
    .map(([task, summaries]) => [`${task}:`, ...Object.entries(summaries).map(summaryLine)].join('\n'))
    .join('\n\n');

/** Returns the top-level help. The examples come last, where they stay visible in a small terminal. */
export const shortHelp = (): string => `Usage: shoal COMMAND [--help], or shoal --version

${commandList()}

${EXAMPLES}
`;
