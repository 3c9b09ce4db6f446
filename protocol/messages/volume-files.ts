/** Messages about copying the files of volumes. */
export const volumeFiles = {
  'volume-files.not-found': 'Docker volume "{volume}" does not exist on this host, or is not a local directory.',
  'volume-files.program-missing':
    'Copying a volume needs {program}, which is not installed. Run install.sh on the host again.',
  'volume-files.too-large':
    'The volume needs {size}, but the target disk has only {free} free. Free up space or choose another host.',
  'volume-files.disk-full': 'The disk became full while the volume was copied. Free up space or choose another host.',
  'volume-files.no-room-to-start':
    'The disk is completely full, and even a copy to another host needs about 25 MiB on it. Delete or shrink a file, for example with shoal exec, or enlarge the disk. Then try again.',
  'volume-files.copy-too-large':
    'A temporary copy of the volume needs {size}. The disk has {free} free, of which {reserve} is reserved for the apps. Free up space on its host.',
  'volume-files.copy-no-space':
    'The temporary copy of the volume was deleted, because the disk was about to become full. Free up space on its host.',
  'volume-files.bad-archive': 'The archive is damaged or unsafe: {reason}',
  'volume-files.failed': 'Cannot read or write the files of the volume: {reason}',
  'volume-files.cancelled': 'Copying the volume was interrupted.',
  'volume-files.bad-ticket': 'The target host sent an invalid response. Check that both hosts run the same version.',
  'volume-files.listen-failed':
    'Cannot listen for the volume transfer ({reason}). Set SHOAL_VOLUMES_LISTEN to a free port.',
  'volume-files.unreachable':
    'Cannot connect to the target host at {address} ({reason}). Allow TCP port {port} between the hosts.',
  'volume-files.connection-lost': 'The connection to the target host was lost. Check that host, then try again.',
} as const;
