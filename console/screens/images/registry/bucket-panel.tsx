import { useState } from 'preact/hooks';
import type { BlobTotal, Bucket, BucketStatus } from '../../../../protocol/schemas/images/registry-storage.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { call } from '../../../api/client.ts';
import { linkTo } from '../../../store/link.ts';
import { refresh, useItem } from '../../../store/resource.ts';
import { goTo } from '../../../store/router.ts';
import { storageText } from '../../../text/storage-text.ts';
import { detailText, t } from '../../../text/text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { ConfirmDialog } from '../../../ui/confirm-dialog.tsx';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Facts, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { Status } from '../../../ui/status.tsx';
import { TextField } from '../../../ui/text-field.tsx';

const totalText = ({ count, sizeBytes }: BlobTotal) => storageText('total', { count, size: formatBytes(sizeBytes) });

/** Shows the bucket behind the registry, its backlog and its problems. */
export function BucketPanel() {
  const status = useItem('getImageBucket', { topics: ['images'] });
  return (
    <ResourceView of={status}>
      {({ bucket, previous, backlog, damaged, problems }) => (
        <Panel title={storageText('bucket')} actions={<Actions bucket={bucket} previous={previous} />}>
          {bucket === undefined ? (
            <p class="muted">{storageText('bucketOff')}</p>
          ) : (
            <Facts
              facts={[
                [storageText('location'), bucket.location],
                [storageText('endpoint'), bucket.endpoint],
                [storageText('stored'), totalText(bucket.stored)],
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
              <Status tone="bad">{detailText(problem)}</Status>
            </p>
          ))}
          {damaged.map(({ digest, damage, repositories }) => (
            <p key={digest}>
              {storageText(damage)}: <code title={digest}>{digest.slice(0, 19)}</code> {repositories.join(', ')}
            </p>
          ))}
        </Panel>
      )}
    </ResourceView>
  );
}

function Actions({
  bucket,
  previous,
}: {
  readonly bucket: Bucket | undefined;
  readonly previous: BucketStatus['previous'];
}) {
  const confirm = (kind: 'turnOff' | 'forget', route: 'retireImageBucket' | 'forgetImageBuckets') =>
    openDialog(() => (
      <ConfirmDialog
        title={storageText(kind)}
        action={storageText(kind)}
        description={storageText(`${kind}Description`)}
        name={kind === 'forget' ? previous[0]?.name : undefined}
        onSubmit={() => call(route, {}).then(() => refresh('getImageBucket'))}
      />
    ));
  return (
    <IfAllowed permission="bucket.set">
      <button type="button" onClick={() => openDialog(() => <BucketForm bucket={bucket} />)}>
        {storageText('setBucket')}
      </button>
      {bucket && (
        <button type="button" onClick={() => openDialog(() => <VerifyDialog />)}>
          {storageText('verify')}
        </button>
      )}
      {bucket && (
        <button type="button" class="danger" onClick={() => confirm('turnOff', 'retireImageBucket')}>
          {storageText('turnOff')}
        </button>
      )}
      {previous.length > 0 && (
        <button type="button" class="danger" onClick={() => confirm('forget', 'forgetImageBuckets')}>
          {storageText('forget')}
        </button>
      )}
    </IfAllowed>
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

const placeholders = {
  endpoint: 'https://s3.eu-west-1.amazonaws.com',
  name: 'images',
  region: 'us-east-1',
  prefix: 'shoal',
  accessKeyId: '',
} as const;
const fields = ['endpoint', 'name', 'region', 'prefix', 'accessKeyId'] as const;

function BucketForm({ bucket }: { readonly bucket: Bucket | undefined }) {
  const [texts, setTexts] = useState<Partial<Record<(typeof fields)[number], string>>>(bucket ?? {});
  const [secretAccessKey, setSecret] = useState('');
  const [isVirtualHosted, setVirtualHosted] = useState(bucket?.isVirtualHosted ?? false);
  const [endpoint = '', name = '', region, prefix, accessKeyId = ''] = fields.map(
    (field) => texts[field]?.trim() || undefined,
  );
  return (
    <ActionDialog
      title={storageText('setBucket')}
      action={t('action.save')}
      canSubmit={![endpoint, name, accessKeyId, secretAccessKey].includes('')}
      onSubmit={async () => {
        const address = { endpoint: endpoint.replace(/\/$/, ''), name, region, prefix, isVirtualHosted };
        await call('setImageBucket', { body: { ...address, accessKeyId, secretAccessKey } });
        refresh('getImageBucket');
      }}
    >
      <p class="muted">{storageText('setBucketHint')}</p>
      {fields.map((field) => (
        <TextField
          key={field}
          label={storageText(field)}
          placeholder={placeholders[field]}
          value={texts[field] ?? ''}
          onText={(text) => setTexts({ ...texts, [field]: text })}
        />
      ))}
      <TextField label={storageText('secretAccessKey')} isSecret value={secretAccessKey} onText={setSecret} />
      <CheckField label={storageText('virtualHosted')} isChecked={isVirtualHosted} onCheck={setVirtualHosted} />
    </ActionDialog>
  );
}
