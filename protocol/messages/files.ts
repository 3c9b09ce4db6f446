/** English templates for the messages of `agent/inspection/files`. */
export const files = {
  'files.not-found': '{path}: no such file or directory.',
  'files.denied': '{path}: permission denied. Use another user of the container, such as root.',
  'files.failed': 'Cannot access {path}: {reason}.',
  'files.exists': '{path} already exists.',
  'files.not-a-directory': '{path} is not a directory. Choose another destination.',
  'files.no-directory': 'The directory {path} does not exist. Create it first, or choose another destination.',
  'files.shrank': '{path} became shorter while it was copied. Try again.',
  'files.bad-path': 'A path must have at most 4,096 characters and no line break.',
  'files.bad-archive': 'The archive is incomplete or is not a .tar.gz file.',
  'files.bad-entry':
    'Cannot unpack {name}. Only files, directories and symbolic links inside the destination are allowed.',
  'files.too-many-entries': '{path} has too many entries. Pack it with tar in the container first.',
  'files.too-many-open': 'Too many files and directories are open. Close some first.',
  'files.timeout': 'Access to {path} timed out. Check the container and its volumes.',
  'files.interrupted': 'The transfer was interrupted. Check that the container is running, and try again.',
  'files.download-failed':
    'The download is incomplete: the connection closed, or a file changed or has an unsupported name. Try again.',
  'files.no-tools':
    'Cannot run the file tools in the container. Check that the user exists, and that the image has /bin/sh with BusyBox or coreutils.',
  'files.not-running': '{container} is not running. Start it first.',
  'files.revoked': 'Your access to this container was revoked.',
  'files.bad-image': 'The image must be REPOSITORY[:TAG] without a registry host, such as shop/web:debug.',
  'files.config-too-large': 'The configuration of the image is larger than the limit of 1 MiB.',
  'files.commit-timeout': 'The export took more than an hour. Remove large files from the container, and try again.',
} as const;
