import { useState } from 'preact/hooks';
import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import type { ShellTicket } from '../../../../protocol/schemas/inspection/shell.ts';
import { route, setQuery } from '../../../store/router.ts';
import '../../../style/terminal.css';
import { ShellChooser } from './chooser.tsx';
import { SessionView } from './session.tsx';

interface ShellViewProps {
  readonly container: Container;
  readonly isRemoved: boolean;
  /** The ticket of a session that the caller has opened. */
  readonly ticket?: ShellTicket | undefined;
}

/** The Shell tab of a container. The URL holds the session id, so the same link works on every member. */
export function ShellView({ container, isRemoved, ticket: first }: ShellViewProps) {
  const sessionId = route.value.query.get('session');
  const [opened, setOpened] = useState(first);
  if (sessionId === null) {
    if (isRemoved) return null;
    return (
      <ShellChooser
        container={container}
        onOpened={(ticket) => {
          setOpened(ticket);
          setQuery({ session: ticket.sessionId });
        }}
        onJoin={(session) => setQuery({ session })}
      />
    );
  }
  return (
    <SessionView
      key={sessionId}
      containerId={container.id}
      isStopping={isRemoved || container.phase === 'stopping' || container.phase === 'removing'}
      sessionId={sessionId}
      first={opened?.sessionId === sessionId ? opened : undefined}
      onLeave={() => {
        setOpened(undefined);
        setQuery({ session: '' });
      }}
    />
  );
}
