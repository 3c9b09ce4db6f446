import Type from 'typebox';
import { AppName, ContainerIdSchema, HostIdSchema, Name, Timestamp } from '../foundation/common.ts';
import { command, PARTIAL_UPDATE, requestBody } from '../foundation/request.ts';
import { ShellIdSchema } from './shell.ts';

export const OnOff = Type.Union([Type.Literal('on'), Type.Literal('off')]);
export type OnOff = Type.Static<typeof OnOff>;

/** The mesh-wide shell settings. A stack can override them. */
export const ShellSettings = Type.Object(
  {
    /** Whether shell output is recorded. */
    recordShells: OnOff,
    updatedAt: Type.Optional(Timestamp),
  },
  { $id: 'ShellSettings' },
);
export type ShellSettings = Type.Static<typeof ShellSettings>;

/** The recorded output of a shell session. It is stored on the container's host. */
export const Recording = Type.Object(
  {
    /** The id of the shell session. */
    id: ShellIdSchema,
    containerId: ContainerIdSchema,
    container: Type.String({ maxLength: 200 }),
    stack: Name,
    app: AppName,
    hostId: HostIdSchema,
    hostName: Name,
    command: Type.Array(Type.String()),
    user: Type.Optional(Type.String()),
    tty: Type.Boolean(),
    openedBy: Type.String({ maxLength: 128 }),
    openedAt: Timestamp,
    endedAt: Type.Optional(Timestamp),
    exitCode: Type.Optional(Type.Integer()),
    /** `broken-off` means that the agent stopped before the shell exited. */
    state: Type.Union([Type.Literal('running'), Type.Literal('ended'), Type.Literal('broken-off')]),
    /** True if the recording was truncated, because it reached the size limit or the disk was full. */
    isCut: Type.Optional(Type.Boolean()),
    sizeBytes: Type.Integer({ minimum: 0 }),
  },
  { $id: 'Recording' },
);
export type Recording = Type.Static<typeof Recording>;

export const ShellSettingsChange = requestBody(
  'ShellSettingsChange',
  { recordShells: Type.Optional(OnOff) },
  PARTIAL_UPDATE,
);

export const shellCommands = [command('shells.set', ShellSettingsChange.properties)] as const;
