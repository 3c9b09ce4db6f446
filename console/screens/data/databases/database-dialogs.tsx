import { useState } from 'preact/hooks';
import type { Database } from '../../../../protocol/schemas/data/database.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { call } from '../../../api/client.ts';
import { linkTo } from '../../../store/link.ts';
import { useOnce } from '../../../store/resource.ts';
import { goTo } from '../../../store/router.ts';
import { databaseText } from '../../../text/database-text.ts';
import { t } from '../../../text/text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { ConfirmDialog } from '../../../ui/confirm-dialog.tsx';
import { ActionDialog, closeDialog } from '../../../ui/dialog.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { TextField } from '../../../ui/text-field.tsx';
import { CopyField } from '../../stacks/builds/copy-field.tsx';
import { nameOf, paramsOf, targetOf, useLinks } from './display.tsx';

type Props = { readonly database: Database };

/** Returns the fields that choose a version or an image, and their part of the request. An image names its own version. */
function useImageChoice(label: string) {
  const [version, setVersion] = useState('');
  const [image, setImage] = useState('');
  const fields = (
    <>
      {image === '' && <TextField label={label} value={version} onText={setVersion} />}
      <TextField label={databaseText('image')} hint={databaseText('imageHint')} value={image} onText={setImage} />
    </>
  );
  return { fields, isSet: (image || version) !== '', body: image ? { image } : { version: version || undefined } };
}

export function RestoreDialog({ database }: Props) {
  const { stack, name, engine, image } = database;
  const restore = async () =>
    goTo(
      linkTo(['operations', (await call('createDatabase', { params: { stack }, body: { name, engine, image } })).id]),
    );
  return (
    <ActionDialog
      title={`${databaseText('restore')}: ${nameOf(database)}`}
      action={databaseText('restore')}
      onSubmit={restore}
    >
      <p>{databaseText('restoreHint')}</p>
    </ActionDialog>
  );
}

export function UpgradeDialog({ database }: Props) {
  const { fields, isSet, body } = useImageChoice(databaseText('newVersion'));
  const upgrade = async () =>
    goTo(linkTo(['operations', (await call('upgradeDatabase', { params: paramsOf(database), body })).id]));
  return (
    <ActionDialog
      title={`${databaseText('upgrade')}: ${nameOf(database)}`}
      action={databaseText('upgrade')}
      canSubmit={isSet}
      onSubmit={upgrade}
    >
      <p>{databaseText('upgradeHint', { version: database.version })}</p>
      {fields}
    </ActionDialog>
  );
}

export function RotateDialog({ database }: Props) {
  const rotate = async () =>
    goTo(linkTo(['operations', (await call('rotateDatabasePassword', { params: paramsOf(database), body: {} })).id]));
  return (
    <ActionDialog
      title={`${databaseText('rotate')}: ${nameOf(database)}`}
      action={databaseText('rotate')}
      onSubmit={rotate}
    >
      <p>{databaseText('rotateHint')}</p>
    </ActionDialog>
  );
}

function CopySize({ database }: Props) {
  const sizeBytes = useOnce('getDatabaseStats', { params: paramsOf(database) }).value?.sizeBytes;
  return sizeBytes === undefined ? null : <p>{databaseText('haCopySize', { size: formatBytes(sizeBytes) })}</p>;
}

export function ConvertDialog({ database }: Props) {
  const [force, setForce] = useState(false);
  const ha = database.ha === undefined;
  const convert = async () =>
    goTo(
      linkTo(['operations', (await call('convertDatabase', { params: paramsOf(database), body: { ha, force } })).id]),
    );
  return (
    <ActionDialog
      title={`${databaseText(ha ? 'haOn' : 'haOff')}: ${nameOf(database)}`}
      action={databaseText(ha ? 'haOn' : 'haOff')}
      isDanger={!ha}
      onSubmit={convert}
    >
      <p>{databaseText(ha ? 'haOnHint' : 'haOffHint')}</p>
      {ha && <CopySize database={database} />}
      {!ha && <CheckField label={databaseText('haForce')} isChecked={force} onCheck={setForce} />}
    </ActionDialog>
  );
}

export function RemoveDialog({ database }: Props) {
  const [volumes, setVolumes] = useState(database.status === 'removed');
  const links = useLinks().value?.filter((link) => nameOf(link.database) === nameOf(database)) ?? [];
  const linked = [...new Set(links.map(targetOf))].join(', ');
  const remove = async () =>
    goTo(linkTo(['operations', (await call('deleteDatabase', { params: paramsOf(database), query: { volumes } })).id]));
  return (
    <ConfirmDialog
      title={`${databaseText('remove')}: ${nameOf(database)}`}
      action={databaseText('remove')}
      description={databaseText('removeHint')}
      name={database.name}
      onSubmit={remove}
    >
      {linked && <p class="note wrap">{databaseText('removeLinked', { names: linked })}</p>}
      <CheckField label={databaseText('removeVolumes')} isChecked={volumes} onCheck={setVolumes} />
    </ConfirmDialog>
  );
}

/** The password is requested only while this dialog is open, and is never cached. */
export function ConnectionDialog({ database }: Props) {
  const result = useOnce('getDatabaseConnection', { params: paramsOf(database) });
  return (
    <form onSubmit={(event) => event.preventDefault()}>
      <h2 id="dialog-title">{nameOf(database)}</h2>
      <p>{databaseText('connectionHint', { stack: database.stack })}</p>
      <ResourceView of={result}>
        {({ url, readUrl }) => (
          <>
            <CopyField label={databaseText('connection')} value={url} />
            {readUrl && <CopyField label={databaseText('readConnection')} value={readUrl} />}
            <CopyField label={databaseText('connectLocally')} value={`shoal db connect ${nameOf(database)}`} />
          </>
        )}
      </ResourceView>
      <footer>
        <button type="button" class="primary" onClick={closeDialog}>
          {t('action.close')}
        </button>
      </footer>
    </form>
  );
}
