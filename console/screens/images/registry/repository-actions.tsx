import { useState } from 'preact/hooks';
import type { Repository } from '../../../../protocol/schemas/images/registry-storage.ts';
import { call } from '../../../api/client.ts';
import { changesOf } from '../../../api/edit.ts';
import { isCount } from '../../../format/name.ts';
import { linkTo } from '../../../store/link.ts';
import { refresh } from '../../../store/resource.ts';
import { goTo } from '../../../store/router.ts';
import { lineageText } from '../../../text/lineage-text.ts';
import { t } from '../../../text/text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { TextField } from '../../../ui/text-field.tsx';
import { ListField } from '../../workloads/fields/rows.tsx';
import { DeleteDialog } from './delete-dialog.tsx';

const KEEP_MAX = 10_000;

const globsIn = (text: string) => text.split(/[\s,]+/).filter((glob) => glob !== '');
const isGlob = (glob: string) => /^[a-zA-Z0-9_.*-]{1,128}$/.test(glob);

/** The buttons to edit a repository's settings and to delete it. */
export function RepositoryActions({ repository }: { readonly repository: Repository }) {
  const { name } = repository;
  return (
    <>
      <IfAllowed permission="repository.put">
        <button type="button" onClick={() => openDialog(() => <Settings repository={repository} />)}>
          {t('repository.settings')}
        </button>
      </IfAllowed>
      <IfAllowed permission="repository.delete">
        <button
          type="button"
          class="danger"
          onClick={() =>
            openDialog(() => (
              <DeleteDialog
                title={t('repository.deleteTitle', { name })}
                action={t('repository.delete')}
                description={t('repository.deleteDescription')}
                name={name}
                onDelete={async (isForced) => {
                  await call('deleteRepository', {
                    params: { repository: name },
                    query: { force: isForced || undefined },
                  });
                  goTo(linkTo(['images']));
                }}
              />
            ))
          }
        >
          {t('repository.delete')}
        </button>
      </IfAllowed>
    </>
  );
}

/** Summarizes a repository's retention policy. */
export function describeRetention({ retention }: Repository): string {
  if (retention === undefined) return t('repository.keepsAll');
  const { keepLast, keepTags = [] } = retention;
  return [
    keepLast === undefined ? '' : t('repository.keepsLast', { count: keepLast }),
    keepTags.length === 0 ? '' : t('repository.keepsTags', { tags: keepTags.join(', ') }),
  ]
    .filter((part) => part !== '')
    .join(' · ');
}

function Settings({ repository }: { readonly repository: Repository }) {
  const { name, description: before, retention, isBase: wasBase = false, immutableTags = [] } = repository;
  const [isBase, setBase] = useState(wasBase);
  const [description, setDescription] = useState(before ?? '');
  const [last, setLast] = useState(retention?.keepLast === undefined ? '' : String(retention.keepLast));
  const [tags, setTags] = useState((retention?.keepTags ?? []).join('\n'));
  const [immutable, setImmutable] = useState(immutableTags.join('\n'));
  const globs = globsIn(tags);
  const isLast = last.trim() === '' || isCount(last, KEEP_MAX);
  const areTags = globs.every(isGlob);
  const isImmutableValid = globsIn(immutable).every(isGlob);
  return (
    <ActionDialog
      title={t('repository.settings')}
      action={t('action.save')}
      canSubmit={isLast && areTags && isImmutableValid}
      onSubmit={async () => {
        const rules = {
          ...(last.trim() === '' ? {} : { keepLast: Number(last) }),
          ...(globs.length === 0 ? {} : { keepTags: globs }),
        };
        const typed = {
          description: description.trim(),
          isBase,
          immutableTags: globsIn(immutable),
          retention: Object.keys(rules).length === 0 ? null : rules,
        };
        const body = changesOf(
          { description: before ?? '', isBase: wasBase, immutableTags, retention: retention ?? null },
          typed,
        );
        await call('changeRepository', { params: { repository: name }, body });
        refresh('getRepository');
      }}
    >
      <TextField label={t('column.description')} value={description} onText={setDescription} />
      <CheckField label={lineageText('markAsBase')} isChecked={isBase} onCheck={setBase} />
      <TextField
        label={t('repository.keepLast')}
        hint={t('repository.keepLastHint')}
        error={isLast ? undefined : t('form.wholeNumber', { max: KEEP_MAX })}
        value={last}
        onText={setLast}
      />
      <ListField
        label={t('repository.keepTags')}
        hint={t('repository.keepTagsHint')}
        error={areTags ? undefined : t('form.invalid')}
        placeholder="v*"
        value={tags}
        onText={setTags}
      />
      <ListField
        label={lineageText('immutableTags')}
        hint={lineageText('immutableTagsHint')}
        error={isImmutableValid ? undefined : t('form.invalid')}
        placeholder="v*"
        value={immutable}
        onText={setImmutable}
      />
    </ActionDialog>
  );
}
