/** English templates for the messages about the files of backups, and about restoring the mesh. */
export const backups = {
  'backups.wrong-passphrase': 'The passphrase is wrong. Nothing was changed.',
  'backups.damaged': 'The file is truncated, damaged or not a Shoal backup. Nothing was changed. Try another copy.',
  'backups.unknown-format':
    'This backup has a data format that this version of Shoal does not know. Nothing was changed. Restore it with the version that wrote it.',
  'backups.too-large':
    'The definition in this backup is larger than {max}. Move its volumes one by one with "shoal volume export".',
  'backups.is-of-mesh':
    'This file has a whole mesh. Restore it on a fresh host with "shoal agent restore FILE", or download one stack with "shoal backup download --stack".',
  'backups.is-of-stack': 'This file has one stack. Add it to a running mesh with "shoal backup upload FILE STACK".',
  'backups.duplicate':
    'The file has {name} twice. A linked database becomes part of the uploaded stack, so its names must differ from those of the stack. Move its data with "shoal db dump".',
  'backups.image-denied':
    'The file uses the image {image}, which you may not use in this stack. Ask a mesh admin to upload it.',
  'backups.needs':
    'The file adds images under names that other stacks can use: {names}. If you trust its author, use "shoal backup upload --accept-needs".',
  'backups.not-in-file': 'The uploaded file does not have it.',
  'backups.omitted-volumes':
    'The upload leaves out these NFS or plugin volumes: {names}. Create them before the restore.',
  'backups.omitted-networks': 'The upload leaves out these networks: {names}. Create them before the restore.',
  'backups.omitted-commands':
    'The upload leaves out the backup commands of these volumes: {names}. Set them again after the restore.',
  'backups.omitted-schedule':
    'The upload leaves out the schedules of backups and drills. Set them again after the restore.',
  'backups.waiting':
    'The restored mesh is waiting for its old hosts. Rejoin them, or stop waiting with "shoal agent restore resume".',
  'backups.not-restored': 'This mesh was not restored from a backup.',
  'backups.unrelated-mesh':
    "The token's mesh was not restored from a backup of this host's mesh. This host is unchanged. Remove {name} from the token's mesh.",
  'backups.rejoin-interrupted': 'Rejoining was interrupted. Run the same command again.',
  'backups.event-finished': 'The restore is finished, and scheduling has resumed',
  'backups.event-rejoined': '{host} rejoined. Containers matched: {matched}. Unmatched and kept: {unmatched}',
} as const;
