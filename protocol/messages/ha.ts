/** English templates for the messages of `agent/data/databases/ha`. */
export const ha = {
  'ha.only-postgres': 'High availability is only for PostgreSQL.',
  'ha.needs-apt':
    'Shoal cannot add Patroni to {image}, because it has no apt. Another C library could corrupt the indexes, so move the data to a database on a Debian image, such as postgres:18, with `shoal db dump` and `shoal db import`.',
  'ha.other-cluster':
    'A highly available database must run in the cluster `default`. Choose its hosts with constraints instead.',
  'ha.unsupported':
    'A highly available database cannot have its own {fields}. Remove that from its app. It has one volume, and its command can only be `postgres` with settings.',
  'ha.unsafe-settings':
    'Synchronous replication is not safe or possible with {settings}. Return to the defaults, and try again.',
  'ha.limits-stay':
    'Replicas cannot lower {settings}, so the old value stays. To apply the new one, run `shoal db ha {database} --off`, and convert again.',
  'ha.key-stays':
    'The replicas keep their own superuser login, which anyone with a shell in them could read. To renew it too, run `shoal db ha {database} --off`, and convert again.',
  'ha.no-standby': 'A database cannot have both high availability and a standby volume. Turn off one of them first.',
  'ha.volumes-left':
    'The replicas need the names of these volumes: {volumes}. Save any data that you need, and delete them with `shoal volume rm`.',
  'ha.needs-hosts':
    'High availability needs three hosts that can run the database. Add hosts, or loosen its constraints.',
  'ha.host-refuses': '{host}: {reason}',
  'ha.already-on': 'Database {database} is already highly available.',
  'ha.not-on': 'Database {database} is a single server. To give it standbys, run `shoal db ha {database}`.',
  'ha.building': 'building; see `shoal build logs {stack} {number}`',
  'ha.build-failed':
    "The image with Patroni was not built, so the database is still a single server. The build must reach Debian's packages. See `shoal build logs {stack} {number}`. {reason}",
  'ha.stalled':
    'For {minutes} minutes, {database} took no writes and no standby copied more of its data, so it returns to a single server. See `shoal logs {database}`.',
  'ha.waiting-for-standby': 'waiting for a synchronous standby',
  'ha.waiting-for-primary': 'waiting for a primary',
  'ha.no-primary':
    'Database {database} has no primary, so no replica is known to have every commit. Bring its hosts back, or accept the loss of the latest commits with `shoal db ha {database} --off --force`.',
  'ha.no-data': 'No running replica of {database} has data. Start one, or use `shoal restore`.',
  'ha.may-have-lost':
    'There was no primary, so the server has the data of replica {replica}. Commits that only the others had are missing. Their data is kept in old copies: shoal volume show {volume}',
  'ha.read-url-ended':
    'The connection string for reads no longer works. Links for reads now lead to the single server.',
  'ha.three-replicas':
    '{database} is highly available, so it runs exactly three replicas. For a single server, run `shoal db ha {database} --off`.',
  'ha.managed':
    '{database} is highly available, so Shoal manages its {fields}. Run `shoal db ha {database} --off`, make the change, and run `shoal db ha {database}`.',
  'ha.removed':
    'The removed database {database} is highly available. Create it again without another image, cluster or standby, and then run `shoal db ha {database} --off`.',
  'ha.no-switch': 'The replicas of {database} cannot switch to an old copy. Run `shoal db ha {database} --off` first.',
  'ha.writes-wait':
    'Writes to {database} wait, because fewer than two replicas work. Bring a host back, or continue on one server with `shoal db ha {database} --off --force`',
  'ha.replica-missing':
    'A replica of {database} is missing, and the loss of another would stop writes. If its host is removed or down for 10 minutes, it is replaced on a spare host, if there is one',
  'ha.still-single':
    'Database {database} is now a single server, without synchronous replication. When the cause is fixed, run `shoal db ha {database}`. Until then, restart any app that has a link for reads.',
  'ha.restored-in-place':
    'Database {database} starts on the restored data as a single server, and then gets new standbys. That needs three hosts. Otherwise it stays a single server. Times before the standbys run cannot be restored later, so wait with writes until `shoal db show {database}` lists the new range.',
  'ha.restored-single':
    'Database {database} was highly available, and comes back as a single server. When three hosts can run it, run `shoal db ha {database}`.',
  'ha.no-primary-to-copy':
    'Database {database} had no steady primary to copy. Check it with `shoal db show {database}`, and try again.',
  'ha.replica-volume':
    'This volume belongs to one replica of a highly available database. Use {volume}, which stands for the whole database.',
  'ha.ways-out':
    'Shoal replaces this replica of the database on a spare host, if the other two work. Do not restore a backup.',
  'ha.event-convert': 'A conversion of database {database} was started',
} as const;
