import type { ComponentChildren } from 'preact';
import { maintenanceOf } from '../../protocol/foundation/maintenance-of.ts';
import type { Health } from '../../protocol/schemas/foundation/health.ts';
import type { Host } from '../../protocol/schemas/foundation/host.ts';
import type { AppItem } from '../../protocol/schemas/workloads/app.ts';
import { isJob } from '../../protocol/workloads/run-state.ts';
import { appChange, healthState } from '../format/state.ts';
import { t } from '../text/text.ts';
import { Badge, Status } from './status.tsx';

interface Props<T> {
  readonly of: T;
  /** Draws it for a page's title. */
  readonly isBadge?: boolean | undefined;
  readonly suffix?: string | false;
  /** What is no part of the state, such as a deploy or a drain. */
  readonly children?: ComponentChildren;
}

/** Shows the state of a stack, an app, a database or a host. */
export function HealthStatus({ of, isBadge, suffix, children }: Props<{ readonly health: Health }>) {
  const { tone, label } = healthState(of);
  const View = isBadge ? Badge : Status;
  return (
    <span class="row">
      <View tone={tone}>{suffix ? `${t(label)} ${suffix}` : t(label)}</View>
      {children}
    </span>
  );
}

export function AppStatus({ of, isBadge, hasCount = false }: Props<AppItem> & { readonly hasCount?: boolean }) {
  const change = appChange(of);
  return (
    <HealthStatus of={of} isBadge={isBadge} suffix={hasCount && !isJob(of) && `${readyText(of)}/${of.desiredReplicas}`}>
      {change && <Badge tone={change.tone}>{t(change.label)}</Badge>}
    </HealthStatus>
  );
}

/** Formats the number of ready replicas. A zero would look like an outage while the state is unknown. */
export const readyText = ({ health, readyReplicas }: AppItem): string =>
  health === 'unknown' ? '?' : `${readyReplicas}`;

export function HostStatus({ of, isBadge }: Props<Host>) {
  const notes = [of.isShuttingDown ? 'shuttingDown' : of.fault, maintenanceOf(of)] as const;
  return (
    <HealthStatus of={of} isBadge={isBadge}>
      {notes.map(
        (note) =>
          note && (
            <span key={note} class="badge">
              {t(`host.${note}`)}
            </span>
          ),
      )}
    </HealthStatus>
  );
}
