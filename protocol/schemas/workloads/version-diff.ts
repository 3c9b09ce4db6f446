import Type from 'typebox';
import { AppName, Name } from '../foundation/common.ts';

/** One difference between two versions. `from` or `to` is omitted if that version has no value at the path. */
export const VersionChange = Type.Object({
  path: Type.String({
    description:
      'A JSON pointer to the field, variable or label in the spec. For a file, it is /files/ followed by the escaped path.',
  }),
  from: Type.Optional(Type.Unknown()),
  to: Type.Optional(Type.Unknown()),
});
export type VersionChange = Type.Static<typeof VersionChange>;

/** The differences between two versions of an app. */
export const VersionDiff = Type.Object(
  {
    stack: Name,
    app: AppName,
    from: Type.Integer({ minimum: 1 }),
    to: Type.Integer({ minimum: 1 }),
    changes: Type.Array(VersionChange, { description: 'Sorted by path. Empty if the versions are identical.' }),
  },
  { $id: 'VersionDiff' },
);
export type VersionDiff = Type.Static<typeof VersionDiff>;
