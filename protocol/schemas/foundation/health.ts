import Type from 'typebox';

/** The only words for the state of a stack, an app, a database or a host. The glossary explains them. */
export const Health = Type.Enum(
  ['healthy', 'degraded', 'down', 'unknown', 'starting', 'sleeping', 'scheduled', 'stopped'],
  {
    description: 'Whether it serves now, however its last deploy ended. With `unknown`, it may well be serving.',
  },
);
export type Health = Type.Static<typeof Health>;

export const HostFault = Type.Enum(['lost', 'shut-down', 'agent-down', 'docker-down', 'silent'], {
  description:
    'Why the host does not report its containers. `agent-down`: it still responds through the tunnel. `lost`: it does not. ' +
    '`silent`: it is too early to tell.',
});
export type HostFault = Type.Static<typeof HostFault>;

export const AppHealth = Type.Object({
  health: Health,
  readyReplicas: Type.Integer({ description: 'The replicas that are known to be ready.' }),
  desiredReplicas: Type.Integer({ description: 'The replicas of all deployments, without those that have finished.' }),
});
export type AppHealth = Type.Static<typeof AppHealth>;
