import { useState } from 'preact/hooks';
import { scopeOf } from '../../../../protocol/health/silence-scope.ts';
import type { Silence } from '../../../../protocol/schemas/health/silence.ts';
import { formatDuration } from '../../../../protocol/units.ts';
import { call } from '../../../api/client.ts';
import { formatDateTime } from '../../../format/time.ts';
import { useApps, useHosts } from '../../../store/lists.ts';
import { me } from '../../../store/permissions.ts';
import { refresh, useList } from '../../../store/resource.ts';
import { silenceText as text } from '../../../text/silence-text.ts';
import { language, t } from '../../../text/text.ts';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { DeleteButton } from '../../../ui/edit-and-delete.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';

const POLL_MS = 10_000;
const HOUR_MS = 3_600_000;
const durations = [0.5, 2, 8, 24, 168, 720].map((hours) => ({
  value: String(hours * HOUR_MS),
  label: formatDuration(hours * HOUR_MS),
}));

/** Lists the silences that have not ended, and lets the user add and end them. */
export function SilencesPanel() {
  const result = useList('listSilences', { pollMs: POLL_MS, keyOf: ({ id }) => id });
  const add = (
    <IfAllowed permission="silence.create">
      <button type="button" onClick={() => openDialog(() => <SilenceDialog />)}>
        {text('add')}
      </button>
    </IfAllowed>
  );
  return (
    <ResourceView of={result}>
      {(silences) => (
        <Panel title={text('title')} isFlush actions={add}>
          {silences.length === 0 ? (
            <Empty title={text('none')}>{text('purpose')}</Empty>
          ) : (
            <Table caption={text('title')} columns={columns()} items={silences} keyOf={({ id }) => id} />
          )}
        </Panel>
      )}
    </ResourceView>
  );
}

const columns = (): readonly Column<Silence>[] => [
  { label: text('alerts'), cell: (silence) => scopeOf(silence) || text('all') },
  { label: text('until'), cell: ({ expiresAt }) => formatDateTime(expiresAt, language.value) },
  { label: text('by'), cell: ({ createdBy }) => createdBy },
  { label: text('reason'), cell: ({ reason }) => reason },
  {
    label: t('column.actions'),
    isActions: true,
    cell: ({ id, reason }) => (
      <DeleteButton
        deletes="silence.delete"
        title={`${t('action.delete')}: ${reason}`}
        description={text('endDescription')}
        onDelete={async () => {
          await call('deleteSilence', { params: { silence: id } });
          refresh('listSilences');
        }}
      />
    ),
  },
];

const choicesOf = (names: readonly string[]) => names.map((name) => ({ value: name, label: name || text('all') }));

function SilenceDialog() {
  const { value: apps = [] } = useApps();
  const { value: hosts = [] } = useHosts();
  const memberships = me.value?.role === 'admin' ? [] : (me.value?.teams ?? []);
  const teams = memberships.flatMap(({ team, role }) => (role === 'guest' ? [] : team));
  const [team, setTeam] = useState(teams[0] ?? '');
  const [subject, setSubject] = useState('');
  const [host, setHost] = useState('');
  const [kind, setKind] = useState('');
  const [durationMs, setDurationMs] = useState(String(2 * HOUR_MS));
  const [reason, setReason] = useState('');
  const submit = async () => {
    const [stack, app] = subject.split('/');
    const body = {
      durationMs: Number(durationMs),
      reason: reason.trim(),
      ...(team && { team }),
      ...(stack && { stack }),
      ...(app && { app }),
      ...(host && { host }),
      ...(kind.trim() && { alertKind: kind.trim() }),
    };
    await call('createSilence', { body });
    refresh('listSilences');
  };
  const subjects = [...new Set(apps.flatMap(({ stack, name }) => [stack, `${stack}/${name}`]))];
  const hostNames = hosts.map(({ name }) => name);
  return (
    <ActionDialog title={text('add')} action={text('add')} canSubmit={reason.trim() !== ''} onSubmit={submit}>
      {teams.length > 1 && (
        <ChoiceField label={text('team')} value={team} choices={choicesOf(teams)} onChoice={setTeam} />
      )}
      <ChoiceField
        label={text('subject')}
        value={subject}
        choices={choicesOf(['', ...subjects])}
        onChoice={setSubject}
      />
      <ChoiceField label={text('host')} value={host} choices={choicesOf(['', ...hostNames])} onChoice={setHost} />
      <TextField label={text('kind')} hint={text('kindHint')} value={kind} onText={setKind} />
      <ChoiceField label={text('duration')} value={durationMs} choices={durations} onChoice={setDurationMs} />
      <TextField label={text('reason')} value={reason} onText={setReason} />
    </ActionDialog>
  );
}
