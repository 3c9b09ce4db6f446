import type { Command } from 'commander';
import { type CommandModule, type Handle, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { option } from '../../flags/option.ts';
import { type Limit, limitOrNull, parseMemoryOrNone, parseName } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { formatAge, formatBytes } from '../../view/format.ts';
import { fieldLines } from '../../view/table.ts';
import { appTable } from './app.ts';

interface StackFlags {
  readonly description?: string;
  readonly defaultMemory?: Limit;
  readonly defaultMemoryReservation?: Limit;
}

export const stackRecordCommands: CommandModule = {
  parent: 'app',
  add: addStack,
  listings: [{ command: 'app stack ls', collections: ['stacks'], completes: ['stack'] }],
};

function addStack(parent: Command, handle: Handle): void {
  const stack = parent.command('stack').description('Manage stacks of apps');
  handle(stack.command('ls').description('List stacks'), listStackRecords);
  const create = stack.command('create').description('Create a stack or update its settings').argument('<stack>');
  handle(
    create
      .option('--description <text>', 'Description of the stack')
      .addOption(
        option(
          '--default-memory <size>',
          "Memory limit for versions that do not set one, or 'none'",
          parseMemoryOrNone,
        ),
      )
      .addOption(
        option(
          '--default-memory-reservation <size>',
          "Memory reservation for versions without memory settings, or 'none'",
          parseMemoryOrNone,
        ),
      ),
    createStack,
  );
  const defaults = stack
    .command('defaults')
    .description('Show or change the mesh-wide defaults for stacks that set none');
  handle(
    defaults.addOption(
      option(
        '--memory-reservation <size>',
        "Memory reservation for versions without memory settings; 'none' restores 64m",
        parseMemoryOrNone,
      ),
    ),
    stackDefaults,
  );
  handle(stack.command('show').description('Show a stack and its apps').argument('<stack>'), showStack);
  handle(withConfirmFlags(stack.command('rm').description('Remove an empty stack').argument('<stack>')), removeStack);
}

async function listStackRecords(session: Session): Promise<void> {
  const api = await session.api();
  const stacks = await api.list('listStackRecords');
  const nowMs = Date.now();
  session.table(
    [
      { title: 'STACK', cell: (stack) => stack.name },
      { title: 'DEFAULT LIMIT', cell: (stack) => size(stack.defaultMemoryBytes), isNumber: true },
      { title: 'DEFAULT RESERVATION', cell: (stack) => size(stack.defaultMemoryReservationBytes), isNumber: true },
      { title: 'AGE', cell: (stack) => formatAge(stack.createdAt, nowMs), isNumber: true },
      { title: 'DESCRIPTION', cell: (stack) => stack.description },
    ],
    stacks,
    (stack) => stack.name,
    'no stacks yet; to create one: shoal app stack create NAME',
  );
}

const size = (bytes: number | undefined): string => (bytes === undefined ? '' : formatBytes(bytes));

async function createStack(session: Session, flags: StackFlags, args: readonly string[]): Promise<void> {
  const name = parseName(positionals(args)[0], 'stack');
  const api = await session.api();
  const change = {
    description: flags.description,
    defaultMemoryBytes: limitOrNull(flags.defaultMemory),
    defaultMemoryReservationBytes: limitOrNull(flags.defaultMemoryReservation),
  };
  const { status, body } = await api.send('putStack', { params: { stack: name }, body: change });
  session.done(`stack ${name} ${status === 201 ? 'created' : 'updated'}`, body);
  session.suggest(`shoal deploy ${name}/APP --image IMAGE --replicas 2`);
}

async function stackDefaults(session: Session, flags: { readonly memoryReservation?: Limit }): Promise<void> {
  const api = await session.api();
  const memoryReservationBytes = limitOrNull(flags.memoryReservation);
  const defaults =
    memoryReservationBytes === undefined
      ? await api.call('getStackDefaults')
      : await api.call('changeStackDefaults', { body: { memoryReservationBytes } });
  if (session.options.json === true) return session.json(defaults);
  session.lines(fieldLines([['memory reservation', size(defaults.memoryReservationBytes)]], session.paint));
}

async function showStack(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const [name] = positionals(args);
  const api = await session.api();
  const stack = await api.call('getStackRecord', { params: { stack: name } });
  const apps = await api.list('listApps', { query: { stack: name } });
  if (session.options.json === true) return session.json({ ...stack, apps });
  const fields = [
    ['stack', stack.name],
    ['description', stack.description],
    ['default memory limit', size(stack.defaultMemoryBytes)],
    ['default memory reservation', size(stack.defaultMemoryReservationBytes)],
    ['created', stack.createdAt],
  ] as const;
  session.lines([...fieldLines(fields, session.paint), '']);
  await appTable(session, apps, name, `no apps yet; to deploy one: shoal deploy ${name}/APP --image IMAGE`);
}

async function removeStack(session: Session, flags: ConfirmFlags, args: readonly string[]): Promise<void> {
  const [name] = positionals(args);
  await confirm(session, flags, name, `This removes the stack ${name}.`);
  const api = await session.api();
  await api.call('deleteStackRecord', { params: { stack: name } });
  session.done(`stack ${name} removed`);
}
