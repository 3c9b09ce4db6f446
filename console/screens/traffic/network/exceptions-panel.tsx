import { useState } from 'preact/hooks';
import type { AppAddress } from '../../../../protocol/schemas/traffic/network.ts';
import { call } from '../../../api/client.ts';
import { refresh } from '../../../store/resource.ts';
import { egressText } from '../../../text/egress-text.ts';
import { t } from '../../../text/text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Facts, Panel } from '../../../ui/panel.tsx';

const exceptions = ['canReachMetadata', 'canUseAnyAddress'] as const;

/** Shows which network rules an app is exempt from. A mesh admin can change that. */
export const ExceptionsPanel = ({ appAddress }: { readonly appAddress: AppAddress }) => (
  <Panel
    title={egressText('exceptions')}
    actions={
      <IfAllowed permission="network-exceptions.set">
        <button type="button" onClick={() => openDialog(() => <ExceptionsDialog appAddress={appAddress} />)}>
          {egressText('editExceptions')}
        </button>
      </IfAllowed>
    }
  >
    <Facts facts={exceptions.map((each) => [egressText(each), egressText(appAddress[each] ? 'allowed' : 'denied')])} />
  </Panel>
);

function ExceptionsDialog({ appAddress }: { readonly appAddress: AppAddress }) {
  const { stack, app, canReachMetadata = false, canUseAnyAddress = false } = appAddress;
  const [body, setBody] = useState({ canReachMetadata, canUseAnyAddress });
  const save = async () => {
    await call('setNetworkExceptions', { params: { stack, app }, body });
    refresh('listAppAddresses');
  };
  return (
    <ActionDialog title={egressText('exceptions')} action={t('action.save')} canSubmit onSubmit={save}>
      {exceptions.map((each) => (
        <div key={each}>
          <CheckField
            label={egressText(each)}
            isChecked={body[each]}
            onCheck={(isChecked) => setBody({ ...body, [each]: isChecked })}
          />
          <p class="muted small wrap">{egressText(`${each}Hint`)}</p>
        </div>
      ))}
    </ActionDialog>
  );
}
