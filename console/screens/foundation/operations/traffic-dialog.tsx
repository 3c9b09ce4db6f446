import { useState } from 'preact/hooks';
import type { OperationId } from '../../../../protocol/ids.ts';
import type { RolloutView } from '../../../../protocol/schemas/workloads/rollout.ts';
import { call } from '../../../api/client.ts';
import { parseMatch, parsePercent, writeMatch } from '../../../format/traffic.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { TextField } from '../../../ui/text-field.tsx';
import { useVersionName } from '../../workloads/apps/use-app-data.ts';
import { PairRows } from '../../workloads/fields/common-rows.tsx';

/** Identifies a rollout, and holds its state. */
export interface RolloutProps {
  readonly stack: string;
  readonly app: string;
  readonly cluster: string;
  readonly operationId: OperationId;
  readonly rollout: RolloutView;
}

/** Changes the traffic that the new version gets while its rollout waits for approval. */
export function TrafficDialog({ stack, app, cluster, operationId, rollout }: RolloutProps) {
  const [percent, setPercent] = useState(String(rollout.traffic?.weight ?? ''));
  const [header, setHeader] = useState(writeMatch(rollout.traffic?.header));
  const [cookie, setCookie] = useState(writeMatch(rollout.traffic?.cookie));
  const nameOfVersion = useVersionName({ stack, name: app }, [rollout.from.version, rollout.to]);
  const weight = parsePercent(percent);
  const isValid = weight !== undefined || percent.trim() === '';
  const traffic = {
    ...(weight === undefined ? {} : { weight }),
    ...(header.trim() === '' ? {} : { header: parseMatch(header) }),
    ...(cookie.trim() === '' ? {} : { cookie: parseMatch(cookie) }),
  };
  return (
    <ActionDialog
      title={t('traffic.title', { to: nameOfVersion(rollout.to) })}
      action={t('action.save')}
      canSubmit={isValid}
      onSubmit={() =>
        call('actOnRollout', { params: { stack, app, action: 'traffic' }, body: { cluster, operationId, traffic } })
      }
    >
      <TextField
        label={t('traffic.weight')}
        hint={t('traffic.weightHint')}
        error={isValid ? undefined : t('form.wholeNumber', { max: 100 })}
        value={percent}
        onText={setPercent}
      />
      <PairRows
        isSingle
        isValueOptional
        label={t('traffic.header')}
        hint={t('traffic.matchHint')}
        value={header}
        onText={setHeader}
      />
      <PairRows
        isSingle
        isValueOptional
        label={t('traffic.cookie')}
        hint={t('traffic.matchHint')}
        value={cookie}
        onText={setCookie}
      />
    </ActionDialog>
  );
}
