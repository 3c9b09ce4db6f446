import Type from 'typebox';
import { ForkOrigin } from '../data/fork-origin.ts';
import { Description, memoryLimit, Name, Timestamp } from '../foundation/common.ts';
import { command, PARTIAL_UPDATE, requestBody } from '../foundation/request.ts';

const reservation = memoryLimit('Memory reservation in bytes.');

/** The stack and the pull request that a preview belongs to. */
export const PreviewOrigin = Type.Object({ parent: Name, number: Type.Integer({ minimum: 1, maximum: 999_999_999 }) });

/** A stack contains the apps of one team. */
export const StackRecord = Type.Object(
  {
    name: Name,
    description: Type.Optional(Description),
    /** The memory limit for versions that do not set one. */
    defaultMemoryBytes: Type.Optional(memoryLimit()),
    /** The memory reservation for versions that set neither a reservation nor a limit. */
    defaultMemoryReservationBytes: Type.Optional(reservation),
    /** Present if the stack holds a preview. It then has no grants, and can name nothing outside itself. */
    preview: Type.Optional(PreviewOrigin),
    /** Present if the stack holds a fork. Removing its stack then deletes everything in it. */
    fork: Type.Optional(ForkOrigin),
    createdAt: Timestamp,
  },
  { $id: 'StackRecord' },
);
export type StackRecord = Type.Static<typeof StackRecord>;

export const StackChange = requestBody(
  'StackChange',
  {
    description: Type.Optional(Description),
    defaultMemoryBytes: Type.Optional(
      Type.Union([memoryLimit(), Type.Null()], {
        description: 'Memory limit for versions that do not set one. Null removes the default.',
      }),
    ),
    defaultMemoryReservationBytes: Type.Optional(
      Type.Union([reservation, Type.Null()], {
        description: 'Memory reservation for versions without memory settings. Null removes the default.',
      }),
    ),
  },
  PARTIAL_UPDATE,
);

/** The mesh-wide defaults, which apply to stacks that set none. */
export const StackDefaults = Type.Object({ memoryReservationBytes: reservation }, { $id: 'StackDefaults' });
export type StackDefaults = Type.Static<typeof StackDefaults>;

export const StackDefaultsChange = requestBody(
  'StackDefaultsChange',
  {
    memoryReservationBytes: Type.Optional(
      Type.Union([reservation, Type.Null()], {
        description: 'Memory reservation for versions without memory settings. Null restores the initial 64 MiB.',
      }),
    ),
  },
  PARTIAL_UPDATE,
);

export const stackRecordCommands = [
  command('stack-defaults.set', StackDefaultsChange.properties),
  command('stack.put', { stack: Name, ...StackChange.properties }),
  command('stack.discard', { stack: Name }),
] as const;
