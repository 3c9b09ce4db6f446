import { type Command, Option } from 'commander';
import { type CommandModule, type Handle, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { option } from '../../flags/option.ts';
import { type Limit, limitOrNull, parseMemoryOrNone, parseName } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { formatAge, formatBytes } from '../../view/format.ts';
import { fieldLines } from '../../view/table.ts';
import { appTable } from './app.ts';

interface GroupFlags {
  readonly description?: string;
  readonly defaultMemory?: Limit;
  readonly defaultMemoryReservation?: Limit;
  readonly recordShells?: 'on' | 'off' | 'default';
}

export const groupCommands: CommandModule = {
  parent: 'app',
  add: addGroup,
  listings: [{ command: 'app group ls', collections: ['groups'], completes: ['group'] }],
};

function addGroup(parent: Command, handle: Handle): void {
  const group = parent.command('group').description('Manage groups of apps');
  handle(group.command('ls').description('List groups'), listGroups);
  const create = group.command('create').description('Create a group or update its settings').argument('<group>');
  handle(
    create
      .option('--description <text>', 'Description of the group')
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
      )
      .addOption(
        new Option('--record-shells <policy>', "Record shell sessions; 'default' uses the mesh's setting").choices([
          'on',
          'off',
          'default',
        ]),
      ),
    createGroup,
  );
  const defaults = group
    .command('defaults')
    .description('Show or change the mesh-wide defaults for groups that set none');
  handle(
    defaults.addOption(
      option(
        '--memory-reservation <size>',
        "Memory reservation for versions without memory settings; 'none' restores 64m",
        parseMemoryOrNone,
      ),
    ),
    groupDefaults,
  );
  handle(group.command('show').description('Show a group and its apps').argument('<group>'), showGroup);
  handle(withConfirmFlags(group.command('rm').description('Remove an empty group').argument('<group>')), removeGroup);
}

async function listGroups(session: Session): Promise<void> {
  const api = await session.api();
  const groups = await api.list('listGroups');
  const nowMs = Date.now();
  session.table(
    [
      { title: 'GROUP', cell: (group) => group.name },
      { title: 'DEFAULT LIMIT', cell: (group) => size(group.defaultMemoryBytes), isNumber: true },
      { title: 'DEFAULT RESERVATION', cell: (group) => size(group.defaultMemoryReservationBytes), isNumber: true },
      { title: 'AGE', cell: (group) => formatAge(group.createdAt, nowMs), isNumber: true },
      { title: 'DESCRIPTION', cell: (group) => group.description },
    ],
    groups,
    (group) => group.name,
    'no groups yet; to create one: shoal app group create NAME',
  );
}

const size = (bytes: number | undefined): string => (bytes === undefined ? '' : formatBytes(bytes));

async function createGroup(session: Session, flags: GroupFlags, args: readonly string[]): Promise<void> {
  const name = parseName(positionals(args)[0], 'group');
  const api = await session.api();
  const change = {
    description: flags.description,
    defaultMemoryBytes: limitOrNull(flags.defaultMemory),
    defaultMemoryReservationBytes: limitOrNull(flags.defaultMemoryReservation),
    recordShells: flags.recordShells === 'default' ? null : flags.recordShells,
  };
  const { status, body } = await api.send('putGroup', { params: { group: name }, body: change });
  session.done(`group ${name} ${status === 201 ? 'created' : 'updated'}`, body);
  session.suggest(`shoal deploy ${name}/APP --image IMAGE --replicas 2`);
}

async function groupDefaults(session: Session, flags: { readonly memoryReservation?: Limit }): Promise<void> {
  const api = await session.api();
  const memoryReservationBytes = limitOrNull(flags.memoryReservation);
  const defaults =
    memoryReservationBytes === undefined
      ? await api.call('getGroupDefaults')
      : await api.call('changeGroupDefaults', { body: { memoryReservationBytes } });
  if (session.options.json === true) return session.json(defaults);
  session.lines(fieldLines([['memory reservation', size(defaults.memoryReservationBytes)]], session.paint));
}

async function showGroup(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const [name] = positionals(args);
  const api = await session.api();
  const group = await api.call('getGroup', { params: { group: name } });
  const apps = await api.list('listApps', { query: { group: name } });
  if (session.options.json === true) return session.json({ ...group, apps });
  const fields = [
    ['group', group.name],
    ['description', group.description],
    ['default memory limit', size(group.defaultMemoryBytes)],
    ['default memory reservation', size(group.defaultMemoryReservationBytes)],
    ['record shells', group.recordShells],
    ['created', group.createdAt],
  ] as const;
  session.lines([...fieldLines(fields, session.paint), '']);
  await appTable(session, apps, name, `no apps yet; to deploy one: shoal deploy ${name}/APP --image IMAGE`);
}

async function removeGroup(session: Session, flags: ConfirmFlags, args: readonly string[]): Promise<void> {
  const [name] = positionals(args);
  await confirm(session, flags, name, `This removes the group ${name}.`);
  const api = await session.api();
  await api.call('deleteGroup', { params: { group: name } });
  session.done(`group ${name} removed`);
}
