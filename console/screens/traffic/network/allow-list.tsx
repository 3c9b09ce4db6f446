import { useState } from 'preact/hooks';
import { parseDestination } from '../../../../protocol/foundation/egress.ts';
import { call } from '../../../api/client.ts';
import { destination } from '../../../format/row-formats.ts';
import { refresh } from '../../../store/resource.ts';
import { egressText } from '../../../text/egress-text.ts';
import { fieldText } from '../../../text/field-text.ts';
import { t } from '../../../text/text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { FeatureLabel } from '../../../ui/feature-label.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Labels } from '../../../ui/labels.tsx';
import { Panel } from '../../../ui/panel.tsx';
import { LineRows } from '../../workloads/fields/rows.tsx';

interface Props {
  readonly type: 'team' | 'network';
  readonly of: { readonly name: string; readonly allowList?: readonly string[] };
}

/** Shows the destinations that a team or a network is limited to. */
export const AllowList = ({ of: { allowList } }: Pick<Props, 'of'>) =>
  allowList?.length ? (
    <Labels labels={allowList} />
  ) : (
    <span class="muted">{egressText(allowList ? 'blocked' : 'notLimited')}</span>
  );

export const AllowListButton = (props: Props) => (
  <IfAllowed permission="egress.set">
    <button type="button" onClick={() => openDialog(() => <AllowListDialog {...props} />)}>
      {egressText('limit')}
    </button>
  </IfAllowed>
);

export const AllowListPanel = (props: Props) => (
  <Panel title={egressText('egress')} badge={<FeatureLabel of="egress" />} actions={<AllowListButton {...props} />}>
    <AllowList of={props.of} />
  </Panel>
);

function AllowListDialog({ type, of: { name, allowList } }: Props) {
  const [isLimited, setLimited] = useState(allowList !== undefined);
  const [text, setText] = useState(allowList?.join('\n') ?? '');
  const entries = text.split(/[\s,]+/).filter(Boolean);
  const invalid = entries.find((entry) => parseDestination(entry) === undefined);
  const save = async () => {
    await call('setEgress', { params: { type, name }, body: { allowList: isLimited ? entries : null } });
    refresh(type === 'team' ? 'getTeam' : 'listNetworks');
  };
  return (
    <ActionDialog
      title={`${egressText('egress')} · ${name}`}
      action={t('action.save')}
      canSubmit={!isLimited || invalid === undefined}
      onSubmit={save}
    >
      <CheckField label={egressText('isLimited')} isChecked={isLimited} onCheck={setLimited} />
      {isLimited && (
        <LineRows
          format={destination}
          columns={() => [
            { key: 'range', label: fieldText('addressOrRange'), placeholder: '10.0.0.0/8', isRequired: true },
            { key: 'ports', label: fieldText('port'), placeholder: fieldText('any'), isNarrow: true },
            {
              key: 'protocol',
              label: fieldText('protocol'),
              choices: ['', 'tcp', 'udp'].map((value) => ({ value, label: value.toUpperCase() || fieldText('any') })),
              isNarrow: true,
            },
          ]}
          label={egressText('destinations')}
          hint={egressText('destinationsHint')}
          error={invalid && `${egressText('invalid')} ${invalid}`}
          value={text}
          onText={setText}
        />
      )}
      <p class="muted small wrap">{egressText('scope')}</p>
    </ActionDialog>
  );
}
