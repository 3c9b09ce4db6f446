import Type from 'typebox';

/** Where an app's containers serve their own Prometheus metrics. */
export const MetricsEndpoint = Type.Object(
  {
    port: Type.Integer({ minimum: 1, maximum: 65_535 }),
    path: Type.String({ pattern: '^/[A-Za-z0-9/._~-]*$', maxLength: 256 }),
  },
  { additionalProperties: false },
);
export type MetricsEndpoint = Type.Static<typeof MetricsEndpoint>;

export const storedMetricsEndpoint = Type.Optional(
  Type.Object(MetricsEndpoint.properties, { additionalProperties: false }),
);

export const metricsEndpointChange = Type.Optional(
  Type.Union([MetricsEndpoint, Type.Null()], {
    description: "Where Prometheus finds the app's own metrics. Null removes it. No container is restarted.",
  }),
);

/** One container, in the format of Prometheus's HTTP service discovery. */
export const MetricsTarget = Type.Object(
  { targets: Type.Array(Type.String()), labels: Type.Record(Type.String(), Type.String()) },
  { $id: 'MetricsTarget' },
);
export type MetricsTarget = Type.Static<typeof MetricsTarget>;
