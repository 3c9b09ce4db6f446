import { useState } from 'preact/hooks';
import { isName } from '../../../../protocol/foundation/names.ts';
import { call } from '../../../api/client.ts';
import { refresh } from '../../../store/resource.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { FeatureLabel } from '../../../ui/feature-label.tsx';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';

const kinds = ['standard', 'internal', 'macvlan'] as const;
const examples = { parent: 'eth0', subnet: '192.168.1.0/24', range: '192.168.1.192/27', gateway: '192.168.1.1' };

/** Creates a named network. The API validates the addresses of a macvlan network. */
export function NetworkDialog() {
  const [name, setName] = useState('');
  const [description, setDescription] = useState('');
  const [kind, setKind] = useState<(typeof kinds)[number]>('standard');
  const [lan, setLan] = useState({ parent: '', subnet: '', range: '', gateway: '' });
  const { gateway, ...required } = lan;
  return (
    <ActionDialog
      title={t('network.create')}
      action={t('network.createAction')}
      canSubmit={isName(name) && (kind !== 'macvlan' || !Object.values(required).includes(''))}
      onSubmit={async () => {
        const body = {
          name,
          ...(description.trim() === '' ? {} : { description: description.trim() }),
          ...(kind === 'internal' ? { internal: true } : {}),
          ...(kind === 'macvlan' ? { macvlan: gateway === '' ? required : lan } : {}),
        };
        await call('createNetwork', { body });
        refresh('listNetworks');
      }}
    >
      <TextField
        label={t('form.name')}
        error={name === '' || isName(name) ? undefined : t('deploy.nameError')}
        value={name}
        onText={setName}
      />
      <TextField label={t('column.description')} value={description} onText={setDescription} />
      <ChoiceField
        label={t('network.kind')}
        hint={t(`network.${kind}Hint`)}
        value={kind}
        choices={kinds.map((value) => ({ value, label: t(`network.${value}`) }))}
        onChoice={(value) => setKind(kinds.find((one) => one === value) ?? 'standard')}
      />
      {kind === 'macvlan' && <FeatureLabel of="macvlan" />}
      {kind === 'macvlan' && (
        <div class="form-grid">
          {(['parent', 'subnet', 'range', 'gateway'] as const).map((field) => (
            <TextField
              key={field}
              label={t(`network.${field}`)}
              hint={t(`network.${field}Hint`)}
              placeholder={examples[field]}
              value={lan[field]}
              onText={(text) => setLan((before) => ({ ...before, [field]: text.trim() }))}
            />
          ))}
        </div>
      )}
    </ActionDialog>
  );
}
