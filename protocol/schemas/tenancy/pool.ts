import Type from 'typebox';

/** The pools of the catalog that all teams share. */
export const poolNames = [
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
  'service-addresses',
  'floating-addresses',
  'namespaces',
  'repositories',
  'image-operations',
  'users',
  'personal-tokens',
  'robots',
] as const;
export type PoolName = (typeof poolNames)[number];

const amount = (description: string) => Type.Integer({ minimum: 0, description });

export const PoolStatus = Type.Object(
  {
    name: Type.Enum(poolNames),
    unit: Type.Enum(['bytes', 'items']),
    capacity: amount('The size of the pool.'),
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
  { $id: 'PoolStatus' },
);
export type PoolStatus = Type.Static<typeof PoolStatus>;
