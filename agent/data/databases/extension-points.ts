import type { Database, DatabaseRecord } from '../../../protocol/schemas/data/database.ts';
import { definePoint } from '../../foundation/lib/extensions.ts';

export const databaseDetails = definePoint<(database: DatabaseRecord) => Pick<Database, 'recovery'>>({
  name: 'databases.databaseDetails',
  description: 'Adds fields to a database in the API',
});
