import { useState } from 'preact/hooks';
import { isName } from '../../../../../protocol/names.ts';
import type { TemplateLibrary, TemplateLibraryChange } from '../../../../../protocol/schemas/stacks/template.ts';
import { call } from '../../../../api/client.ts';
import { useList } from '../../../../store/resource.ts';
import { sourceText } from '../../../../text/source-text.ts';
import { templateText } from '../../../../text/template-text.ts';
import { t } from '../../../../text/text.ts';
import { Age } from '../../../../ui/age.tsx';
import { ActionDialog } from '../../../../ui/dialog.tsx';
import { DeleteButton } from '../../../../ui/edit-and-delete.tsx';
import { Empty, Panel } from '../../../../ui/panel.tsx';
import { ResourceView } from '../../../../ui/resource-view.tsx';
import { type Column, Table } from '../../../../ui/table.tsx';
import { TextField } from '../../../../ui/text-field.tsx';
import { DialogButton } from '../../builds/dialog-button.tsx';
import { CommitId } from '../git/push-status.tsx';
import { GIT_TIMEOUT_MS } from '../review.ts';

const put = (library: string, body: TemplateLibraryChange) =>
  call('putTemplateLibrary', { params: { library }, body, timeoutMs: GIT_TIMEOUT_MS });

const Actions = ({ name }: { readonly name: string }) => (
  <>
    <DialogButton permission="template-library.put" label={templateText('updateLibrary')}>
      <ActionDialog
        title={templateText('updateTitle', { name })}
        action={templateText('updateLibrary')}
        onSubmit={() => put(name, {})}
      >
        <p>{templateText('updateHint')}</p>
      </ActionDialog>
    </DialogButton>
    <DeleteButton
      deletes="template-library.delete"
      title={templateText('deleteTitle', { name })}
      description={templateText('deleteHint')}
      onDelete={async () => void (await call('deleteTemplateLibrary', { params: { library: name } }))}
    />
  </>
);

/** Lists and changes the mesh's template libraries. */
export function LibrariesPanel() {
  const result = useList('listTemplateLibraries', { topics: ['apps'], keyOf: ({ name }) => name });
  const columns: readonly Column<TemplateLibrary>[] = [
    { label: t('form.name'), cell: ({ name }) => name },
    { label: templateText('url'), cell: ({ url }) => url },
    { label: sourceText('commit'), cell: ({ commit }) => <CommitId commit={commit} /> },
    { label: templateText('templates'), cell: ({ templates }) => templates, isNumber: true },
    {
      label: templateText('skipped'),
      cell: ({ skippedCount, skipped }) => (
        <span title={skipped.map(({ file }) => file).join(', ')}>{skippedCount}</span>
      ),
      isNumber: true,
    },
    { label: t('column.changed'), cell: ({ updatedAt }) => <Age at={updatedAt} /> },
    { label: t('column.actions'), isActions: true, cell: ({ name }) => <Actions name={name} /> },
  ];
  const add = (
    <DialogButton permission="template-library.put" label={templateText('addLibrary')}>
      <LibraryDialog />
    </DialogButton>
  );
  return (
    <Panel title={templateText('libraries')} actions={add} isFlush>
      <ResourceView of={result}>
        {(libraries) =>
          libraries.length === 0 ? (
            <Empty title={templateText('noLibraries')}>{templateText('libraryHint')}</Empty>
          ) : (
            <Table caption={templateText('libraries')} columns={columns} items={libraries} keyOf={({ name }) => name} />
          )
        }
      </ResourceView>
    </Panel>
  );
}

function LibraryDialog() {
  const [draft, setDraft] = useState({ name: '', url: '', branch: '', directory: '', token: '' });
  const { name, ...settings } = draft;
  const bind = (key: keyof typeof draft) => ({
    value: draft[key],
    onText: (text: string) => setDraft((before) => ({ ...before, [key]: text.trim() })),
  });
  return (
    <ActionDialog
      title={templateText('addLibrary')}
      action={templateText('addLibrary')}
      canSubmit={isName(name) && draft.url !== ''}
      onSubmit={() => put(name, Object.fromEntries(Object.entries(settings).filter(([, text]) => text !== '')))}
    >
      <TextField
        label={t('form.name')}
        error={name === '' || isName(name) ? undefined : t('deploy.nameError')}
        {...bind('name')}
      />
      <TextField label={templateText('url')} hint={templateText('libraryHint')} {...bind('url')} />
      <TextField label={templateText('branch')} placeholder={sourceText('defaultBranch')} {...bind('branch')} />
      <TextField label={templateText('directory')} hint={templateText('directoryHint')} {...bind('directory')} />
      <TextField label={templateText('token')} hint={templateText('tokenHint')} isSecret {...bind('token')} />
    </ActionDialog>
  );
}
