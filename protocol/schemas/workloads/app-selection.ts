import Type from 'typebox';
import { AppName, Name } from '../foundation/common.ts';
import { codedDetail } from '../foundation/message.ts';

export const BulkAction = Type.Union([Type.Literal('upgrade'), Type.Literal('restart'), Type.Literal('rollback')]);
export type BulkAction = Type.Static<typeof BulkAction>;

/** An app that a label selector matches, and what an action would do to it. */
export const SelectedApp = Type.Object(
  {
    stack: Name,
    app: AppName,
    version: Type.Integer(),
    image: Type.String(),
    /** Absent if the app keeps its image. */
    toImage: Type.Optional(Type.String()),
    /** Rollbacks only. */
    toVersion: Type.Optional(Type.Integer()),
    /** Why the action leaves this app as it is. */
    skipped: Type.Optional(Type.Object({ detail: Type.String(), codedDetail })),
  },
  { $id: 'SelectedApp' },
);
export type SelectedApp = Type.Static<typeof SelectedApp>;
