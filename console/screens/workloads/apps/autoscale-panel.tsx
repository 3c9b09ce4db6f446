import type { AutoscalePolicy, AutoscaleStatus } from '../../../../protocol/schemas/stacks/autoscale.ts';
import { formatMetric, settingOf, targetsOf, writeAutoscale } from '../../../../protocol/stacks/autoscale-settings.ts';
import { call } from '../../../api/client.ts';
import type { Tone } from '../../../format/tone.ts';
import { useEvents } from '../../../store/lists.ts';
import { refresh, useItem } from '../../../store/resource.ts';
import { t } from '../../../text/text.ts';
import { EditAndDelete } from '../../../ui/edit-and-delete.tsx';
import { EventList } from '../../../ui/event-list.tsx';
import { FeatureLabel } from '../../../ui/feature-label.tsx';
import { MessageText } from '../../../ui/message-text.tsx';
import { Facts, Panel } from '../../../ui/panel.tsx';
import { Status } from '../../../ui/status.tsx';
import { AutoscaleDialog, type DeploymentName } from './autoscale-dialog.tsx';

/** The interval at which the steward evaluates a policy. */
const POLL_MS = 5_000;
const DECISIONS_SHOWN = 5;

const tones: Record<AutoscaleStatus['state'], Tone> = {
  active: 'ok',
  stabilizing: 'busy',
  paused: 'idle',
  'at-max': 'warn',
  'no-capacity': 'warn',
  'no-metrics': 'warn',
};

/** Shows the autoscaling policy of a deployment, its current metrics and its latest decisions. */
export function AutoscalePanel({
  params,
  policy,
}: {
  readonly params: DeploymentName;
  readonly policy: AutoscalePolicy;
}) {
  const { stack, app, cluster } = params;
  const status = useItem('listAutoscalers', { query: { stack, app, cluster }, topics: ['apps'], pollMs: POLL_MS }).value
    ?.items[0]?.status;
  const { value: events = [] } = useEvents({ stack, app, kind: 'autoscale.scaled', limit: DECISIONS_SHOWN });
  const { schedules, scaleUpWindow, scaleDownWindow } = writeAutoscale(policy);
  const targets = targetsOf(policy).map(({ metric, target }) => {
    const value = status?.metrics.find((each) => each.metric === metric)?.value;
    const texts = {
      value: value === undefined ? '?' : formatMetric(metric, value),
      target: formatMetric(metric, target),
    };
    return [t(`autoscale.${settingOf(metric)}`), t('autoscale.value', texts)] as const;
  });
  const remove = async (): Promise<void> => {
    await call('deleteAutoscaler', { params });
    refresh('getApp');
  };
  return (
    <Panel
      title={t('autoscale.title', { cluster })}
      badge={<FeatureLabel of="autoscaling" />}
      actions={
        <EditAndDelete
          edits="autoscale.set"
          edit={() => <AutoscaleDialog params={params} policy={policy} />}
          deletes="autoscale.delete"
          title={t('autoscale.deleteTitle', { app: `${stack}/${app}` })}
          description={t('autoscale.deleteDescription')}
          onDelete={remove}
        />
      }
    >
      <div class="column">
        {status !== undefined && (
          <p>
            <Status tone={tones[status.state]}>{t(`autoscale.state.${status.state}`)}</Status>{' '}
            <MessageText of={status} />
          </p>
        )}
        <Facts
          facts={[
            [t('column.replicas'), `${policy.min ?? 1}–${policy.max}`],
            ...targets,
            ...(schedules.length === 0
              ? []
              : [[t('autoscale.schedules'), schedules.map((text) => <div key={text}>{text}</div>)] as const]),
            [t('autoscale.scaleUpWindow'), scaleUpWindow || '0s'],
            [t('autoscale.scaleDownWindow'), scaleDownWindow || '5m'],
          ]}
        />
        {events.length > 0 && <EventList events={events} emptyText="" />}
      </div>
    </Panel>
  );
}
