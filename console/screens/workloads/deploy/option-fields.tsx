import { containerOptions, type OptionName, optionNames } from '../../../../protocol/workloads/container-options.ts';
import {
  type Cells,
  extraHost,
  gpus,
  hostMount,
  pair,
  type RowFormat,
  securityOption,
  tmpfs,
  ulimit,
} from '../../../format/row-formats.ts';
import { fieldText } from '../../../text/field-text.ts';
import { optionText } from '../../../text/option-text.ts';
import { t } from '../../../text/text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { Collapsible } from '../../../ui/collapsible.tsx';
import { FeatureLabel } from '../../../ui/feature-label.tsx';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';
import { asChoices } from '../fields/common-rows.tsx';
import { QuantityField } from '../fields/quantity-field.tsx';
import { LineRows, ListField, type RowColumn } from '../fields/rows.tsx';
import { type FieldsProps, fieldsOf } from './form-fields.tsx';
import { pathColumn } from './mount-rows.tsx';

const capabilities =
  `ALL AUDIT_WRITE CHOWN DAC_OVERRIDE FOWNER FSETID IPC_LOCK KILL MKNOD NET_ADMIN NET_BIND_SERVICE NET_RAW SETFCAP
  SETGID SETPCAP SETUID SYS_ADMIN SYS_CHROOT SYS_NICE SYS_PTRACE SYS_RESOURCE SYS_TIME`.split(/\s+/);
const ulimitNames =
  'nofile nproc memlock core cpu data fsize locks msgqueue nice rss rtprio rttime sigpending stack'.split(' ');

const suggestions: Partial<Record<OptionName, readonly string[]>> = {
  capAdd: capabilities,
  capDrop: capabilities,
  dnsOptions: ['ndots:1', 'timeout:2', 'attempts:2', 'rotate'],
  runtime: ['runc', 'runsc', 'nvidia'],
  user: ['1000', '1000:1000', 'nobody'],
};

/** Returns the format and the columns of an option whose entries have several parts. */
function tableOf(name: OptionName): readonly [RowFormat, ...RowColumn[]] | undefined {
  const required = (key: string, label: string, placeholder = ''): RowColumn => ({
    key,
    label,
    placeholder,
    isRequired: true,
  });
  const source = { ...pathColumn('source'), label: fieldText('hostPath') };
  const access = (readOnly: string): RowColumn => ({
    key: 'options',
    label: fieldText('access'),
    choices: [
      { value: '', label: fieldText('readWrite') },
      { value: readOnly, label: fieldText('readOnly') },
    ],
  });
  const tables: Partial<Record<OptionName, readonly [RowFormat, ...RowColumn[]]>> = {
    extraHosts: [extraHost, required('name', t('form.name')), required('value', t('column.address'), '192.0.2.7')],
    binds: [hostMount, source, pathColumn(), access('ro')],
    devices: [hostMount, source, { ...pathColumn(), isRequired: false }, access('r')],
    sysctls: [pair(), required('name', t('form.name'), 'net.core.somaxconn'), required('value', fieldText('value'))],
    tmpfs: [
      tmpfs,
      pathColumn(),
      { key: 'size', label: fieldText('size'), unit: 'size' },
      { key: 'options', label: fieldText('mountOptions'), suggestions: ['noexec', 'exec', 'mode=1777'], isRare: true },
    ],
    ulimits: [
      ulimit,
      { ...required('name', t('form.name')), choices: asChoices(ulimitNames) },
      required('soft', fieldText('soft')),
      { key: 'hard', label: fieldText('hard') },
    ],
  };
  return tables[name];
}

const gpuColumns = ({ kind }: Cells): RowColumn[] => [
  {
    key: 'kind',
    label: fieldText('gpuUse'),
    choices: (['', 'all', 'count', 'devices'] as const).map((value) => ({ value, label: fieldText(`gpus.${value}`) })),
  },
  ...(kind === 'count' ? [{ key: 'count', label: fieldText('count'), placeholder: '1' }] : []),
  ...(kind === 'devices'
    ? [{ key: 'devices', label: fieldText('deviceIds'), placeholder: '0, 1', isRequired: true }]
    : []),
];

const securityKinds = ['no-new-privileges', 'seccomp=unconfined', 'apparmor', 'label'] as const;
const securityColumns = ({ kind }: Cells): RowColumn[] => [
  {
    key: 'kind',
    label: fieldText('option'),
    choices: securityKinds.map((value) => ({ value, label: fieldText(`security.${value}`) })),
  },
  ...(kind === 'apparmor' || kind === 'label'
    ? [
        {
          key: 'value',
          label: fieldText('value'),
          suggestions: [kind === 'label' ? 'disable' : 'unconfined'],
          isRequired: true,
        },
      ]
    : []),
];

/** Edits the options that Shoal shares with `docker run`. */
export function OptionFields(props: FieldsProps) {
  const { control, hasError } = fieldsOf(props);
  const fieldOf = (name: OptionName) => {
    const option = containerOptions[name];
    const [{ kind }, field] = [option, { ...control(name), label: optionText(name) }];
    const [format, ...columns] = tableOf(name) ?? [];
    const values = 'choices' in option ? option.choices : undefined;
    if (format !== undefined) return <LineRows {...field} format={format} columns={() => columns} />;
    if (name === 'gpus')
      return (
        <>
          <LineRows {...field} isSingle format={gpus} columns={gpuColumns} />
          {field.value !== '' && <FeatureLabel of="gpus" />}
        </>
      );
    if (name === 'securityOpt') return <LineRows {...field} format={securityOption} columns={securityColumns} />;
    if (kind === 'list') return <ListField {...field} suggestions={suggestions[name]} />;
    if (name === 'memorySwap') return <QuantityField {...field} unit="size" hint={fieldText('swapHint')} />;
    if (kind === 'size') return <QuantityField {...field} unit="size" />;
    if (kind === 'toggle')
      return (
        <CheckField
          label={field.label}
          isChecked={field.value !== ''}
          onCheck={(isOn) => field.onText(isOn ? 'true' : '')}
        />
      );
    if (values === undefined) return <TextField {...field} suggestions={suggestions[name] ?? []} />;
    return (
      <ChoiceField
        {...field}
        choices={[{ value: '', label: fieldText('default') }, ...asChoices(values)]}
        onChoice={field.onText}
      />
    );
  };
  const isWide = (name: OptionName) => name === 'gpus' || name === 'securityOpt' || tableOf(name) !== undefined;
  const ofKind = (...kinds: string[]) =>
    optionNames.filter((name) => kinds.includes(containerOptions[name].kind) && !isWide(name));
  const used = optionNames.filter((name) => props.form[name].trim() !== '');
  return (
    <Collapsible
      title={t('deploy.options')}
      summary={used.map(optionText).join(' · ') || t('deploy.optionsDefault')}
      hasError={hasError(...optionNames)}
    >
      <div class="column">
        <p class="note wrap">{t('deploy.optionsHint')}</p>
        <div class="form-grid">{ofKind('text', 'size', 'number').map(fieldOf)}</div>
        <div class="form-grid">{ofKind('toggle').map(fieldOf)}</div>
        <div class="form-grid narrow-lists">{ofKind('list').map(fieldOf)}</div>
        {optionNames.filter(isWide).map(fieldOf)}
      </div>
    </Collapsible>
  );
}
