import type { Container, ExtraState } from '../../../../protocol/schemas/foundation/host.ts';
import { containerNamesOf, MAIN } from '../../../../protocol/workloads/extra-containers.ts';
import { linkTo } from '../../../store/link.ts';
import { route, setQuery } from '../../../store/router.ts';
import { t } from '../../../text/text.ts';
import { Panel } from '../../../ui/panel.tsx';
import { Status } from '../../../ui/status.tsx';
import { type Column, Table } from '../../../ui/table.tsx';

const tones = {
  waiting: 'idle',
  running: 'ok',
  backoff: 'bad',
  stopped: 'idle',
  completed: 'ok',
  failed: 'bad',
} as const;

/** Returns the container of a replica that the URL selects, or undefined for the default. */
export const chosenContainer = (): string | undefined => route.value.query.get('container') || undefined;

/** Selects one of the containers of some replicas. It is hidden if they have only main containers. */
export function ContainerChoice({
  replicas,
  hasAll,
}: {
  readonly replicas: readonly Container[];
  readonly hasAll: boolean;
}) {
  const names = [...new Set(replicas.flatMap(containerNamesOf))];
  if (names.length < 2) return null;
  return (
    <label class="row">
      {t('container.one')}
      <select
        value={chosenContainer() ?? (hasAll ? '' : MAIN)}
        onChange={({ currentTarget }) => setQuery({ container: currentTarget.value })}
      >
        {hasAll && <option value="">{t('extras.all')}</option>}
        {names.map((name) => (
          <option key={name} value={name}>
            {name}
          </option>
        ))}
      </select>
    </label>
  );
}

/** Shows the state of each sidecar and init container of a replica, below its own state. */
export const ExtraStates = ({ extras = [] }: Pick<Container, 'extras'>) => (
  <>
    {extras
      .filter(({ phase }) => phase !== 'completed')
      .map(({ name, phase }) => (
        <p key={name} class="small">
          <Status tone={tones[phase]}>{`${name}: ${t(`extras.phase.${phase}`)}`}</Status>
        </p>
      ))}
  </>
);

/** Lists a replica's sidecars and init containers. */
export function ExtrasPanel({ container: { id, extras } }: { readonly container: Container }) {
  if (extras === undefined) return null;
  const columns: readonly Column<ExtraState>[] = [
    {
      label: t('form.name'),
      cell: ({ name }) => <a href={linkTo(['containers', id, 'logs'], { container: name })}>{name}</a>,
    },
    { label: t('extras.kind'), cell: ({ isInit }) => t(isInit ? 'extras.init' : 'extras.sidecar') },
    {
      label: t('column.state'),
      cell: ({ phase }) => <Status tone={tones[phase]}>{t(`extras.phase.${phase}`)}</Status>,
    },
    { label: t('column.restarts'), isNumber: true, cell: ({ restarts = 0 }) => restarts },
    { label: t('container.exitCode'), isNumber: true, cell: ({ exitCode }) => exitCode ?? '–' },
  ];
  return (
    <Panel title={t('extras.title')} isFlush>
      <Table caption={t('extras.title')} columns={columns} items={extras} keyOf={({ name }) => name} />
    </Panel>
  );
}
