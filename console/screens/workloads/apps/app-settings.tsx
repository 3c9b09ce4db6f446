import { useState } from 'preact/hooks';
import { formatMetricsEndpoint, parseMetricsEndpoint } from '../../../../protocol/inspection/metrics-endpoint.ts';
import { limits } from '../../../../protocol/limits.ts';
import type { App, HostLossPolicy } from '../../../../protocol/schemas/workloads/app.ts';
import { parseSleepAfter } from '../../../../protocol/stacks/sleep.ts';
import { parseDurationOrSeconds, writeDuration } from '../../../../protocol/units.ts';
import { edit } from '../../../api/edit.ts';
import { portAndPath } from '../../../format/row-formats.ts';
import { refresh } from '../../../store/resource.ts';
import { fieldText } from '../../../text/field-text.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { FeatureLabel } from '../../../ui/feature-label.tsx';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';
import { formOf, requestOf } from '../deploy/draft.ts';
import { PolicyFields } from '../deploy/policy-fields.tsx';
import { QuantityField } from '../fields/quantity-field.tsx';
import { LineRows } from '../fields/rows.tsx';
import { AlertFields, type AlertForm, thresholdsOf } from './alert-fields.tsx';

type Loss = '' | HostLossPolicy['replace'];

/** Edits the settings that apply to all versions of an app: description, kept versions, policies, alerts and metrics. */
export function AppSettings({ app }: { readonly app: App }) {
  const { rollout = {}, alerts = {}, onHostLoss, keepVersions = limits.keptVersions } = app;
  const [keptText, setKeptText] = useState(String(keepVersions));
  const kept = Number(keptText);
  const isKeptValid = Number.isInteger(kept) && kept >= 1 && kept <= limits.keptVersionsMax;
  const [description, setDescription] = useState(app.description ?? '');
  const [loss, setLoss] = useState<Loss>(onHostLoss?.replace ?? '');
  const [after, setAfter] = useState(writeDuration(onHostLoss?.afterMs ?? 0));
  const [form, setForm] = useState(() => formOf({ rollout }));
  const [alertForm, setAlertForm] = useState<AlertForm>(alerts);
  const thresholds = thresholdsOf(alertForm);
  const [endpoint, setEndpoint] = useState(app.metrics ? formatMetricsEndpoint(app.metrics) : '');
  const metrics = parseMetricsEndpoint(endpoint) ?? (app.metrics && null);
  const isEndpointValid = Boolean(metrics) || endpoint.trim() === '';
  const [idle, setIdle] = useState(app.sleepAfterMs ? writeDuration(app.sleepAfterMs) : '');
  const idleMs = parseSleepAfter(idle.trim() || 'off');
  const afterMs = parseDurationOrSeconds(after);
  const { request, unparsed } = requestOf(form, {});
  const onSubmit = async (): Promise<void> => {
    const params = { stack: app.stack, app: app.name };
    const typed = {
      description: description.trim(),
      onHostLoss: loss === '' || afterMs === undefined ? undefined : { replace: loss, afterMs },
      keepVersions: kept,
      metrics,
      sleepAfterMs: idleMs || (app.sleepAfterMs && 0),
      rollout: request.rollout ?? {},
      alerts: thresholds,
    };
    await edit(
      'putApp',
      params,
      {
        description: app.description ?? '',
        onHostLoss,
        keepVersions,
        rollout,
        alerts: app.alerts,
        metrics: app.metrics,
        sleepAfterMs: app.sleepAfterMs,
      },
      typed,
    );
    refresh('getApp');
  };
  return (
    <ActionDialog
      title={t('appSettings.title', { app: `${app.stack}/${app.name}` })}
      action={t('action.save')}
      canSubmit={
        isKeptValid &&
        isEndpointValid &&
        idleMs !== undefined &&
        thresholds !== undefined &&
        unparsed.size === 0 &&
        (loss === '' || afterMs !== undefined)
      }
      onSubmit={onSubmit}
    >
      <TextField label={t('column.description')} value={description} onText={setDescription} />
      <ChoiceField
        label={t('appSettings.loss')}
        value={loss}
        choices={[
          ...(onHostLoss === undefined ? [{ value: '', label: t('appSettings.loss.default') }] : []),
          { value: 'always', label: t('appSettings.loss.always') },
          { value: 'majority', label: t('appSettings.loss.majority') },
          { value: 'never', label: t('appSettings.loss.never') },
        ]}
        onChoice={(value) => setLoss(value as Loss)}
      />
      {loss !== '' && loss !== 'never' && (
        <QuantityField
          unit="duration"
          label={t('appSettings.after')}
          error={afterMs === undefined ? t('form.invalid') : undefined}
          value={after}
          onText={setAfter}
        />
      )}
      <TextField
        label={t('version.keep')}
        error={isKeptValid ? undefined : t('form.invalid')}
        value={keptText}
        onText={setKeptText}
      />
      <LineRows
        isSingle
        format={portAndPath}
        columns={() => [
          { key: 'port', label: fieldText('containerPort') },
          { key: 'path', label: fieldText('path'), placeholder: '/metrics' },
        ]}
        label={t('metrics.endpoint')}
        hint={t('metrics.endpointHint')}
        error={isEndpointValid ? undefined : t('form.invalid')}
        value={endpoint}
        onText={setEndpoint}
      />
      {app.mode === undefined && (
        <QuantityField
          unit="duration"
          suffix="m"
          label={t('app.sleepAfter')}
          hint={t('app.sleepAfterHint')}
          error={idleMs === undefined ? t('form.invalid') : undefined}
          value={idle}
          onText={setIdle}
        />
      )}
      {idle !== '' && <FeatureLabel of="sleep" />}
      <PolicyFields
        form={form}
        errors={new Map()}
        unparsed={unparsed}
        wasSubmitted={false}
        defaultLabels={{ strategy: t('appSettings.strategy.default'), onFailure: t('appSettings.onFailure.default') }}
        onChange={(change) => setForm({ ...form, ...change })}
      />
      <AlertFields form={alertForm} onChange={setAlertForm} />
    </ActionDialog>
  );
}
