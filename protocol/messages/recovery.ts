/** English templates for cloned hosts, damaged databases and failed joins. */
export const recovery = {
  'recovery.duplicate':
    "An agent with this host's identity was already running at {address}. If this machine is a clone, delete {dataDir} and join the mesh again. If it is the original, stop the other agent and delete {path}.",
  'recovery.event-duplicate':
    'A second machine has the identity of {host}, so its agent refused to start. Delete the data directory on the clone, and join it again.',
  'recovery.store-damaged':
    'The database {path} is damaged or missing, and no other member could restore it. {failures* } Start another member or set SHOAL_PEERS to its address, then start this agent again.',
  'recovery.store-damaged-alone':
    'The database {path} is damaged or missing, and the mesh has no other member. Restore it from a backup, or delete the data directory and create a new mesh.',
  'recovery.lost-writes':
    '{problem} To start with the records that remain instead, delete {marker}. Images and backups whose records were lost are then deleted.',
  'recovery.peer-failed': '{addresses}: {reason}',
  'recovery.join-unreachable':
    'Cannot reach a member at {addresses}. Check that its agent is running, and that firewalls allow TCP connections to that port.',
  'recovery.join-refused':
    'The member at {addresses} is reachable, but closed the connection. The token may be used up or revoked. Check it with "shoal token ls" on a member.',
  'recovery.expected-peers': 'expected at most {max} entries of the form ADDRESS or ADDRESS:PORT, separated by commas',
} as const;
