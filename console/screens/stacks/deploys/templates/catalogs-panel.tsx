import { useState } from 'preact/hooks';
import { isName } from '../../../../../protocol/names.ts';
import type { TemplateCatalog, TemplateCatalogChange } from '../../../../../protocol/schemas/stacks/template.ts';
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

const put = (catalog: string, body: TemplateCatalogChange) =>
  call('putTemplateCatalog', { params: { catalog }, body, timeoutMs: GIT_TIMEOUT_MS });

const Actions = ({ name }: { readonly name: string }) => (
  <>
    <DialogButton permission="template-catalog.put" label={templateText('updateCatalog')}>
      <ActionDialog
        title={templateText('updateTitle', { name })}
        action={templateText('updateCatalog')}
        onSubmit={() => put(name, {})}
      >
        <p>{templateText('updateHint')}</p>
      </ActionDialog>
    </DialogButton>
    <DeleteButton
      deletes="template-catalog.delete"
      title={templateText('deleteTitle', { name })}
      description={templateText('deleteHint')}
      onDelete={async () => void (await call('deleteTemplateCatalog', { params: { catalog: name } }))}
    />
  </>
);

/** Lists and changes the mesh's template catalogs. */
export function CatalogsPanel() {
  const result = useList('listTemplateCatalogs', { topics: ['apps'], keyOf: ({ name }) => name });
  const columns: readonly Column<TemplateCatalog>[] = [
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
    <DialogButton permission="template-catalog.put" label={templateText('addCatalog')}>
      <CatalogDialog />
    </DialogButton>
  );
  return (
    <Panel title={templateText('catalogs')} actions={add} isFlush>
      <ResourceView of={result}>
        {(catalogs) =>
          catalogs.length === 0 ? (
            <Empty title={templateText('noCatalogs')}>{templateText('catalogHint')}</Empty>
          ) : (
            <Table caption={templateText('catalogs')} columns={columns} items={catalogs} keyOf={({ name }) => name} />
          )
        }
      </ResourceView>
    </Panel>
  );
}

function CatalogDialog() {
  const [draft, setDraft] = useState({ name: '', url: '', branch: '', directory: '', token: '' });
  const { name, ...settings } = draft;
  const bind = (key: keyof typeof draft) => ({
    value: draft[key],
    onText: (text: string) => setDraft((before) => ({ ...before, [key]: text.trim() })),
  });
  return (
    <ActionDialog
      title={templateText('addCatalog')}
      action={templateText('addCatalog')}
      canSubmit={isName(name) && draft.url !== ''}
      onSubmit={() => put(name, Object.fromEntries(Object.entries(settings).filter(([, text]) => text !== '')))}
    >
      <TextField
        label={t('form.name')}
        error={name === '' || isName(name) ? undefined : t('deploy.nameError')}
        {...bind('name')}
      />
      <TextField label={templateText('url')} hint={templateText('catalogHint')} {...bind('url')} />
      <TextField label={templateText('branch')} placeholder={sourceText('defaultBranch')} {...bind('branch')} />
      <TextField label={templateText('directory')} hint={templateText('directoryHint')} {...bind('directory')} />
      <TextField label={templateText('token')} hint={templateText('tokenHint')} isSecret {...bind('token')} />
    </ActionDialog>
  );
}
