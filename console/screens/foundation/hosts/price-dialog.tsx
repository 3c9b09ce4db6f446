import { useState } from 'preact/hooks';
import type { Host } from '../../../../protocol/schemas/foundation/host.ts';
import { call } from '../../../api/client.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { TextField } from '../../../ui/text-field.tsx';
/** Sets or removes the price of a host. */
export function PriceDialog({ host }: { readonly host: Host }) {
  const [typed, setTyped] = useState(String(host.pricePerHour ?? ''));
  const text = typed.trim();
  const isValid = /^(\d+(\.\d+)?)?$/.test(text);
  const body = { pricePerHour: text === '' ? null : Number(text) };
  return (
    <ActionDialog
      title={host.name}
      action={t('action.save')}
      canSubmit={isValid}
      onSubmit={() => call('changeHost', { params: { host: host.id }, body })}
    >
      <TextField
        label={t('host.price')}
        hint={t('host.priceHint')}
        error={isValid ? undefined : t('form.invalid')}
        value={typed}
        onText={setTyped}
      />
    </ActionDialog>
  );
}
