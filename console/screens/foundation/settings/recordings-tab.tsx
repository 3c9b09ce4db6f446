import { useState } from 'preact/hooks';
import type { OnOff, Recording } from '../../../../protocol/schemas/inspection/recording.ts';
import { call } from '../../../api/client.ts';
import { linkTo } from '../../../store/link.ts';
import { useShellSettings, useStackRecords } from '../../../store/lists.ts';
import { refresh, useItem, useList } from '../../../store/resource.ts';
import { route, setQuery } from '../../../store/router.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Empty, Facts, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { SearchField } from '../../../ui/search-field.tsx';
import { Status } from '../../../ui/status.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { ChoiceField } from '../../../ui/text-field.tsx';
import { LazyReplay } from '../../inspection/terminal/lazy-shell.tsx';
import { recordingColumns } from '../../inspection/terminal/recording-columns.tsx';

/** Shows the recording policy and all shell recordings, including those of removed containers. The URL selects one to play. */
export function RecordingsTab() {
  const playing = route.value.query.get('recording');
  if (playing !== null) {
    return (
      <LazyReplay
        key={playing}
        recordingId={playing}
        closeLabel={t('replay.leave')}
        onLeave={() => setQuery({ recording: '' })}
      />
    );
  }
  return (
    <div class="column">
      <PolicyPanel />
      <RecordingList />
    </div>
  );
}

function PolicyPanel() {
  const { value: stacks = [] } = useStackRecords();
  return (
    <ResourceView of={useShellSettings()}>
      {({ recordShells }) => (
        <Panel
          title={t('recording.policy')}
          actions={
            <IfAllowed permission="shells.set">
              <button
                type="button"
                class="quiet"
                onClick={() => openDialog(() => <MeshPolicy policy={recordShells} />)}
              >
                {t('action.edit')}
              </button>
            </IfAllowed>
          }
        >
          <Facts
            facts={[
              [t('recording.mesh'), <Policy key="mesh" policy={recordShells} />],
              ...stacks.flatMap(({ name, recordShells: own }) =>
                own === undefined
                  ? []
                  : ([[t('stack.editTitle', { name }), <Policy key={name} policy={own} />]] as const),
              ),
            ]}
          />
        </Panel>
      )}
    </ResourceView>
  );
}

const Policy = ({ policy }: { readonly policy: OnOff }) => (
  <Status tone={policy === 'on' ? 'ok' : 'idle'}>{t(`recording.${policy}`)}</Status>
);

function MeshPolicy({ policy }: { readonly policy: OnOff }) {
  const [wanted, setWanted] = useState(policy);
  return (
    <ActionDialog
      title={t('recording.policy')}
      action={t('action.save')}
      onSubmit={async () => {
        await call('changeShellSettings', { body: { recordShells: wanted } });
        refresh('getShellSettings');
      }}
    >
      <p>{t('recording.policyDescription')}</p>
      <ChoiceField
        label={t('recording.mesh')}
        value={wanted}
        choices={(['on', 'off'] as const).map((value) => ({ value, label: t(`recording.${value}`) }))}
        onChoice={(value) => setWanted(value as OnOff)}
      />
    </ActionDialog>
  );
}

/** Lists recordings, newest first. The list is reloaded on new events, because opening or closing a shell creates an event. */
function RecordingList() {
  const search = route.value.query.get('q') ?? '';
  const result = useList('listRecordings', { topics: ['events'], keyOf: ({ id }) => id });
  const missing = useItem('listRecordings', { query: { limit: 1 }, topics: ['events'] }).value?.missing ?? [];
  return (
    <ResourceView of={result}>
      {(recordings) => {
        const found = recordings.filter((one) => searchTextOf(one).includes(search.toLowerCase())).toReversed();
        return (
          <Panel
            title={t('replay.recordings')}
            isFlush
            actions={
              <SearchField label={t('recording.search')} value={search} onText={(text) => setQuery({ q: text })} />
            }
          >
            {missing.map(({ hostId, hostName, code }) => (
              <p key={hostId} class="note" role="status">
                {t('recording.missing', { host: hostName, code })}
              </p>
            ))}
            {recordings.length === 0 && (
              <Empty icon="terminal" title={t('recording.none')}>
                {t('recording.noneDescription')}
              </Empty>
            )}
            {recordings.length > 0 && found.length === 0 && <Empty title={t('filter.noResults')} />}
            {found.length > 0 && (
              <Table caption={t('replay.recordings')} columns={columns()} items={found} keyOf={({ id }) => id} />
            )}
          </Panel>
        );
      }}
    </ResourceView>
  );
}

/** Returns the text that the search box matches. */
const searchTextOf = ({ container, stack, app, hostName, openedBy, command }: Recording): string =>
  [container, `${stack}/${app}`, hostName, openedBy, ...command].join(' ').toLowerCase();

const columns = (): readonly Column<Recording>[] => [
  {
    label: t('container.one'),
    cell: ({ container, stack, app }) => (
      <span>
        <span class="wrap">{container}</span>{' '}
        <a class="small" href={linkTo(['apps', stack, app])}>{`${stack}/${app}`}</a>
      </span>
    ),
  },
  { label: t('host.one'), cell: ({ hostId, hostName }) => <a href={linkTo(['hosts', hostId])}>{hostName}</a> },
  ...recordingColumns((recording) => setQuery({ recording })),
];
