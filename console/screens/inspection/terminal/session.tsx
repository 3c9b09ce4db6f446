import { useEffect, useRef, useState } from 'preact/hooks';
import type { Problem } from '../../../../protocol/schemas/foundation/common.ts';
import type { ShellTicket } from '../../../../protocol/schemas/inspection/shell.ts';
import { call } from '../../../api/client.ts';
import { problemOf } from '../../../api/problem.ts';
import type { Tone } from '../../../format/tone.ts';
import { ShellAttachment, type ShellState } from '../../../store/shell-attachment.ts';
import type { MessageKey } from '../../../text/messages.ts';
import { t } from '../../../text/text.ts';
import { ProblemBox } from '../../../ui/problem-box.tsx';
import { Status } from '../../../ui/status.tsx';
import { TerminalView } from './terminal.ts';

interface SessionViewProps {
  readonly containerId: string;
  /** The container is stopping or was removed, so the end of the shell is expected and is not shown as an error. */
  readonly isStopping: boolean;
  readonly sessionId: string;
  readonly first: ShellTicket | undefined;
  readonly onLeave: () => void;
}

const shown: Readonly<Record<ShellState['type'], { readonly tone: Tone; readonly label: MessageKey }>> = {
  connecting: { tone: 'busy', label: 'terminal.connecting' },
  open: { tone: 'ok', label: 'terminal.open' },
  reconnecting: { tone: 'warn', label: 'terminal.reconnecting' },
  ended: { tone: 'idle', label: 'terminal.ended' },
  failed: { tone: 'bad', label: 'terminal.failed' },
};

/** Shows one shell session. Detaching leaves it running, and ending it stops the process. */
export function SessionView({ containerId, isStopping, sessionId, first, onLeave }: SessionViewProps) {
  const element = useRef<HTMLDivElement>(null);
  const exit = useRef<HTMLButtonElement>(null);
  const [attachment, setAttachment] = useState<ShellAttachment>();
  const [terminal, setTerminal] = useState<TerminalView>();
  const [problem, setProblem] = useState<Problem>();
  const [lost, setLost] = useState(0);
  const [wasIgnored, setIgnored] = useState(false);

  useEffect(() => {
    if (element.current === null) return;
    let attached: ShellAttachment | undefined;
    let size = { cols: 80, rows: 24 };
    const view = new TerminalView(element.current, {
      input: (bytes) => setIgnored(attached?.input(bytes) === false),
      fit: (cols, rows) => {
        size = { cols, rows };
        attached?.fit(cols, rows);
      },
      leave: () => exit.current?.focus(),
    });
    attached = new ShellAttachment(containerId, sessionId, first, {
      output: (bytes) => view.output(bytes),
      resize: (cols, rows) => view.resize(cols, rows),
      attached: (isReplay, lostBytes) => {
        view.attached(isReplay, lostBytes);
        setLost(lostBytes);
      },
    });
    attached.fit(size.cols, size.rows);
    view.focus();
    setTerminal(view);
    setAttachment(attached);
    return () => {
      attached.stop();
      view.dispose();
    };
  }, [containerId, sessionId]);

  const state = attachment?.state.value ?? { type: 'connecting' };
  const why = state.type === 'failed' || state.type === 'reconnecting' ? state.problem : undefined;
  const hasEnded = state.type === 'ended' || state.type === 'failed';
  const hasEndedWithContainer = hasEnded && isStopping;
  useEffect(() => {
    if (hasEnded) terminal?.end();
  }, [hasEnded, terminal]);
  const end = async (): Promise<void> => {
    try {
      await call('closeShell', { params: { container: containerId, session: sessionId } });
    } catch (error) {
      setProblem(problemOf(error));
    }
  };
  return (
    <div class="column-tight terminal-screen">
      <div class="row">
        <span role="status">
          <Status tone={hasEndedWithContainer ? 'idle' : shown[state.type].tone}>
            {t(shown[state.type].label, { code: state.type === 'ended' ? state.code : '' })}
          </Status>
        </span>
        <span class="grow muted small">{!hasEnded && t('terminal.keys')}</span>
        <label class="row check">
          <input
            type="checkbox"
            onChange={({ currentTarget }) => {
              if (terminal !== undefined) terminal.isScreenReaderMode = currentTarget.checked;
            }}
          />
          {t('terminal.screenReader')}
        </label>
        {!hasEndedWithContainer && (
          <button ref={exit} type="button" onClick={onLeave} title={t('terminal.leaveDescription')}>
            {t(hasEnded ? 'terminal.another' : 'terminal.leave')}
          </button>
        )}
        {!hasEnded && (
          <button type="button" class="danger" onClick={() => void end()}>
            {t('terminal.end')}
          </button>
        )}
      </div>
      {problem !== undefined && <ProblemBox problem={problem} />}
      {why !== undefined && !isStopping && <ProblemBox problem={why} />}
      {lost > 0 && <p class="note">{t('terminal.lost', { bytes: lost })}</p>}
      {wasIgnored && <p class="note">{t('terminal.ignored')}</p>}
      <div ref={element} class="terminal-frame" />
    </div>
  );
}
