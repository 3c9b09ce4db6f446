/** English templates for the messages of `agent/inspection/terminal`. */
export const terminal = {
  // Timeline events
  'terminal.shell-opened': 'Opened a shell in {container}: {command}',
  'terminal.shell-joined': 'Joined the shell of {owner} in {container}',
  'terminal.shell-ended': 'A shell in {container} exited with code {exitCode}',
  // Opening and attaching
  'terminal.container-not-running': 'Cannot open a shell because {container} is not running (phase: {phase}).',
  'terminal.too-many-viewers': 'The shell already has {max} viewers, which is the limit.',
  'terminal.agent-stopping': 'Cannot open a shell because the agent on {host} is stopping.',
  'terminal.shell-not-found': 'The shell no longer exists on {host}. Open a new one.',
  'terminal.ticket-invalid':
    'The ticket is not valid. A ticket can be used once, within {seconds} s. Request a new one.',
  'terminal.token-revoked': 'The API token was revoked.',
  'terminal.upgrade-required': 'This endpoint requires a WebSocket connection.',
  // Why a shell ended
  'terminal.container-removed': 'Container {container} was removed.',
  'terminal.container-exited': 'Container {container} exited with code {exitCode}.',
  'terminal.engine-unavailable': 'Docker is not responding on the host of {container}.',
  'terminal.read-failed': 'Cannot read the output of the shell because of an unexpected error.',
  'terminal.frame-invalid': 'The client sent an invalid shell frame.',
  'terminal.frame-too-large': 'The client sent a shell frame that is too large.',
  'terminal.input-overflow': 'The client sent input faster than the process reads it.',
} as const;
