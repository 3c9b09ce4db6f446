import { importChoicesOf } from '../../../../protocol/data/import-choices.ts';
import { isSequential, type Operation } from '../../../../protocol/schemas/foundation/operation.ts';
import { call } from '../../../api/client.ts';
import { databaseText } from '../../../text/database-text.ts';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';

/** Asks which of the databases that an import has loaded the links should use. */
export function ImportChoice({ operation }: { readonly operation: Operation }) {
  const names = importChoicesOf(operation.waiting);
  if (names.length === 0 || !isSequential(operation)) return null;
  const params = { stack: operation.stack ?? '', database: operation.subject.name ?? '' };
  const dialogFor = (name: string) => () => (
    <ActionDialog
      title={databaseText('chooseDatabase')}
      action={databaseText('useDatabase', { name })}
      onSubmit={() => call('importDatabase', { params, body: { operationId: operation.id, databaseName: name } })}
    >
      <p>{databaseText('useDatabaseHint', { name })}</p>
    </ActionDialog>
  );
  return (
    <IfAllowed permission="database.import">
      <p class="row">
        <strong>{databaseText('chooseDatabase')}</strong>
        {names.map((name) => (
          <button key={name} type="button" onClick={() => openDialog(dialogFor(name))}>
            {name}
          </button>
        ))}
      </p>
    </IfAllowed>
  );
}
