import type { LeftOut } from '../../../protocol/schemas/data/backup-manifest.ts';

/** Names data that backups leave out, and why. */
export const leftOutText = ({ reason, stack, name }: LeftOut): string =>
  ({
    'opted-out': `volume ${stack}/${name} (opted out)`,
    nfs: `volume ${stack}/${name} (NFS)`,
    plugin: `volume ${stack}/${name} (plugin)`,
    'host-path': `host path ${name} of ${stack} (to include it, name it with all others: shoal setting set backup-schedule --host-path ${name.startsWith('/') ? 'HOST:' : ''}${name})`,
  })[reason];
