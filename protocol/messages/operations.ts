/** English templates for the messages of `agent/foundation/operations`. */
export const operations = {
  'operations.withdrawn': 'Shoal has stopped it, because the work that needed it has ended.',
  'operations.event-withdraw': 'Operation {id} is being stopped, because it is no longer needed',
  'operations.containers-late': 'Still waiting for {names}.',
  'operations.containers-silent': 'The host of {names} does not respond.',
  'operations.waiting-for-release-command': 'waiting for the release command to end',
  'operations.waiting-for-run': 'waiting for the run of {app} to end',
  'operations.waiting-for-steward': 'waiting for {host} to take the next step',
  'operations.waiting-after-refusals': 'waiting for a host that can take a replica ({reasons*; })',
  'operations.waiting-for-auction': 'waiting for a host to take {step} in an auction',
  'operations.waiting-for-step-on': 'waiting for "{step}" on {host}',
  'operations.waiting-for-step': 'waiting for "{step}"',
  'operations.silent-hosts': 'No response from {hosts}.',
  'operations.ended-by-restore': 'The restore of the mesh has ended it.',
  'operations.was-superseded': '{operation} was superseded',
  'operations.already-superseded': 'Operation {id} has already been superseded.',
  'operations.task-abandoned':
    'The work was stopped, because its operation has ended or its steward has stopped asking for it.',
  'operations.no-longer-needed': 'The work was stopped, because it is no longer needed.',
  'operations.agent-stopping': 'The work was interrupted, because the agent is stopping.',
  'operations.not-found': 'Operation {id} does not exist.',
  'operations.locked': 'Operation {id} ({title}) is still running. Wait for it with `shoal op watch {id}`.',
  'operations.committed':
    'Operation {id} has passed the point from which it cannot be undone, so it cannot be cancelled. Wait for it with `shoal op watch {id}`.',
  'operations.not-failed':
    'Only an operation that has failed or was cancelled can be retried. See `shoal op show {id}`.',
  'operations.no-retry': 'Operation {id} cannot be retried. Repeat the command that started it.',
  'operations.subject-changed':
    'Operation {id} cannot be retried, because what it worked on has been deleted or replaced. Repeat the command that started it.',
  'operations.named': '{name}',
  'operations.event-cancel': 'Operation {id} is being cancelled',
  'operations.timed-out': 'Timed out after {duration}: {what}',
  'operations.no-progress': 'Step "{step}" made no progress for {duration}.',
  'operations.interrupted':
    'Step "{step}" was interrupted, because its agent stopped or lost contact with the mesh, and it cannot be repeated.',
  'operations.other-step-failed': 'Stopped, because another step has failed.',
  'operations.undo-failed': 'Step "{step}" could not undo the changes: {reason}',
  'operations.internal': 'Shoal failed unexpectedly. The log of {host} has the details.',
  'operations.retrying': 'waiting to try again: {reason}',
  'operations.waiting-for-host': 'waiting for {host} to respond',
  'operations.waiting-for-majority': 'waiting until more members can be reached',
  'operations.waiting-for-operation': 'waiting for operation {id}',
} as const;
