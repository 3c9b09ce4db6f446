import Type from 'typebox';
import { field } from '../../../resources/fields.ts';
import { resource } from '../../../resources/resource.ts';

export const defaultBackups = resource('default-backups', {
  noun: 'default backups',
  purpose: 'Backs up each stack with volumes daily and before a release command, unless it has its own schedule.',
  deletion: 'Default backups are turned on, with the default disk budget.',
  examples: ['shoal setting set default-backups --budget-percent 30'],
  fields: {
    isEnabled: field(Type.Boolean(), { label: 'Enabled', flag: 'enabled', default: true }),
    // Pushed images can pin 60% of the store, and the cache needs the rest.
    budgetPercent: field(Type.Integer({ minimum: 1, maximum: 30 }), {
      label: 'Disk budget (%)',
      help: "The part of each host's image store (SHOAL_IMAGES_QUOTA) that default backups may use.",
      flag: 'budget-percent',
      default: 20,
    }),
  },
  columns: ['isEnabled', 'budgetPercent'],
});
