import { constraint, pair, port } from '../../../format/row-formats.ts';
import { useHosts } from '../../../store/lists.ts';
import { useList } from '../../../store/resource.ts';
import { fieldText } from '../../../text/field-text.ts';
import { t } from '../../../text/text.ts';
import { checkPort } from './route-rows.tsx';
import { type Choice, LineRows, type LinesProps, ListField, type RowColumn } from './rows.tsx';

interface PairRowsProps extends LinesProps {
  readonly isSingle?: boolean;
  /** Writes a name without `=` while its value is empty. */
  readonly isValueOptional?: boolean;
  readonly second?: Partial<RowColumn>;
}

const checkName = (text: string) => (text.includes('=') ? fieldText('nameError') : undefined);

/** Edits `NAME=VALUE` lines. */
export const PairRows = ({ isValueOptional, second, ...props }: PairRowsProps) => (
  <LineRows
    {...props}
    format={pair('=', isValueOptional)}
    columns={() => [
      { key: 'name', label: t('form.name'), isRequired: !props.isSingle, check: checkName },
      { key: 'value', label: fieldText('value'), ...second },
    ]}
  />
);

/** Returns the values that each label has on any host. */
export function useHostLabels(): ReadonlyMap<string, readonly string[]> {
  const pairs = (useHosts().value ?? []).flatMap(({ labels }) => Object.entries(labels));
  return new Map([...Map.groupBy(pairs, ([key]) => key)].map(([key, all]) => [key, all.map(([, value]) => value)]));
}

/** Returns the names of a stack's secrets. */
export const useSecretNames = (stack: string) =>
  useList('listSecrets', { topics: ['apps'], keyOf: (each) => `${each.stack}/${each.name}` }).value?.flatMap((each) =>
    each.stack === stack ? each.name : [],
  );

/** Edits a list of secrets of a stack. */
export const SecretNames = ({ stack, ...props }: LinesProps & { readonly stack: string }) => (
  <ListField {...props} suggestions={useSecretNames(stack)} />
);

export const asChoices = (values: readonly string[]): Choice[] => values.map((value) => ({ value, label: value }));

export const matchChoices = (): Choice[] =>
  (['==', '!=', 'in'] as const).map((value) => ({ value, label: fieldText(`op.${value}`) }));

/** Edits the rules that select hosts. It offers the labels that the hosts have. */
export function ConstraintRows(props: LinesProps) {
  const labels = useHostLabels();
  const operators = [...matchChoices(), ...asChoices(['>=', '>', '<=', '<'])];
  return (
    <LineRows
      {...props}
      add={fieldText('addRule')}
      format={constraint}
      newRow={{ op: '==' }}
      columns={({ label = '', op }) => [
        { key: 'label', label: fieldText('hostLabel'), suggestions: [...labels.keys()].sort(), isRequired: true },
        { key: 'op', label: fieldText('operator'), choices: operators, isNarrow: true },
        {
          key: 'values',
          label: fieldText('value'),
          suggestions: labels.get(label),
          placeholder: op === 'in' ? 'a, b' : '',
          isRequired: true,
        },
      ]}
    />
  );
}

const checkPorts = (text: string) => text.split('-', 2).map(checkPort).find(Boolean);

/** Edits the ports that containers publish on their hosts. */
export const PortRows = (props: LinesProps) => (
  <LineRows
    {...props}
    add={fieldText('addPort')}
    format={port}
    columns={() => [
      { key: 'container', label: fieldText('containerPort'), check: checkPorts, isRequired: true },
      { key: 'host', label: fieldText('hostPort'), check: checkPorts, placeholder: fieldText('automatic') },
      {
        key: 'protocol',
        label: fieldText('protocol'),
        choices: [
          { value: '', label: 'TCP' },
          { value: 'udp', label: 'UDP' },
        ],
        isNarrow: true,
      },
      { key: 'address', label: fieldText('hostAddress'), placeholder: '0.0.0.0', isRare: true },
    ]}
  />
);

interface StackAndNameProps extends LinesProps {
  /** The label of the part after the stack. */
  readonly noun: string;
  /** Existing things, as `STACK/NAME` or `STACK`. The user may enter others. */
  readonly known: readonly string[];
  readonly placeholder?: string;
}

/** Edits a `STACK/NAME` in two inputs. */
export function StackAndName({ noun, known, placeholder, ...props }: StackAndNameProps) {
  const parts = known.map((each) => each.split('/'));
  return (
    <LineRows
      {...props}
      isSingle
      format={pair('/', true)}
      columns={({ name }) => [
        { key: 'name', label: fieldText('stack'), suggestions: parts.map(([stack = '']) => stack) },
        {
          key: 'value',
          label: noun,
          placeholder,
          suggestions: parts.flatMap(([stack, own]) => (stack === name && own) || []),
        },
      ]}
    />
  );
}
