import type { Database, DatabaseRecord } from '../../../protocol/schemas/data/database.ts';
import { defineProvider } from '../../foundation/lib/extensions.ts';

export const databaseDetails = defineProvider<(database: DatabaseRecord) => Pick<Database, 'recovery'>>({
  name: 'databases.databaseDetails',
  description: 'Adds fields to a database in the API',
  default: () => ({}),
});
