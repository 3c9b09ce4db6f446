import { acme } from '../../../../protocol/schemas/traffic/certificate.ts';
import { call } from '../../../api/client.ts';
import { domainText } from '../../../text/domain-text.ts';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { FeatureLabel } from '../../../ui/feature-label.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { EditDialog } from '../../foundation/resources/item-dialogs.tsx';
import { ResourcePanel } from '../../foundation/resources/resource-panel.tsx';
import { DialogButton } from '../../foundation/users/parts.tsx';

const RetryButton = () => (
  <IfAllowed permission="acme.put">
    <DialogButton label={domainText('retryOrders')}>
      <ActionDialog
        title={domainText('retryOrders')}
        action={domainText('retryOrders')}
        onSubmit={() => call('retryAcmeOrders')}
      >
        <p>{domainText('retryOrdersHint')}</p>
      </ActionDialog>
    </DialogButton>
  </IfAllowed>
);

/** Shows the ACME setting. */
export const AcmePanel = () => (
  <ResourcePanel kind={acme} badge={<FeatureLabel of="acme" />} buttons={() => <RetryButton />} />
);

/** The dialog that sets up ACME, for screens that have not loaded the setting. */
export const EnableAcmeDialog = () => <EditDialog kind={acme} />;
