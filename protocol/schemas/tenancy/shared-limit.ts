import Type from 'typebox';

/** The limits of the catalog that all teams share. */
export const sharedLimitNames = [
  'catalog-memory',
  'catalog-disk',
  'catalog-records',
  'request-history',
  'job-runs',
  'deletions',
  'deleted-values',
  'events',
  'stacks',
  'clusters',
  'networks',
  'routes',
  'app-addresses',
  'floating-addresses',
  'namespaces',
  'repositories',
  'image-operations',
  'users',
  'personal-tokens',
  'robots',
] as const;
export type SharedLimitName = (typeof sharedLimitNames)[number];

const amount = (description: string) => Type.Integer({ minimum: 0, description });

export const SharedLimitStatus = Type.Object(
  {
    name: Type.Enum(sharedLimitNames),
    unit: Type.Enum(['bytes', 'items']),
    capacity: amount('The size of the limit.'),
    used: amount('What all teams, users and mesh admins use.'),
    holders: Type.Array(
      Type.Object({
        type: Type.Enum(['team', 'user']),
        name: Type.String(),
        used: amount('What this team or user uses.'),
        share: amount('The most that it may use now. This falls when others use more.'),
      }),
      { description: 'The 20 largest among the teams and users that you may see, largest first.' },
    ),
  },
  { $id: 'SharedLimitStatus' },
);
export type SharedLimitStatus = Type.Static<typeof SharedLimitStatus>;
