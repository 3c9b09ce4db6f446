import { consoleDomain } from '../../../../protocol/schemas/traffic/certificate.ts';
import { call } from '../../../api/client.ts';
import { formatDateTime } from '../../../format/time.ts';
import { linkTo } from '../../../store/link.ts';
import { refresh, useItem } from '../../../store/resource.ts';
import { goTo } from '../../../store/router.ts';
import { language } from '../../../text/text.ts';
import { trustText as text } from '../../../text/trust-text.ts';
import { ConfirmDialog } from '../../../ui/confirm-dialog.tsx';
import { Copyable } from '../../../ui/copy-button.tsx';
import { openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Facts, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { ResourcePanel } from '../resources/resource-panel.tsx';

/** Shows the mesh key and the HTTPS settings to mesh admins. */
export const TrustPanels = () => (
  <IfAllowed permission="key.rotate">
    <div class="grid is-even">
      <KeyPanel />
      <HttpsPanel />
    </div>
    <ResourcePanel kind={consoleDomain} />
  </IfAllowed>
);

const RotateDialog = () => (
  <ConfirmDialog
    title={text('rotate')}
    action={text('rotate')}
    description={text('rotateDescription')}
    onSubmit={async () => goTo(linkTo(['operations', (await call('rotateMeshKey')).id]))}
  />
);

const ReplaceDialog = () => (
  <ConfirmDialog
    title={text('replace')}
    action={text('replace')}
    description={text('replaceDescription')}
    name="ca"
    onSubmit={() => call('replaceCa').then(() => refresh('getCa'))}
  />
);

function KeyPanel() {
  const status = useItem('getMeshKey', { topics: ['members'] });
  return (
    <Panel
      title={text('key')}
      actions={
        <button type="button" onClick={() => openDialog(RotateDialog)}>
          {text('rotate')}
        </button>
      }
    >
      <ResourceView of={status}>
        {({ isRotationSuggested, rotatedAt, pendingRecords, pendingHosts }) => (
          <div class="column">
            <p class={isRotationSuggested ? 'note' : 'muted'}>
              {text(isRotationSuggested ? 'suggested' : 'keyDescription')}
            </p>
            <Facts
              facts={[
                [
                  text('rotatedAt'),
                  rotatedAt === undefined ? text('never') : formatDateTime(rotatedAt, language.value),
                ],
                [text('pendingRecords'), String(pendingRecords)],
                [text('pendingHosts'), pendingHosts.join(', ') || '0'],
              ]}
            />
          </div>
        )}
      </ResourceView>
    </Panel>
  );
}

function HttpsPanel() {
  const authority = useItem('getCa', { topics: ['apps'] });
  const replace = (
    <button type="button" class="danger" onClick={() => openDialog(ReplaceDialog)}>
      {text('replace')}
    </button>
  );
  return (
    <Panel title={text('https')} actions={replace}>
      <ResourceView of={authority}>
        {({ fingerprint }) => (
          <Facts
            facts={[[text('fingerprint'), <Copyable key="ca" value={fingerprint} name={text('fingerprint')} />]]}
          />
        )}
      </ResourceView>
    </Panel>
  );
}
