/** English templates for the errors of restic and of the servers behind it. */
export const restic = {
  'restic.bad-address':
    'The address must look like s3:https://HOST/BUCKET/PREFIX, sftp:USER@HOST:/PATH or sftp://USER@HOST:PORT//PATH.',
  'restic.s3-fields': 'An S3 target needs an access key ID and a secret access key, and takes no SSH key or host key.',
  'restic.sftp-fields':
    "An SFTP target needs a private SSH key and the server's host key, and takes no access key, region or CA certificate.",
  'restic.program-missing':
    '{program} is not installed on this host. Run the installer again, or install the packages restic and openssh-client.',
  'restic.wrong-passphrase':
    'The passphrase does not open the repository at {address}. Use the one that it was created with, or choose another path.',
  'restic.host-key':
    'The host key of {address} is not the pinned one. Ask its administrator whether it has changed before you pin the new one.',
  'restic.no-host-key': '{address} did not send an SSH host key. Check the host name, the port and the firewall.',
  'restic.certificate': 'The certificate of {address} is not trusted ({reason}). Give the certificate of its CA.',
  'restic.denied': '{address} refused the request ({reason}). Check the keys and what they may do.',
  'restic.locked':
    'Another restic has locked {address}. Try again later. The lock of a host that has died expires after 30 minutes.',
  'restic.full': '{address} cannot store more data ({reason}). Add space or raise its quota.',
  'restic.down': '{address} cannot be reached ({reason}). Check the server and the network.',
  'restic.no-repository': 'There is no restic repository at {address}. Check the address.',
  'restic.no-snapshot': '{address} no longer has the restic snapshot {snapshot}. Choose another backup.',
  'restic.damaged':
    'The repository at {address} is damaged ({reason}). Add a target with another path and back up to it. Then see "Repair a repository" in the guide to backups.',
  'restic.bad-manifest': 'The restic snapshot {snapshot} does not contain a valid manifest. Choose another backup.',
  'restic.timeout': 'restic did not finish with {address} within {minutes} min. Check the server and the network.',
  'restic.killed':
    'restic was killed, probably at its memory limit of 2 GiB. Keep fewer backups, or start a new repository.',
  'restic.reason-in-log': "the agent's log has the details",
  'restic.failed': 'restic failed with {address}: {reason}',
} as const;
