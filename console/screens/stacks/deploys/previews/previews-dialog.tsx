import { useState } from 'preact/hooks';
import type { Previews } from '../../../../../protocol/schemas/data/preview.ts';
import { parseDuration, writeDuration } from '../../../../../protocol/units.ts';
import { call } from '../../../../api/client.ts';
import { forkText } from '../../../../text/fork-text.ts';
import { previewText } from '../../../../text/preview-text.ts';
import { stackText } from '../../../../text/stack-text.ts';
import { t } from '../../../../text/text.ts';
import { CheckField } from '../../../../ui/check-field.tsx';
import { ActionDialog } from '../../../../ui/dialog.tsx';
import { TextField } from '../../../../ui/text-field.tsx';
import { QuantityField } from '../../../workloads/fields/quantity-field.tsx';
import { VariablesTable } from '../../changes/variables-table.tsx';
import { changesOf, NO_EDITS } from '../source/variable-edits.ts';

/** Turns previews on, or changes their limits and variables. */
export function PreviewsDialog({ stack, previews }: { readonly stack: string; readonly previews: Previews }) {
  const [max, setMax] = useState(String(previews.maxPreviews));
  const [ttl, setTtl] = useState(writeDuration(previews.ttlMs));
  const [copiesData, setCopiesData] = useState(previews.copiesData === true);
  const [edits, setEdits] = useState(NO_EDITS);
  const rows = previews.variables.map((name) => ({ name }));
  const body = {
    isEnabled: true,
    maxPreviews: /^[1-9]\d*$/.test(max) ? Number(max) : undefined,
    ttlMs: parseDuration(ttl),
    variables: changesOf(edits, rows),
    copiesData,
  };
  const errorOf = (value: number | undefined) => (value === undefined ? t('form.invalid') : undefined);
  return (
    <ActionDialog
      title={previewText('settings')}
      action={previews.isEnabled ? t('action.save') : previewText('enable')}
      canSubmit={!Object.values(body).includes(undefined)}
      onSubmit={() => call('setPreviews', { params: { stack }, body })}
    >
      <div class="form-grid">
        <TextField label={previewText('max')} error={errorOf(body.maxPreviews)} value={max} onText={setMax} />
        <QuantityField
          unit="duration"
          suffix="d"
          label={stackText('ttl')}
          hint={previewText('ttlHint')}
          error={errorOf(body.ttlMs)}
          value={ttl}
          onText={setTtl}
        />
      </div>
      <CheckField label={forkText('copiesData')} isChecked={copiesData} onCheck={setCopiesData} />
      <p class="muted small">{forkText('copiesDataHint')}</p>
      <p>{previewText('variablesHint')}</p>
      <VariablesTable listed={rows} edits={edits} onChange={setEdits} />
    </ActionDialog>
  );
}
