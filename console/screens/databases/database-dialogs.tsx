import { useState } from 'preact/hooks';
import type { ApiBody } from '../../../protocol/api-client.ts';
import { databaseEngines } from '../../../protocol/database-engines.ts';
import { isName } from '../../../protocol/names.ts';
import type { Database, DatabaseEngine } from '../../../protocol/schemas/database.ts';
import { call } from '../../api/client.ts';
import { linkTo } from '../../store/link.ts';
import { useOnce } from '../../store/resource.ts';
import { goTo } from '../../store/router.ts';
import { databaseText } from '../../text/database-text.ts';
import { t } from '../../text/text.ts';
import { CheckField } from '../../ui/check-field.tsx';
import { ConfirmDialog } from '../../ui/confirm-dialog.tsx';
import { ActionDialog, closeDialog } from '../../ui/dialog.tsx';
import { ResourceView } from '../../ui/resource-view.tsx';
import { ChoiceField, TextField } from '../../ui/text-field.tsx';
import { CopyField } from '../builds/copy-field.tsx';
import { nameOf, paramsOf } from './display.tsx';

type Props = { readonly database: Database };

const engines = Object.entries(databaseEngines).map(([value, { label }]) => ({ value, label }));
const nameError = (text: string) => (text === '' || isName(text) ? undefined : t('deploy.nameError'));

/** Returns the fields that choose a version or an image, and their part of the request. An image names its own version. */
function useImageChoice(label: string, placeholder = '', hint?: string) {
  const [version, setVersion] = useState('');
  const [image, setImage] = useState('');
  const fields = (
    <>
      {image === '' && (
        <TextField label={label} hint={hint} placeholder={placeholder} value={version} onText={setVersion} />
      )}
      <TextField label={databaseText('image')} hint={databaseText('imageHint')} value={image} onText={setImage} />
    </>
  );
  return { fields, isSet: (image || version) !== '', body: image ? { image } : { version: version || undefined } };
}

/** Opens the database's page, which shows the error if its start fails. */
async function createDatabase(group: string, body: ApiBody<'createDatabase'>): Promise<void> {
  const { id } = await call('createDatabase', { params: { group }, body });
  goTo(linkTo(['databases', group, body.name], { operation: id }));
}

export function CreateDialog() {
  const [group, setGroup] = useState('');
  const [name, setName] = useState('db');
  const [engine, setEngine] = useState<DatabaseEngine>('postgres');
  const { fields, body } = useImageChoice(
    t('column.version'),
    databaseEngines[engine].defaultVersion,
    databaseText('versionHint'),
  );
  const create = async () => {
    await createDatabase(group, { name, engine, ...body });
  };
  return (
    <ActionDialog
      title={databaseText('create')}
      action={databaseText('create')}
      canSubmit={isName(group) && isName(name)}
      onSubmit={create}
    >
      <TextField
        label={t('deploy.group')}
        hint={t('deploy.groupHint')}
        error={nameError(group)}
        value={group}
        onText={setGroup}
      />
      <TextField label={t('form.name')} error={nameError(name)} value={name} onText={setName} />
      <ChoiceField
        label={databaseText('engine')}
        value={engine}
        choices={engines}
        onChoice={(value) => setEngine(value as DatabaseEngine)}
      />
      {fields}
    </ActionDialog>
  );
}

export function RestoreDialog({ database }: Props) {
  const { group, name, engine, image } = database;
  const restore = () => createDatabase(group, { name, engine, image });
  return (
    <ActionDialog title={nameOf(database)} action={databaseText('restore')} onSubmit={restore}>
      <p>{databaseText('restoreHint')}</p>
    </ActionDialog>
  );
}

export function UpgradeDialog({ database }: Props) {
  const { fields, isSet, body } = useImageChoice(databaseText('newVersion'));
  const upgrade = async () =>
    goTo(linkTo(['operations', (await call('upgradeDatabase', { params: paramsOf(database), body })).id]));
  return (
    <ActionDialog title={nameOf(database)} action={databaseText('upgrade')} canSubmit={isSet} onSubmit={upgrade}>
      <p>{databaseText('upgradeHint', { version: database.version })}</p>
      {fields}
    </ActionDialog>
  );
}

export function RemoveDialog({ database }: Props) {
  const [volumes, setVolumes] = useState(database.status === 'removed');
  const remove = async () =>
    goTo(linkTo(['operations', (await call('deleteDatabase', { params: paramsOf(database), query: { volumes } })).id]));
  return (
    <ConfirmDialog
      title={nameOf(database)}
      action={databaseText('remove')}
      description={databaseText('removeHint')}
      name={database.name}
      onSubmit={remove}
    >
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
      <p>{databaseText('connectionHint', { group: database.group })}</p>
      <ResourceView of={result}>
        {({ url }) => <CopyField label={databaseText('connection')} value={url} />}
      </ResourceView>
      <footer>
        <button type="button" class="primary" onClick={closeDialog}>
          {t('action.close')}
        </button>
      </footer>
    </form>
  );
}
