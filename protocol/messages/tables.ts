/** Messages about restoring one table. */
export const tables = {
  'tables.bad-name':
    'The table must be given as TABLE or SCHEMA.TABLE. Put a part that has a dot or a quote in double quotes, as in SQL.',
  'tables.no-database':
    'Stack {stack} has no PostgreSQL database, and no other engine can restore one table. Get a copy with: shoal restore {stack} --as NAME',
  'tables.which-database': 'Choose one of these PostgreSQL databases with shoal restore --only: {names}.',
  'tables.bad-answer': 'The database did not answer as expected. Check it with shoal db shell, then try again.',
  'tables.not-ordinary':
    '{table} is not an ordinary table, or other tables inherit from it. Get a copy of the database with shoal restore --as.',
  'tables.not-found':
    'Table {table} did not exist at that time, so nothing was changed. Choose another time, or check the schema and the case of its name.',
  'tables.partition':
    '{table} was a partition, so nothing was changed. Create it again without rows and repeat the restore, or restore its parent table.',
  'tables.exists':
    'Table {table} exists in database {database}. To replace its rows, review the plan again and confirm it (in the API: replaceTable).',
  'tables.all-or-nothing':
    'After an SQL error, nothing was changed: fix its cause and try again. After an interruption, check the table: it is either fully restored or unchanged.',
  'tables.restored': '{count} {count|row|rows} restored to {table} in {database}',
  'tables.kept': 'The replaced rows are in the table shoal_replaced.{kept}. Drop it when you no longer need them.',
  'tables.lost':
    'These depended on the table at that time and are missing now, so create those that you need: {names}.',
  'tables.added': 'These columns did not exist at that time, and now have their default values: {names}.',
  'tables.event': 'Restore of table {table} of stack {stack} requested',
} as const;
