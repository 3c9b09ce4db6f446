import Type from 'typebox';
import { EncryptedSecret, Name, Timestamp } from '../foundation/common.ts';
import { command, orNull, requestBody } from '../foundation/request.ts';

export const templateLimits = {
  libraries: 8,
  perLibrary: 2_000,
  /** One template's file. */
  sizeBytes: 256 * 1_024,
  /** All templates of a library. */
  libraryBytes: 4 * 1_024 ** 2,
  /** The same after compression, as base64. Every member stores them. */
  packedLength: 1_024 ** 2,
  /** The skipped files that a library names. */
  skippedListed: 64,
} as const;

/** The library of the templates that come with Shoal. */
export const BUILT_IN_LIBRARY = 'shoal';

export const TemplateName = Type.String({ pattern: '^[a-z0-9][a-z0-9._-]{0,99}$' });
const Digest = Type.String({ maxLength: 64, description: "Identifies the version of the template's text." });

const TemplateVariable = Type.Object({
  name: Type.String(),
  kind: Type.Enum(['required', 'optional', 'generated', 'url'], {
    description: 'Shoal fills in a `generated` variable once. A `url` variable follows the route of its service.',
  }),
  description: Type.Optional(Type.String()),
  default: Type.Optional(Type.String({ description: 'As written in the file. It may refer to other variables.' })),
});
export type TemplateVariable = Type.Static<typeof TemplateVariable>;

/** A port of a service that gets a route. */
const TemplateSite = Type.Object({
  name: Type.String({ description: 'NAME in SERVICE_URL_NAME. Sites with the same name share a host name.' }),
  service: Type.String(),
  port: Type.Integer(),
  path: Type.Optional(Type.String()),
});
export type TemplateSite = Type.Static<typeof TemplateSite>;

const summary = {
  id: Type.String({ description: 'LIBRARY/NAME' }),
  library: Name,
  name: TemplateName,
  digest: Digest,
  description: Type.String(),
  category: Type.Optional(Type.String()),
  tags: Type.Array(Type.String()),
  documentation: Type.Optional(Type.String({ description: 'An HTTP or HTTPS URL.' })),
};

export const TemplateSummary = Type.Object(summary, { $id: 'TemplateSummary' });
export type TemplateSummary = Type.Static<typeof TemplateSummary>;

export const Template = Type.Object(
  {
    ...summary,
    services: Type.Array(Type.Object({ name: Type.String(), image: Type.String() })),
    variables: Type.Array(TemplateVariable),
    sites: Type.Array(TemplateSite),
    text: Type.String(),
  },
  { $id: 'Template' },
);
export type Template = Type.Static<typeof Template>;

/** The part of a stack's request that installs a template. */
export const TemplateChoice = Type.Object(
  {
    id: Type.String({ pattern: '^[\\w./-]{1,200}$', description: 'From `getTemplate`, or the name of your own file.' }),
    text: Type.String({ maxLength: templateLimits.sizeBytes }),
  },
  {
    additionalProperties: false,
    description: "Replace the stack's files with those of a template. Its values and routes are kept.",
  },
);
export type TemplateChoice = Type.Static<typeof TemplateChoice>;

/** The template that a stack was installed from. */
export const InstalledTemplate = Type.Object({
  id: Type.String(),
  digest: Digest,
  variables: Type.Array(Type.Omit(TemplateVariable, ['default'])),
});
export type InstalledTemplate = Type.Static<typeof InstalledTemplate>;

const Url = Type.String({ maxLength: 2_048, description: 'The HTTP(S) URL of a git repository.' });
const Branch = Type.String({ pattern: '^\\w[\\w./+-]{0,199}$', description: 'Default: the default branch.' });
const Directory = Type.String({
  pattern: '^[\\w./-]{1,200}$',
  description: 'Default: the first of `templates/compose`, `templates` and `.` that exists.',
});

const fetched = {
  url: Url,
  branch: Type.Optional(Branch),
  directory: Type.Optional(Directory),
  commit: Type.String({ maxLength: 64 }),
  templates: Type.Integer({ minimum: 0 }),
  skippedCount: Type.Integer({ minimum: 0 }),
  /** The first YAML files that are not offered. */
  skipped: Type.Array(
    Type.Object({
      file: Type.String({ maxLength: 128 }),
      reason: Type.Enum(['ignored', 'no-services', 'too-large', 'invalid-name', 'not-a-file']),
    }),
    { maxItems: templateLimits.skippedListed },
  ),
};
const stored = { ...fetched, digest: Digest, encryptedToken: Type.Optional(EncryptedSecret) };

export const TemplateLibrary = Type.Object(
  { name: Name, ...fetched, hasToken: Type.Boolean(), updatedAt: Timestamp },
  { $id: 'TemplateLibrary' },
);
export type TemplateLibrary = Type.Static<typeof TemplateLibrary>;

export const TemplateLibraryRecord = Type.Object({ name: Name, ...stored, updatedAt: Timestamp });
export type TemplateLibraryRecord = Type.Static<typeof TemplateLibraryRecord>;

export const TemplateLibraryChange = requestBody(
  'TemplateLibraryChange',
  {
    url: Type.Optional(Url),
    branch: Type.Optional(Branch),
    directory: Type.Optional(Directory),
    token: Type.Optional(
      orNull(Type.String({ pattern: '^[!-~]{1,1024}$', description: 'For a private repository. Never returned.' })),
    ),
  },
  'Omitted fields keep their value, unless `url` changes. A new library needs `url`.',
);
export type TemplateLibraryChange = Type.Static<typeof TemplateLibraryChange>;

export const templateCommands = [
  command('template-library.put', {
    library: Name,
    ...stored,
    /** The compressed templates. */
    packed: Type.String({ maxLength: templateLimits.packedLength }),
  }),
  command('template-library.delete', { library: Name }),
] as const;
