/** Returns `stack-app-replica-xxxx`. The suffix comes from the id and distinguishes two containers of the same replica. */
export const engineName = (stack: string, app: string, replica: number, containerId: string): string =>
  `${stack}-${app}-${replica}-${containerId.slice(-4).toLowerCase()}`;
