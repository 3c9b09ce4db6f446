import Type from 'typebox';
import { field } from '../../../resources/fields.ts';
import { resource } from '../../../resources/resource.ts';

export const defaultBackups = resource('default-backups', {
  noun: 'default backups',
  purpose: 'Backs up each stack with volumes daily and before a release command, unless it has its own schedule.',
  deletion: 'Default backups are turned on, with the default disk budget.',
  examples: ['shoal setting set default-backups --budget-percent 50'],
  fields: {
    isEnabled: field(Type.Boolean(), { label: 'Enabled', flag: 'enabled', default: true }),
    budgetPercent: field(Type.Integer({ minimum: 1, maximum: 80 }), {
      label: 'Disk budget (%)',
      help: "The part of each host's disk that default backups may use, as long as enough stays free.",
      flag: 'budget-percent',
      default: 40,
    }),
  },
  columns: ['isEnabled', 'budgetPercent'],
});
