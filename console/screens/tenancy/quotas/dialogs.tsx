import { useState } from 'preact/hooks';
import type { Quota } from '../../../../protocol/schemas/tenancy/quota.ts';
import { parseBytes, parseCores, writeBytes, writeCores } from '../../../../protocol/units.ts';
import { call } from '../../../api/client.ts';
import { refresh } from '../../../store/resource.ts';
import { type QuotaTextKey, quotaText } from '../../../text/quota-text.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { TextField } from '../../../ui/text-field.tsx';
import { QuantityField } from '../../workloads/fields/quantity-field.tsx';

interface Unit {
  parse(text: string): number | undefined;
  write(value: number): string;
}

const bytes: Unit = { parse: parseBytes, write: writeBytes };
const cores: Unit = { parse: parseCores, write: writeCores };
const count: Unit = { parse: (text) => (/^\d+$/.test(text) ? Number(text) : undefined), write: String };

/** Renders optional number fields. `change` has only the edited ones, with null for one that was emptied. */
function useNumbers<Name extends QuotaTextKey>(
  stored: Partial<Record<NoInfer<Name>, number>>,
  specs: readonly (readonly [name: Name, unit: Unit, placeholder?: string])[],
) {
  const [edits, setEdits] = useState<Partial<Record<Name, string>>>({});
  const change: Partial<Record<Name, number | null>> = {};
  const fields = specs.map(([name, unit, placeholder = '']) => {
    const before = stored[name];
    const text = edits[name] ?? (before === undefined ? '' : unit.write(before));
    const value = text.trim() === '' ? null : unit.parse(text.trim());
    if (name in edits && value !== undefined) change[name] = value;
    const field = {
      label: quotaText(name),
      error: value === undefined ? t('form.invalid') : undefined,
      placeholder,
      value: text,
      onText: (typed: string) => setEdits((old) => ({ ...old, [name]: typed })),
    };
    return unit === bytes ? (
      <QuantityField key={name} unit="size" suffix="g" {...field} />
    ) : (
      <TextField key={name} {...field} />
    );
  });
  return { fields, change, isValid: Object.keys(edits).every((name) => name in change) };
}

export function QuotaDialog({ quota }: { readonly quota: Quota }) {
  const { fields, change, isValid } = useNumbers(quota, [
    ['memoryBytes', bytes],
    ['cpuMilli', cores],
    ['containers', count],
    ['imageBytes', bytes],
    ['volumes', count],
    ['volumeBytes', bytes],
    ['backupBytes', bytes],
    ['builds', count],
    ['defaultMemoryBytes', bytes, '256m'],
    ['defaultCpuMilli', cores, '0.25'],
  ]);
  const save = async () => {
    await call('putQuota', { params: { team: quota.team }, body: change });
    refresh('listQuotas');
  };
  return (
    <ActionDialog
      title={`${quotaText('setQuotas')}: ${quota.team}`}
      action={t('action.save')}
      canSubmit={isValid}
      onSubmit={save}
    >
      <p class="muted">{quotaText('quotasHint')}</p>
      {fields}
    </ActionDialog>
  );
}
