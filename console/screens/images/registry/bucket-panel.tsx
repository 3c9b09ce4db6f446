import { imageBucket } from '../../../../protocol/schemas/images/image-settings.ts';
import type { BlobTotal, BucketStatus } from '../../../../protocol/schemas/images/registry-storage.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { call } from '../../../api/client.ts';
import { linkTo } from '../../../store/link.ts';
import { can } from '../../../store/permissions.ts';
import { refresh, useItem } from '../../../store/resource.ts';
import { goTo } from '../../../store/router.ts';
import { storageText } from '../../../text/storage-text.ts';
import { ConfirmDialog } from '../../../ui/confirm-dialog.tsx';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { FeatureLabel } from '../../../ui/feature-label.tsx';
import { MessageText } from '../../../ui/message-text.tsx';
import { Facts, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { Status } from '../../../ui/status.tsx';
import { ResourcePanel } from '../../foundation/resources/resource-panel.tsx';
import { DialogButton } from '../../foundation/users/parts.tsx';

const totalText = ({ count, sizeBytes }: BlobTotal) => storageText('total', { count, size: formatBytes(sizeBytes) });

/** Shows the bucket behind the registry, its backlog and its problems. */
export function BucketPanel() {
  const storage = useItem('getImageStorage', { query: { bucket: true }, topics: ['images'] });
  const verify = () =>
    can('image.verify') && (
      <DialogButton label={storageText('verify')}>
        <VerifyDialog />
      </DialogButton>
    );
  return (
    <>
      <ResourcePanel kind={imageBucket} badge={<FeatureLabel of="image-bucket" />} buttons={verify} />
      <ResourceView of={storage}>{({ bucket }) => bucket && <Contents status={bucket} />}</ResourceView>
    </>
  );
}

function Contents({ status: { current, previous, backlog, damaged, problems } }: { readonly status: BucketStatus }) {
  if (current === undefined && previous.length === 0) return null;
  const forget = previous.length > 0 && can('bucket.forget') && (
    <DialogButton label={storageText('forget')} tone="danger">
      <ConfirmDialog
        title={storageText('forget')}
        action={storageText('forget')}
        description={storageText('forgetDescription')}
        name={previous[0]?.name}
        onSubmit={() => call('forgetImageBuckets', {}).then(() => refresh('getImageStorage'))}
      />
    </DialogButton>
  );
  return (
    <Panel title={storageText('bucket')} actions={forget}>
      {current && (
        <Facts
          facts={[
            [storageText('location'), current.location],
            [storageText('stored'), totalText(current.stored)],
            [storageText('backlog'), totalText(backlog)],
          ]}
        />
      )}
      {previous.map(({ endpoint, location, stored }) => (
        <p key={`${endpoint} ${location}`}>
          <Status tone="busy">{storageText('previous', { location, total: totalText(stored) })}</Status>
        </p>
      ))}
      {problems.map((problem) => (
        <p key={problem.detail}>
          <Status tone="bad">
            <MessageText of={problem} />
          </Status>
        </p>
      ))}
      {damaged.map(({ digest, damage, repositories }) => (
        <p key={digest}>
          {storageText(damage)}: <code title={digest}>{digest.slice(0, 19)}</code> {repositories.join(', ')}
        </p>
      ))}
    </Panel>
  );
}

function VerifyDialog() {
  const start = async () => goTo(linkTo(['operations', (await call('verifyImages', { body: { isBucket: true } })).id]));
  return (
    <ActionDialog title={storageText('verify')} action={storageText('verify')} canSubmit onSubmit={start}>
      <p>{storageText('verifyDescription')}</p>
    </ActionDialog>
  );
}
