import Type from 'typebox';
import { limits } from '../../limits.ts';
import { Name } from '../foundation/common.ts';
import { requestBody } from '../foundation/request.ts';
import { SeedListing } from '../storage/seed.ts';
import { BaseImages } from './build.ts';
import { InstalledTemplate } from './template.ts';

const closed = { additionalProperties: false } as const;
const Path = Type.String({ maxLength: 1_024 });
const flag = (description: string) => Type.Optional(Type.Boolean({ description }));
const texts = (description: string, maxItems: number = limits.stackItems) =>
  Type.Optional(Type.Array(Type.String({ maxLength: 1_024 }), { maxItems, description }));
const values = (description: string) =>
  Type.Optional(
    Type.Record(Type.String({ maxLength: 256 }), Type.String({ maxLength: 65_536 }), {
      maxProperties: limits.stackVariables,
      description,
    }),
  );
const Id = Type.Optional(Type.Integer({ minimum: 0, maximum: 2 ** 32 }));

/** A file or directory of a stack's source. Its path is relative to the source's root. */
const SourceEntry = Type.Object(
  {
    path: Path,
    kind: Type.Union([Type.Literal('file'), Type.Literal('directory')]),
    contentBase64: Type.Optional(Type.String({ maxLength: 3 * limits.fileBytes })),
    mode: Type.Integer({ minimum: 0, maximum: 0o7777 }),
    uid: Id,
    gid: Id,
    isPartial: flag('The directory has more content than the entries list.'),
  },
  closed,
);
export type SourceEntry = Type.Static<typeof SourceEntry>;

/** The image of a service that has `build`. */
export const BuiltImage = Type.Object(
  {
    service: Type.String({ maxLength: 256, description: 'Its key in the Compose file.' }),
    image: Type.String({ maxLength: 512, description: 'REPOSITORY@DIGEST' }),
    commit: Type.Optional(Type.String({ maxLength: 64 })),
    /** Identifies all inputs of a build from git. */
    inputsHash: Type.Optional(Type.String({ maxLength: 128 })),
    baseImages: Type.Optional(BaseImages),
    /** Identifies the `build` section after interpolation. Default: the one that this request results in. */
    settingsHash: Type.Optional(Type.String({ maxLength: 64 })),
  },
  closed,
);
export type BuiltImage = Type.Static<typeof BuiltImage>;

const settings = {
  set: values('Variables to store. They win over env files, and a service with `env_file: .env` gets them all.'),
  setFromText: Type.Optional(
    Type.String({ maxLength: limits.fileBytes, description: 'More variables to store, in the syntax of `.env`.' }),
  ),
  isEnvFile: flag(
    '`setFromText` replaces the last text with this flag. The variables that only that one had are deleted.',
  ),
  unset: texts('Variables to remove, or whose default is accepted.', limits.stackVariables),
  composeFiles: texts('Default: the stored ones. If empty: compose.yaml and its usual alternatives.', 16),
  profiles: texts('Profiles to add to the stored ones.'),
  removeProfiles: texts('Stored profiles to remove.'),
  routes: texts('Routes to add, as APP=NAME:PORT. Each replaces a stored route with the same address.'),
  removeRoutes: texts('Stored routes to remove, as NAME or APP=NAME:PORT.'),
};

export const StackSettings = requestBody('StackSettings', settings, 'Omitted variables and options are kept.');
export type StackSettings = Type.Static<typeof StackSettings>;

/** A change to a stack's stored source. Paths are looked up in the request and in that source, never on an agent's disk. */
export const ComposeSource = Type.Object(
  {
    files: Type.Optional(
      Type.Record(Path, Type.String({ maxLength: limits.fileBytes }), {
        maxProperties: limits.stackItems,
        description: 'Text by relative path. A file that they refer to and that is missing comes from the stored ones.',
      }),
    ),
    entries: Type.Optional(
      Type.Array(SourceEntry, { maxItems: limits.stackSourceEntries, description: 'Like `files`, for any content.' }),
    ),
    keepFiles: flag('Add the files to the stored ones, so that a mounted directory keeps its other files.'),
    removeFiles: texts('Stored files to remove.'),
    root: Type.Optional(
      Type.String({ pattern: '^/', maxLength: 1_024, description: 'Where the files are on the client.' }),
    ),
    envFiles: texts('Default: the stored ones. If empty: `.env`.', 16),
    variables: values('Like the environment of `docker compose`. Those that the files use are stored.'),
    ...settings,
    images: Type.Optional(Type.Array(BuiltImage, { maxItems: limits.stackApps })),
    directories: Type.Optional(
      Type.Array(
        Type.Object(
          { path: Path, listing: Type.Optional(SeedListing), seedId: Type.Optional(Type.String({ maxLength: 64 })) },
          closed,
        ),
        { maxItems: limits.stackItems, description: 'The mounted directories that the client uploads as seeds.' },
      ),
    ),
    ifDeploy: Type.Optional(
      Type.Integer({ minimum: 1, description: 'Fail with 409 unless the stack still runs this deploy.' }),
    ),
  },
  closed,
);
export type ComposeSource = Type.Static<typeof ComposeSource>;

export const Promotion = Type.Object(
  {
    from: Name,
    deploy: Type.Optional(
      Type.Integer({ minimum: 1, description: 'Default: the current one, with the images that run now.' }),
    ),
    fingerprint: Type.Optional(
      Type.String({ maxLength: 64, description: 'From the plan. Fail with 409 if the files or images differ now.' }),
    ),
  },
  { ...closed, description: 'Take the files and the image digests from another stack.' },
);
export type Promotion = Type.Static<typeof Promotion>;

export const StackVariable = Type.Object({
  name: Type.String(),
  origin: Type.Union(
    [Type.Literal('set'), Type.Literal('deploy'), Type.Literal('file'), Type.Literal('kept'), Type.Literal('unset')],
    {
      description:
        '`set`: stored by a user. `deploy`: from the environment of a deploy. `file`: from an env file. `kept`: from an earlier deploy, whose file is not stored. `unset`: it has no value.',
    },
  ),
  value: Type.Optional(Type.String()),
  fileValue: Type.Optional(Type.String({ description: 'What an env file says, even if `value` hides it.' })),
  isUsed: Type.Boolean(),
  isSecret: flag('It holds the content of a secret, so its value is never returned.'),
  isPending: flag('It was saved, and the next deploy applies it.'),
});
export type StackVariable = Type.Static<typeof StackVariable>;

export const SourceFile = Type.Object({
  ...SourceEntry.properties,
  holds: Type.Optional(
    Type.Union([Type.Literal('values'), Type.Literal('secret')], {
      description: 'An env file has content only in a response with values. The file of a secret never has.',
    }),
  ),
});
export type SourceFile = Type.Static<typeof SourceFile>;

/** What a user may see of a stack's source. It has no files if only variables or options are stored. */
export const StackExport = Type.Object(
  {
    deploy: Type.Optional(Type.Integer()),
    commit: Type.Optional(Type.String()),
    files: Type.Array(SourceFile),
    composeFiles: Type.Array(Type.String()),
    envFiles: Type.Array(Type.String()),
    profiles: Type.Array(Type.String()),
    routes: Type.Array(Type.String()),
    variables: Type.Array(StackVariable),
    images: Type.Array(Type.Pick(BuiltImage, ['service', 'image', 'commit'])),
    template: Type.Optional(InstalledTemplate),
  },
  { $id: 'StackExport' },
);
export type StackExport = Type.Static<typeof StackExport>;
