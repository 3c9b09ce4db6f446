/** Returns `group-app-replica-xxxx`. The suffix comes from the id and distinguishes two containers of the same replica. */
export const engineName = (group: string, app: string, replica: number, containerId: string): string =>
  `${group}-${app}-${replica}-${containerId.slice(-4).toLowerCase()}`;
