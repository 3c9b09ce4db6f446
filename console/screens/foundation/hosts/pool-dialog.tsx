import { msg } from '../../../../protocol/messages/message.ts';
import { parseCredentials } from '../../../../protocol/pool-credentials.ts';
import type { MachinePool } from '../../../../protocol/schemas/fleet/machine-pool.ts';
import type { Host } from '../../../../protocol/schemas/foundation/host.ts';
import {
  parseBytes,
  parseCores,
  parseDuration,
  writeBytes,
  writeCores,
  writeDuration,
} from '../../../../protocol/units.ts';
import { call } from '../../../api/client.ts';
import { FieldReader } from '../../../format/field-reader.ts';
import { refresh } from '../../../store/resource.ts';
import { machineText } from '../../../text/machine-pool-text.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';
import { useForm } from '../../traffic/network/use-form.ts';
import { PairRows } from '../../workloads/fields/common-rows.tsx';
import { QuantityField } from '../../workloads/fields/quantity-field.tsx';
import { labelChanges } from './label-changes.ts';

const linesOf = (pairs: Readonly<Record<string, string>> = {}) =>
  Object.entries(pairs)
    .map((pair) => pair.join('='))
    .join('\n');
const parsePrice = (text: string) => (/^\d+(\.\d+)?$/.test(text) ? Number(text) : undefined);
const controlOf = ({ pointer }: { readonly pointer: string }) =>
  /^\/(driver|settings|credentials|min|max|memory|cpu|labels|zone|cluster|price|idle|joinTimeout)/.exec(pointer)?.[1];

function parsePairs(text: string): Record<string, string> | undefined {
  const parsed = labelChanges({}, text);
  return parsed.ok
    ? Object.fromEntries(Object.entries(parsed.labels).map(([key, value]) => [key, value ?? '']))
    : undefined;
}

/** Parses a control that may be empty. */
function read<T>(reader: FieldReader, control: string, text: string, parse: (text: string) => T | undefined) {
  const value = text.trim() === '' ? undefined : parse(text.trim());
  if (value === undefined && text.trim() !== '') reader.refuse(control, msg('http.field-invalid'));
  return value;
}

/** Creates or edits a machine pool. */
export function PoolDialog({ pool }: { readonly pool?: MachinePool }) {
  const { draft, bind, change, submit } = useForm({
    name: pool?.name ?? '',
    driver: pool?.driver ?? '',
    settings: linesOf(pool?.settings),
    credentials: '',
    min: String(pool?.min ?? 0),
    max: String(pool?.max ?? ''),
    memory: pool ? writeBytes(pool.memoryCapacityBytes) : '',
    cpu: pool ? writeCores(pool.cpuMilli) : '',
    arch: pool?.arch ?? 'amd64',
    labels: linesOf(pool?.labels),
    zone: pool?.zone ?? '',
    cluster: pool?.cluster ?? '',
    price: String(pool?.pricePerHour ?? ''),
    idle: writeDuration(pool?.idleMs ?? 600_000),
    joinTimeout: writeDuration(pool?.joinTimeoutMs ?? 600_000),
  });
  const reader = new FieldReader();
  const name = reader.required('name', draft.name);
  const value = {
    driver: reader.required('driver', draft.driver),
    settings: read(reader, 'settings', draft.settings, parsePairs) ?? {},
    credentials: read(reader, 'credentials', draft.credentials, (text) =>
      [parseCredentials(text)].find((each) => typeof each === 'object'),
    ),
    min: reader.integer('min', draft.min, 300, 0),
    max: reader.integer('max', draft.max, 300, 0),
    memoryCapacityBytes: read(reader, 'memory', reader.required('memory', draft.memory), parseBytes) ?? 0,
    cpuMilli: read(reader, 'cpu', reader.required('cpu', draft.cpu), parseCores) ?? 0,
    arch: draft.arch,
    labels: read(reader, 'labels', draft.labels, parsePairs),
    zone: draft.zone.trim() || undefined,
    cluster: draft.cluster.trim() || undefined,
    pricePerHour: read(reader, 'price', draft.price, parsePrice),
    idleMs: read(reader, 'idle', draft.idle, parseDuration),
    joinTimeoutMs: read(reader, 'joinTimeout', draft.joinTimeout, parseDuration),
  };
  const send = (body: typeof value) =>
    call('putMachinePool', { params: { pool: name }, body }).then(() => refresh('listMachinePools'));
  const field = (
    control: Exclude<keyof typeof draft, 'arch'>,
    props: Partial<Parameters<typeof TextField>[0]> = {},
  ) => <TextField label={machineText(control)} {...props} {...bind(control)} />;
  const named = (control: Exclude<keyof typeof draft, 'arch'>) => ({ label: machineText(control), ...bind(control) });
  return (
    <ActionDialog
      title={pool?.name ?? machineText('create')}
      action={t('action.save')}
      onSubmit={() => submit({ value, faults: reader.faults }, send, controlOf)}
    >
      {!pool && field('name')}
      {field('driver', { suggestions: ['aws', 'hcloud', 'openstack'] })}
      <PairRows {...named('settings')} hint={machineText('settingsHint')} />
      <PairRows {...named('credentials')} hint={machineText('credentialsHint')} second={{ isSecret: true }} />
      {field('min')}
      {field('max')}
      <QuantityField {...named('memory')} unit="size" placeholder="7.5g" />
      {field('cpu', { placeholder: '4' })}
      <ChoiceField
        label={machineText('arch')}
        value={draft.arch}
        choices={['amd64', 'arm64'].map((arch) => ({ value: arch, label: arch }))}
        onChoice={(arch) => change({ arch: arch === 'arm64' ? arch : 'amd64' })}
      />
      <PairRows {...named('labels')} />
      {field('zone')}
      {field('cluster')}
      {field('price', { hint: machineText('priceHint') })}
      <QuantityField {...named('idle')} unit="duration" />
      <QuantityField {...named('joinTimeout')} unit="duration" />
    </ActionDialog>
  );
}

/** Sets or removes the price of a host. */
export function PriceDialog({ host }: { readonly host: Host }) {
  const { draft, bind, submit } = useForm({ price: String(host.pricePerHour ?? '') });
  const reader = new FieldReader();
  const value = { pricePerHour: read(reader, 'price', draft.price, parsePrice) ?? null };
  const send = (body: typeof value) => call('changeHost', { params: { host: host.id }, body });
  return (
    <ActionDialog
      title={host.name}
      action={t('action.save')}
      onSubmit={() => submit({ value, faults: reader.faults }, send, controlOf)}
    >
      <TextField label={machineText('price')} hint={machineText('priceHint')} {...bind('price')} />
    </ActionDialog>
  );
}
