/**
 * The start of `PGOPTIONS` for Shoal's own sessions. They sign in as the user of the apps, and would otherwise get the defaults
 * that were set for those, as with `ALTER ROLE app SET role = limited`.
 */
export const SESSION_OPTIONS = '-c role=none -c default_transaction_read_only=off';

/** Turns off a limit that a dump can set for its database. It is no option above, because servers before version 17 refuse it. */
export const NO_TRANSACTION_TIMEOUT =
  "SELECT pg_catalog.set_config(name, '0', false) FROM pg_catalog.pg_settings WHERE name = 'transaction_timeout';";
