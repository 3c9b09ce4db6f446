import { useState } from 'preact/hooks';
import type { Host } from '../../../../protocol/schemas/foundation/host.ts';
import { call } from '../../../api/client.ts';
import { canManage } from '../../../store/permissions.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Panel } from '../../../ui/panel.tsx';
import { PairRows } from '../../workloads/fields/common-rows.tsx';
import { labelChanges } from './label-changes.ts';

/** Shows and edits a host's labels, which cluster selectors and placement constraints match. */
export function LabelsPanel({ host }: { readonly host: Host }) {
  return (
    <Panel
      title={t('host.labels')}
      actions={
        canManage(host) && (
          <IfAllowed permission="host.set">
            <button type="button" class="quiet" onClick={() => openDialog(() => <EditLabels host={host} />)}>
              {t('action.edit')}
            </button>
          </IfAllowed>
        )
      }
    >
      <ul class="labels">
        {Object.entries(host.labels)
          .sort(([a], [b]) => (a < b ? -1 : 1))
          .map(([key, value]) => (
            <li key={key}>{value === '' ? key : `${key}=${value}`}</li>
          ))}
      </ul>
    </Panel>
  );
}

interface EditLabelsProps {
  readonly host: Host;
  /** Labels that the user tried to remove, but that the host sets itself. */
  readonly kept?: readonly string[];
}

function EditLabels({ host, kept = [] }: EditLabelsProps) {
  const [text, setText] = useState(
    Object.entries(host.labels)
      .map((pair) => pair.join('='))
      .sort()
      .join('\n'),
  );
  const changes = labelChanges(host.labels, text);
  const onSubmit = async (): Promise<void> => {
    const labels = changes.ok ? changes.labels : {};
    const changed = await call('changeHost', { params: { host: host.id }, body: { labels } });
    const still = Object.keys(labels).filter((key) => labels[key] === null && Object.hasOwn(changed.labels, key));
    if (still.length > 0) openDialog(() => <EditLabels host={changed} kept={still} />);
  };
  return (
    <ActionDialog
      title={t('host.labelsTitle', { name: host.name })}
      action={t('action.save')}
      canSubmit={changes.ok && Object.keys(changes.labels).length > 0}
      onSubmit={onSubmit}
    >
      {kept.length > 0 && (
        <p class="note" role="alert">
          {t('host.labelsOwn', { labels: kept.join(', ') })}
        </p>
      )}
      <PairRows
        label={t('host.labels')}
        error={changes.ok ? undefined : t('host.labelsError', { line: changes.line })}
        value={text}
        onText={setText}
      />
    </ActionDialog>
  );
}
