/** Messages of stack snapshots. */
export const stackSnapshots = {
  'stack-snapshots.not-found': 'Stack "{stack}" has no snapshot {id}.',
  'stack-snapshots.no-data':
    'Stack "{stack}" has no data in local volumes or linked databases, so there is nothing to snapshot.',
  'stack-snapshots.host-down':
    'Volume "{volume}" is on {host}, which is unreachable. A stack snapshot needs all volumes. Try again when the host is back.',
  'stack-snapshots.too-many': 'A stack can have at most {max} snapshots. Delete some with shoal stack snapshot rm.',
  'stack-snapshots.too-many-volumes':
    'A stack snapshot can have at most {max} volumes, and {perHost} of one stack on one host. Snapshot the volumes one by one with shoal volume snapshot create.',
  'stack-snapshots.too-many-running':
    'Too many stacks of this team are being snapshotted or restored. Wait for one of these operations: {ids}.',
  'stack-snapshots.left-out-nfs': 'The snapshot leaves out NFS volumes: {names}.',
  'stack-snapshots.left-out-plugin': 'The snapshot leaves out plugin volumes: {names}.',
  'stack-snapshots.left-out-paths': 'The snapshot leaves out host paths: {names}.',
  'stack-snapshots.use-stop': '{reason} Or run shoal stack snapshot create --stop, which stops the containers instead.',
  'stack-snapshots.not-taken': 'No snapshot was taken.',
  'stack-snapshots.unchanged': 'No volume was changed.',
  'stack-snapshots.volume-taken': 'Another operation has started on volume "{volume}". Try again when it has ended.',
  'stack-snapshots.transferred': 'Stack "{stack}" now belongs to another team than the stack of the snapshot.',
  'stack-snapshots.host-returned':
    'Volume "{volume}" is available on {host}, but the restore had chosen another host. Start the restore again.',
  'stack-snapshots.repeated': 'The restore names volume "{volume}" more than once.',
  'stack-snapshots.is-part':
    'Operation {id} is a part of operation {parent}. Cancel that one: shoal op cancel {parent}',
  'stack-snapshots.is-member':
    'Snapshot {id} is a part of snapshot {set} of stack "{stack}". To delete them together, run shoal stack snapshot rm {stack} {set}.',
  'stack-snapshots.member-missing':
    'The snapshot of volume "{volume}" was deleted, or belongs to another team. Use another stack snapshot, or restore single volumes with shoal volume restore.',
  'stack-snapshots.stack-not-empty':
    'Stack "{stack}" still has {count} stack {count|snapshot|snapshots}. List them with shoal stack snapshot ls {stack}, and delete them first.',
  'stack-snapshots.nothing-left':
    'There is no data to restore: this copy of stack "{stack}" has no volumes, or only those of skipped databases. To go back to earlier code, run shoal stack rollback {stack}.',
  'stack-snapshots.database-unknown': 'The snapshot has no database "{database}". Name a database as STACK/NAME.',
  'stack-snapshots.database-twice': 'Database "{database}" cannot be both included and skipped.',
  'stack-snapshots.database-shared':
    'Database "{database}" is also used by {names}, whose data would be rolled back too. To do that, run shoal stack restore --include-database {database}. To leave it as it is, run shoal stack restore --skip-database {database}.',
  'stack-snapshots.database-unlinked':
    'Database "{database}" is no longer linked to stack "{stack}". To restore it anyway, run shoal stack restore --include-database {database}. To leave it as it is, run shoal stack restore --skip-database {database}.',
  'stack-snapshots.database-deleted':
    'Database "{database}" was deleted with its password after the snapshot. To restore the rest, run shoal stack restore --skip-database {database}. To get its files, use shoal volume restore.',
  'stack-snapshots.database-upgraded':
    'Database "{database}" now runs version {to}, which cannot read the data of version {from}. To restore the rest, run shoal stack restore --skip-database {database}. To get its files, use shoal volume restore.',
  'stack-snapshots.database-included': 'Database "{database}" is also rolled back for {names}.',
  'stack-snapshots.not-restored': 'These volumes keep their current data, which may not match the snapshot: {names}.',
  'stack-snapshots.other-users':
    'These apps outside the stack mount the same volumes, and get the restored data too: {names}.',
  'stack-snapshots.other-revision':
    'The data is from revision {revision}, but the stack runs other code. To deploy that revision, run shoal stack rollback {stack} --to {revision}.',
  'stack-snapshots.revision-gone':
    'The data is from revision {revision}, which the stack no longer has. Deploy the code that matches it.',
  'stack-snapshots.before-first-revision':
    'The data is from before the first successful deploy, and may not match the code that runs now.',
  'stack-snapshots.step-part': 'volume {volumes}',
  'stack-snapshots.operation-snapshot': 'snapshot of stack {stack}',
  'stack-snapshots.operation-restore': 'restore of stack {stack}',
  'stack-snapshots.event-requested': 'Snapshot of stack {stack} requested',
  'stack-snapshots.event-restore': 'Restore of {count} {count|volume|volumes} of stack {stack} requested',
} as const;
