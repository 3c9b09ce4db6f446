import { useState } from 'preact/hooks';
import type { Problem } from '../../../../protocol/schemas/foundation/common.ts';
import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import type { ShellSession, ShellTicket } from '../../../../protocol/schemas/inspection/shell.ts';
import { selectContainer } from '../../../../protocol/workloads/extra-containers.ts';
import { splitCommand } from '../../../../protocol/workloads/split-command.ts';
import { call } from '../../../api/client.ts';
import { problemOf } from '../../../api/problem.ts';
import { useList } from '../../../store/resource.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { Field } from '../../../ui/field.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ProblemBox } from '../../../ui/problem-box.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { Status } from '../../../ui/status.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { ContainerChoice, chosenContainer } from '../../workloads/containers/extra-containers.tsx';

interface ChooserProps {
  readonly container: Container;
  readonly onOpened: (ticket: ShellTicket) => void;
  readonly onJoin: (sessionId: string) => void;
}

/** Shell sessions have no change notifications, so they are polled. */
const POLL_MS = 3_000;
const USER = /^([a-zA-Z0-9_][a-zA-Z0-9_.:-]{0,63})?$/;

/** Lists a container's shell sessions, next to a form that opens a new shell. */
export function ShellChooser({ container, onOpened, onJoin }: ChooserProps) {
  const [command, setCommand] = useState('');
  const [user, setUser] = useState('');
  const [isBusy, setBusy] = useState(false);
  const [problem, setProblem] = useState<Problem>();
  const args = splitCommand(command);
  const isRunning = selectContainer(container, chosenContainer())?.phase === 'running';
  const isUser = USER.test(user);
  const open = async (event: Event): Promise<void> => {
    event.preventDefault();
    if (args === undefined) return;
    setBusy(true);
    setProblem(undefined);
    try {
      const body = {
        tty: true,
        container: chosenContainer(),
        ...(args.length === 0 ? {} : { command: [...args] }),
        ...(user === '' ? {} : { user }),
      };
      onOpened(await call('openShell', { params: { container: container.id }, body }));
    } catch (error) {
      setProblem(problemOf(error));
    } finally {
      setBusy(false);
    }
  };
  return (
    <div class="columns">
      <SessionsPanel containerId={container.id} onJoin={onJoin} />
      <Panel title={t('terminal.new')}>
        <form class="column" onSubmit={(event) => void open(event)}>
          <ContainerChoice replicas={[container]} hasAll={false} />
          <Field
            label={t('deploy.command')}
            hint={t('terminal.commandHint')}
            error={args === undefined ? t('terminal.quoteError') : undefined}
          >
            {(inputProps) => (
              <input
                {...inputProps}
                class="mono"
                name="command"
                spellcheck={false}
                autocapitalize="off"
                value={command}
                onInput={({ currentTarget }) => setCommand(currentTarget.value)}
              />
            )}
          </Field>
          <Field
            label={t('terminal.user')}
            hint={t('terminal.userHint')}
            error={isUser ? undefined : t('terminal.userError')}
          >
            {(inputProps) => (
              <input
                {...inputProps}
                class="mono"
                name="user"
                spellcheck={false}
                autocapitalize="off"
                value={user}
                onInput={({ currentTarget }) => setUser(currentTarget.value)}
              />
            )}
          </Field>
          {problem !== undefined && <ProblemBox problem={problem} />}
          <button type="submit" class="primary" disabled={isBusy || args === undefined || !isUser || !isRunning}>
            {isBusy ? t('state.working') : t('terminal.openIt')}
          </button>
          {!isRunning && <p class="muted small">{t('terminal.notRunning')}</p>}
        </form>
      </Panel>
    </div>
  );
}

function SessionsPanel({
  containerId,
  onJoin,
}: {
  readonly containerId: string;
  readonly onJoin: (id: string) => void;
}) {
  const result = useList('listShells', {
    params: { container: containerId },
    pollMs: POLL_MS,
    topics: ['containers'],
    keyOf: ({ id }) => id,
  });
  return (
    <Panel title={t('terminal.sessions')} isFlush>
      <ResourceView of={result}>
        {(sessions) =>
          sessions.length === 0 ? (
            <Empty icon="terminal" title={t('terminal.none')}>
              {t('terminal.noneDescription')}
            </Empty>
          ) : (
            <Table caption={t('terminal.sessions')} columns={columns(onJoin)} items={sessions} keyOf={({ id }) => id} />
          )
        }
      </ResourceView>
    </Panel>
  );
}

const columns = (onJoin: (id: string) => void): readonly Column<ShellSession>[] => [
  { label: t('deploy.command'), cell: ({ command }) => <code class="wrap">{command.join(' ')}</code> },
  {
    label: t('column.state'),
    cell: ({ state, exitCode }) =>
      state === 'open' ? (
        <Status tone="ok">{t('terminal.open')}</Status>
      ) : (
        <Status tone="idle">{t('terminal.ended', { code: exitCode ?? '' })}</Status>
      ),
  },
  { label: t('terminal.user'), cell: ({ user }) => user ?? '–' },
  { label: t('column.by'), cell: ({ openedBy }) => openedBy },
  { label: t('column.since'), cell: ({ openedAt }) => <Age at={openedAt} /> },
  { label: t('terminal.viewers'), isNumber: true, cell: ({ viewers }) => viewers },
  {
    label: t('column.actions'),
    isActions: true,
    cell: ({ id, state }) =>
      state === 'open' && (
        <button type="button" onClick={() => onJoin(id)}>
          {t('terminal.join')}
        </button>
      ),
  },
];
