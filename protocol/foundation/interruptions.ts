/** The kinds whose commands ask before they interrupt a service. A retry may come at a worse time, so it asks again. */
export const INTERRUPTIONS = {
  reboot: 'This reboots the remaining hosts. Apps that cannot move are down meanwhile.',
  'database-upgrade': 'Clients cannot connect to the database while its data is copied.',
  'database-convert': 'The database restarts.',
  'database-adopt': 'The database restarts.',
  'database-rotate': 'The current password stops working, and the linked apps restart.',
};

/** Checks whether an operation of this kind interrupts a service. */
export const isInterrupting = (kind: string): kind is keyof typeof INTERRUPTIONS => Object.hasOwn(INTERRUPTIONS, kind);
