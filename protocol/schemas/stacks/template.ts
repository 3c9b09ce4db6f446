import Type from 'typebox';
import { field, secret } from '../../resources/fields.ts';
import { resource, type TypeOf } from '../../resources/resource.ts';
import { Name } from '../foundation/common.ts';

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

/** The first YAML files that are not offered. */
const Skipped = Type.Array(
  Type.Object({
    file: Type.String({ maxLength: 128 }),
    reason: Type.Enum(['ignored', 'no-services', 'too-large', 'invalid-name', 'not-a-file']),
  }),
  { maxItems: templateLimits.skippedListed },
);

export const templateLibraries = resource('template-library', {
  noun: 'template library',
  purpose:
    "Adds the templates of a git repository, which has one Compose file for each template. Coolify's format works. Saving a library again reads its latest commit, and does not change installed stacks.",
  deletion: 'Stacks that were installed from it keep running.',
  collection: { command: 'stack template library', max: { mesh: templateLimits.libraries } },
  examples: [
    'shoal stack template library set coolify --url https://github.com/coollabsio/coolify.git',
    'shoal stack template library set coolify',
  ],
  fields: {
    url: field(Type.String({ maxLength: 2_048 }), {
      label: 'Repository URL',
      help: 'It starts with https:// or http://.',
      isRequired: true,
      example: 'https://git.example.com/platform/templates.git',
    }),
    branch: field(Type.String({ pattern: '^\\w[\\w./+-]{0,199}$' }), {
      label: 'Branch',
      isRare: true,
      help: "By default, it is the repository's default branch.",
      example: 'main',
    }),
    directory: field(Type.String({ pattern: '^[\\w./-]{1,200}$' }), {
      label: 'Directory',
      isRare: true,
      help: 'By default, it is templates/compose, templates or the root.',
      example: 'templates',
    }),
    token: secret(
      field(Type.String({ pattern: '^[!-~]{1,1024}$' }), {
        label: 'Access token',
        help: 'Only for a private repository.',
        flag: 'git-token',
        example: 'TOKEN',
      }),
      { sentTo: ['url'] },
    ),
  },
  derived: {
    commit: Type.String({ maxLength: 64 }),
    templates: Type.Integer({ minimum: 0 }),
    skippedCount: Type.Integer({ minimum: 0 }),
    skipped: Skipped,
    digest: Digest,
    packed: Type.Optional(
      Type.String({
        maxLength: templateLimits.packedLength,
        description: 'The compressed templates. They are stored apart, and never returned.',
      }),
    ),
  },
  status: { skipped: Skipped },
  computed: {
    commit: { label: 'Commit', value: ({ commit }) => commit.slice(0, 12) },
    templates: { label: 'Templates', value: ({ templates }) => templates },
    skippedCount: { label: 'Skipped files', value: ({ skippedCount }) => skippedCount },
  },
  columns: ['url', 'commit', 'templates', 'skippedCount'],
  tables: {
    skipped: {
      label: 'Skipped files',
      columns: [
        { label: 'File', value: ({ file }) => file },
        {
          label: 'Reason',
          value: ({ reason }) => reason,
          states: {
            ignored: ['idle', "marked with '# ignore: true'"],
            'no-services': ['idle', 'not a Compose file'],
            'too-large': ['warn', 'too large'],
            'invalid-name': ['warn', 'invalid or repeated name'],
            'not-a-file': ['warn', 'not a regular file'],
          },
        },
      ],
    },
  },
});

export type TemplateLibraryRecord = TypeOf<typeof templateLibraries, 'record'>;
export type LibraryValues = TypeOf<typeof templateLibraries, 'values'>;
export type FetchedLibrary = TypeOf<typeof templateLibraries, 'derived'>;
