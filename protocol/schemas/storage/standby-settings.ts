import Type from 'typebox';

export const standbyIntervalsMs = { min: 10_000, max: 86_400_000 } as const;

export const standbySettings = {
  standbyIntervalMs: Type.Optional(
    Type.Integer({
      minimum: 0,
      maximum: standbyIntervalsMs.max,
      description: 'Keeps a copy on another host, and updates it this often. At least 10 s, or 0 to turn it off.',
    }),
  ),
  autoFailover: Type.Optional(
    Type.Boolean({
      description:
        'Starts the replicas on the standby when the host is lost. Needs three members. A host that thaws from a freeze can still acknowledge writes for some seconds, which are lost.',
    }),
  ),
  failoverDelayMs: Type.Optional(
    Type.Integer({
      description: 'How long an automatic failover waits for the host. From 30 s to 24 h. Default: 120 s.',
    }),
  ),
};
