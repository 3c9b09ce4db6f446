import { isName } from '../../../../protocol/foundation/names.ts';
import type { VolumeSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { type Cells, scratch, secret } from '../../../format/row-formats.ts';
import { fieldText } from '../../../text/field-text.ts';
import { t } from '../../../text/text.ts';
import { openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { useVolumes } from '../../storage/volumes/use-volumes.ts';
import { SecretDialog } from '../apps/secret-dialog.tsx';
import { asChoices, useSecretNames } from '../fields/common-rows.tsx';
import { LineRows, type LinesProps, type RowColumn, Rows } from '../fields/rows.tsx';
import { errorAt, type FieldsProps } from './form-fields.tsx';
import { cellsOfVolume, volumeOfCells } from './volume-draft.ts';

/** A path in the container. */
export const pathColumn = (key = 'target'): RowColumn => ({
  key,
  label: t('deploy.filePath'),
  check: (text) => (text.startsWith('/') ? undefined : fieldText('absolutePath')),
  isRequired: true,
});

const readOnlyColumn = (): RowColumn => ({ key: 'readOnly', label: fieldText('readOnly'), checked: 'on' });

/** Edits the volumes to mount. It offers those of the stack. */
export function VolumeRows({ stack, form: { volumes }, errors, onChange }: FieldsProps & { readonly stack: string }) {
  const names = useVolumes().value?.flatMap((each) => (each.stack === stack ? each.name : []));
  const sharing = (['', 'per-replica', 'shared'] as const).map((value) => ({
    value,
    label: fieldText(`sharing.${value}`),
  }));
  const volumeOf = (cells: Cells): VolumeSpec => volumeOfCells(cells, volumes[Number(cells.index)]);
  return (
    <Rows
      label={t('deploy.volumes')}
      hint={t('deploy.volumesHint')}
      error={volumes.some(({ name, target }) => !name || !target) ? undefined : errorAt(errors, '/spec/volumes')}
      add={fieldText('addVolume')}
      rows={volumes.map((volume, index) => ({ ...cellsOfVolume(volume), index: String(index) }))}
      errorOf={(index, key) => errorAt(errors, `/spec/volumes/${index}/${key}`)}
      onRows={(rows) => onChange({ volumes: rows.map(volumeOf) })}
      columns={() => [
        { key: 'name', label: fieldText('volume'), suggestions: names, isRequired: true },
        pathColumn(),
        { key: 'sharing', label: fieldText('sharing'), choices: sharing },
        readOnlyColumn(),
        { key: 'multiWriter', label: fieldText('multiWriter'), checked: 'on', isRare: true },
        { key: 'noBackup', label: fieldText('noBackup'), checked: 'on', isRare: true },
      ]}
    />
  );
}

/** Edits the directories that are deleted with their replica. */
export const ScratchRows = (props: LinesProps) => (
  <LineRows
    {...props}
    format={scratch}
    columns={() => [
      pathColumn(),
      { key: 'name', label: t('form.name'), placeholder: fieldText('automatic') },
      readOnlyColumn(),
    ]}
  />
);

/** Edits the secrets that an app gets, as files or variables. A secret that does not exist yet can be created here. */
export function SecretRows({ stack, ...props }: LinesProps & { readonly stack: string }) {
  const names = useSecretNames(stack);
  const use = (name: string) => props.onText([props.value, name].filter(Boolean).join('\n'));
  const rare = (key: 'uid' | 'gid' | 'mode'): RowColumn => ({
    key,
    label: fieldText(key),
    isRare: true,
    isNarrow: true,
  });
  return (
    <LineRows
      {...props}
      add={fieldText('addSecret')}
      format={secret}
      columns={({ name = '', as }) => [
        { key: 'name', label: fieldText('secret'), choices: names && asChoices(names), isRequired: true },
        {
          key: 'as',
          label: fieldText('as'),
          choices: [
            { value: '', label: fieldText('as.file') },
            { value: 'env', label: fieldText('as.env') },
          ],
          isNarrow: true,
        },
        ...(as === 'env'
          ? [
              {
                key: 'env',
                label: fieldText('variable'),
                suggestions: [name.toUpperCase().replaceAll(/\W/g, '_')],
                isRequired: true,
              },
            ]
          : [
              { key: 'target', label: t('deploy.filePath'), placeholder: `/run/secrets/${name}` },
              rare('uid'),
              rare('gid'),
              rare('mode'),
            ]),
      ]}
    >
      <IfAllowed permission="secret.set">
        <button
          type="button"
          class="compact quiet"
          disabled={!isName(stack)}
          onClick={() => openDialog(() => <SecretDialog stack={stack} onCreated={use} />)}
        >
          {t('secret.create')}
        </button>
      </IfAllowed>
    </LineRows>
  );
}
