import type { UnreadableRecord } from '../../../../protocol/schemas/health/unreadable-record.ts';
import { call } from '../../../api/client.ts';
import { useOnce } from '../../../store/resource.ts';
import { goTo } from '../../../store/router.ts';
import { recordText } from '../../../text/record-text.ts';
import { Age } from '../../../ui/age.tsx';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { MessageText } from '../../../ui/message-text.tsx';
import { Facts, PageHead, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';

/** Shows a record that cannot be read, and lets a mesh admin delete it. */
export function RecordScreen({ recordKey: key }: { readonly recordKey: string }) {
  const result = useOnce('getUnreadableRecord', { query: { key } });
  return <ResourceView of={result}>{(record) => <RecordView record={record} />}</ResourceView>;
}

function RecordView({ record }: { readonly record: UnreadableRecord }) {
  const { key, cause, consequence, value, writtenAt, writtenBy } = record;
  return (
    <>
      <PageHead
        title={recordText('title')}
        actions={
          <button type="button" class="danger" onClick={() => openDialog(() => <DeleteDialog record={record} />)}>
            {recordText('delete')}
          </button>
        }
      />
      <Panel title={key}>
        <Facts
          facts={[
            [recordText('cause'), <MessageText key="cause" of={cause} />],
            [recordText('writtenAt'), writtenAt && <Age key="age" at={writtenAt} />],
            [recordText('writtenBy'), writtenBy],
            [recordText('consequence'), <MessageText key="consequence" of={consequence} />],
          ]}
        />
      </Panel>
      {value !== undefined && (
        <Panel title={recordText('value')}>
          <code class="wrap">{value}</code>
        </Panel>
      )}
    </>
  );
}

function DeleteDialog({ record: { key, consequence } }: { readonly record: UnreadableRecord }) {
  const remove = async () => {
    await call('deleteUnreadableRecord', { query: { key, force: true } });
    goTo('#/overview');
  };
  return (
    <ActionDialog title={key} action={recordText('delete')} isDanger onSubmit={remove}>
      <p>
        <MessageText of={consequence} />
      </p>
    </ActionDialog>
  );
}
