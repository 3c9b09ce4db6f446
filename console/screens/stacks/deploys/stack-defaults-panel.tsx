import { useState } from 'preact/hooks';
import { DEFAULT_RESERVATION_BYTES } from '../../../../protocol/memory.ts';
import { formatBytes, parseBytes, writeBytes } from '../../../../protocol/units.ts';
import { call } from '../../../api/client.ts';
import { useStackDefaults } from '../../../store/lists.ts';
import { refresh } from '../../../store/resource.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Facts, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { QuantityField } from '../../workloads/fields/quantity-field.tsx';

/** Shows the mesh-wide defaults, which apply to stacks that set none. */
export function StackDefaultsPanel() {
  return (
    <ResourceView of={useStackDefaults()}>
      {({ memoryReservationBytes }) => (
        <Panel
          title={t('stack.defaults')}
          actions={
            <IfAllowed permission="stack-defaults.set">
              <button
                type="button"
                class="quiet"
                onClick={() => openDialog(() => <EditDefaults reservationBytes={memoryReservationBytes} />)}
              >
                {t('action.edit')}
              </button>
            </IfAllowed>
          }
        >
          <Facts facts={[[t('stack.reservation'), formatBytes(memoryReservationBytes)]]} />
        </Panel>
      )}
    </ResourceView>
  );
}

function EditDefaults({ reservationBytes }: { readonly reservationBytes: number }) {
  const [text, setText] = useState(writeBytes(reservationBytes));
  const bytes = parseBytes(text);
  const isValid = text.trim() === '' || bytes !== undefined;
  return (
    <ActionDialog
      title={t('stack.defaults')}
      action={t('action.save')}
      canSubmit={isValid}
      onSubmit={async () => {
        await call('changeStackDefaults', { body: { memoryReservationBytes: bytes ?? null } });
        refresh('getStackDefaults');
      }}
    >
      <QuantityField
        unit="size"
        label={t('stack.reservation')}
        hint={t('stack.defaultsHint')}
        error={isValid ? undefined : t('form.invalid')}
        placeholder={writeBytes(DEFAULT_RESERVATION_BYTES)}
        value={text}
        onText={setText}
      />
    </ActionDialog>
  );
}
