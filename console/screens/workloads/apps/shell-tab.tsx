import { useState } from 'preact/hooks';
import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import type { ShellTicket } from '../../../../protocol/schemas/inspection/shell.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import { call } from '../../../api/client.ts';
import { DraftStore } from '../../../store/draft-store.ts';
import { useAsync } from '../../../store/resource.ts';
import { route, setQuery } from '../../../store/router.ts';
import { appText } from '../../../text/app-text.ts';
import { Empty, Loading } from '../../../ui/panel.tsx';
import { ProblemBox } from '../../../ui/problem-box.tsx';
import { ShellView } from '../../inspection/terminal/shell.tsx';
import { useVersionName } from './use-app-data.ts';

interface OpenedSession {
  readonly sessionId: string;
  readonly ticket?: ShellTicket;
}

/** The session that this browser tab last opened in each container. */
const sessions = new DraftStore<string>();

/** Opens a shell in a running replica at once. The URL holds the replica, so a rollout does not move the user to another one. */
export function ShellTab({ app, containers }: { readonly app: App; readonly containers: readonly Container[] }) {
  const nameOfVersion = useVersionName(app);
  const running = containers
    .filter(({ phase }) => phase === 'running')
    .sort((a, b) => b.version - a.version || a.replica - b.replica);
  const id = route.value.query.get('in');
  const container = id === null ? running[0] : containers.find((each) => each.id === id);
  if (container === undefined) {
    const action = running[0] && (
      <button type="button" onClick={() => setQuery({ in: '', session: '' })}>
        {appText('otherReplica')}
      </button>
    );
    return <Empty icon="terminal" title={appText(id === null ? 'noRunningReplica' : 'replicaGone')} action={action} />;
  }
  return (
    <div class="column-tight app-shell">
      <label class="row shell-replica">
        {appText('replica')}
        <select
          value={container.id}
          onChange={({ currentTarget }) => setQuery({ in: currentTarget.value, session: '' })}
        >
          {[...new Set([...running, container])].map(({ id: value, replica, version, hostName }) => (
            <option key={value} value={value}>{`#${replica} · ${nameOfVersion(version)} · ${hostName}`}</option>
          ))}
        </select>
      </label>
      <ReplicaShell key={container.id} container={container} />
    </div>
  );
}

/** Returns to the earlier session if it is still open, so that each visit does not leave another shell running. */
async function openSession(container: string): Promise<OpenedSession> {
  const params = { container };
  const earlier = sessions.find(container);
  if (earlier !== undefined) {
    const { items } = await call('listShells', { params });
    if (items.some(({ id, state }) => id === earlier && state === 'open')) return { sessionId: earlier };
  }
  const ticket = await call('openShell', { params, body: { tty: true } });
  sessions.save(container, ticket.sessionId);
  return { sessionId: ticket.sessionId, ticket };
}

function ReplicaShell({ container }: { readonly container: Container }) {
  const [inUrl] = useState(() => route.peek().query.get('session'));
  const { value, problem } = useAsync(container.id, async (signal) => {
    const opened: OpenedSession = inUrl === null ? await openSession(container.id) : { sessionId: inUrl };
    if (!signal.aborted) setQuery({ in: container.id, session: opened.sessionId });
    return opened;
  });
  if (value === undefined && problem === undefined) return <Loading />;
  return (
    <>
      {problem !== undefined && !route.value.query.has('session') && <ProblemBox problem={problem} />}
      <ShellView container={container} isRemoved={false} ticket={value?.ticket} />
    </>
  );
}
