import Type from 'typebox';
import { maxThresholds } from '../../health/alert-settings.ts';
import { AppName, Name } from '../foundation/common.ts';
import { detailOf } from '../foundation/message.ts';

export const alertLimits = {
  /** The alerts, and the routes with errors, in one host record. */
  perHost: 32,
  routesPerHost: 64,
  detailLength: 512,
} as const;

const Off = Type.Literal('off');
const threshold = (maximum: number, description: string) =>
  Type.Optional(Type.Union([Type.Integer({ minimum: 1, maximum }), Off], { description }));

export const AlertThresholds = Type.Object(
  {
    down: Type.Optional(Type.Literal('off', { description: 'No alert while the app has no ready replica.' })),
    crashes: threshold(maxThresholds.crashes, 'Crashes of one replica within 10 minutes. Default: 3.'),
    memoryPercent: threshold(
      maxThresholds.memoryPercent,
      'The share of the memory limit. Default: 90. `off` also covers OOM kills.',
    ),
    errorPercent: threshold(maxThresholds.errorPercent, "The share of a route's requests that fail. Default: 5."),
    minRequests: Type.Optional(
      Type.Integer({
        minimum: 1,
        maximum: maxThresholds.minRequests,
        description: 'The requests within 5 minutes that an error rate needs. Default: 20.',
      }),
    ),
  },
  {
    additionalProperties: false,
    description: 'The alert thresholds that differ from the defaults. They are replaced as a whole.',
  },
);
export type AlertThresholds = Type.Static<typeof AlertThresholds>;

const Kind = Type.String({ maxLength: 64, description: 'For example `disk.full` or `app.crash-loop`.' });

/** An alert that a host has raised. */
export const HostAlert = Type.Object({
  kind: Kind,
  /** Tells apart the alerts of one kind on a host, or of an app. */
  subject: Type.String({ maxLength: 200 }),
  app: Type.Optional(
    Type.Object({
      stack: Name,
      name: AppName,
      uid: Type.String({ maxLength: 64 }),
      /** The alert ends when this version is no longer deployed. */
      version: Type.Optional(Type.Integer({ minimum: 1 })),
    }),
  ),
  ...detailOf(alertLimits.detailLength).properties,
});
export type HostAlert = Type.Static<typeof HostAlert>;

export const HostAlerts = Type.Array(HostAlert, { maxItems: alertLimits.perHost });

/** Part of the host record, and absent while both lists are empty. */
export const AlertReport = Type.Object({
  raised: HostAlerts,
  /** The ids of the routes whose errors on this host may add up to an alert. */
  routes: Type.Array(Type.String({ maxLength: 64 }), { maxItems: alertLimits.routesPerHost }),
});
export type AlertReport = Type.Static<typeof AlertReport>;
