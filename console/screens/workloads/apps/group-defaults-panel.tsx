import { useState } from 'preact/hooks';
import { DEFAULT_RESERVATION_BYTES } from '../../../../protocol/memory.ts';
import { formatBytes, parseBytes, writeBytes } from '../../../../protocol/units.ts';
import { call } from '../../../api/client.ts';
import { useGroupDefaults } from '../../../store/lists.ts';
import { refresh } from '../../../store/resource.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Facts, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { QuantityField } from '../fields/quantity-field.tsx';

/** Shows the mesh-wide defaults, which apply to groups that set none. */
export function GroupDefaultsPanel() {
  return (
    <ResourceView of={useGroupDefaults()}>
      {({ memoryReservationBytes }) => (
        <Panel
          title={t('group.defaults')}
          actions={
            <IfAllowed permission="group-defaults.set">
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
          <Facts facts={[[t('group.reservation'), formatBytes(memoryReservationBytes)]]} />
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
      title={t('group.defaults')}
      action={t('action.save')}
      canSubmit={isValid}
      onSubmit={async () => {
        await call('changeGroupDefaults', { body: { memoryReservationBytes: bytes ?? null } });
        refresh('getGroupDefaults');
      }}
    >
      <QuantityField
        unit="size"
        label={t('group.reservation')}
        hint={t('group.defaultsHint')}
        error={isValid ? undefined : t('form.invalid')}
        placeholder={writeBytes(DEFAULT_RESERVATION_BYTES)}
        value={text}
        onText={setText}
      />
    </ActionDialog>
  );
}
