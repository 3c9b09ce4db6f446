import { globSync } from 'node:fs';
import { dirname } from 'node:path';

/** Returns a failed check for each address that bin/shoal-ports could not reserve. Only root on a host can see them. */
export const portChecks = () =>
  globSync('*/error', { cwd: '/run/shoal-ports' }).map((file) => ({
    ok: false,
    what: `${dirname(file)} is not reserved for the agent, so a local account could capture tokens there`,
    next: `read /run/shoal-ports/${file}, stop any program on that address (ss -tanp), then run: systemctl restart shoal`,
  }));
