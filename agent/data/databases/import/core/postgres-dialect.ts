import type { Report } from './report.ts';
import type { Dialect, Span } from './sql-filter.ts';

/** Further roles of a dump count as unknown. */
const ROLE_NAMES_MAX = 10_000;
/** Turns off a limit that a dump can set for its database. Servers before version 17 refuse a plain `SET` of it. */
const NO_TRANSACTION_TIMEOUT =
  "SELECT pg_catalog.set_config(name, '0', false) FROM pg_catalog.pg_settings WHERE name = 'transaction_timeout';";
const ID = String.raw`(?:"(?:[^"]|""){1,63}"|[\w$\x80-\xff]{1,63})`;
/** Compiles a pattern in which `<id>` is an identifier, and `<ids>` a list of them. */
const sql = ({ source, flags }: RegExp) =>
  new RegExp(
    source.replaceAll('<ids>', '<id>(?:, <id>){0,99}').replaceAll('<id>', () => ID),
    flags,
  );
const nameOf = (id: string) => (id.startsWith('"') ? id.slice(1, -1).replaceAll('""', '"') : id.toLowerCase());

const IDS = sql(/<id>/g);
const SETTING = /^(SET |SELECT pg_catalog\.set_config|\\)/;
const CLEANING = sql(
  /^(DROP |ALTER (FOREIGN )?TABLE .* DROP |SELECT pg_catalog\.lo_unlink|CREATE OR REPLACE VIEW <id>\.<id> AS\s+SELECT\s+NULL::)/,
);
/** An older client does not know these commands, and a new server has no database to drop. */
const NEEDLESS = /^(\\(un)?restrict |DROP DATABASE )/;
const TABLESPACE = /^((CREATE|ALTER|COMMENT ON|(GRANT|REVOKE) \w+ ON) TABLESPACE |SET default_tablespace = (?!''))/;
const ROLE = sql(/^(?:CREATE (?:ROLE|USER(?! MAPPING ))|ALTER (?:ROLE|USER)(?= <id> (?:WITH|PASSWORD) )) (<id>)/i);
const DATABASE = sql(/^(CREATE DATABASE (<id>))(.*?)( TABLESPACE = <id>)?;$/s);
const OWNER = sql(
  /^(ALTER .*(?<! RENAME| COLUMN) OWNER TO |ALTER DEFAULT PRIVILEGES FOR ROLE |CREATE SCHEMA <id> AUTHORIZATION )(<id>)(?=;$| IN SCHEMA | +GRANT | +REVOKE )/,
);
const SESSION_USER = /^SET SESSION AUTHORIZATION '(.{1,63})';$/;
const GRANTOR = sql(/^(GRANT .*) GRANTED BY <id>;$/);
const USED_ROLES = [
  /^(?:GRANT|REVOKE|ALTER DEFAULT PRIVILEGES) .* (?:TO|FROM) (<ids>)(?: WITH [A-Z, ]{1,64})?;$/,
  /^CREATE POLICY <id> ON (?:<id>\.)?<id>(?: AS \w+)?(?: FOR \w+)? TO (<ids>)/,
  /^(?:CREATE USER MAPPING FOR|ALTER ROLE) (<id>) /,
].map(sql);
const HEROKU_TRIGGER = sql(/^CREATE EVENT TRIGGER (<id>) .*EXECUTE \w+ "?_heroku"?\./s);

/** Makes the output of `pg_dump`, `pg_dumpall` and `pg_restore` fit a new server. */
export class PostgresDialect implements Dialect {
  readonly tokens = /[;'"\\]|--|\/\*|(?<![\w$\x80-\xff])(?:[eE]'|\$(?!\d)[\w\x80-\xff]{0,200}\$)/g;
  readonly #user: string;
  readonly #report: Report;
  readonly #roles = new Set(['public', 'current_user', 'current_role', 'session_user', 'all']);
  /** The databases that the server has before the load, and that the dump may create. */
  readonly #unused: Set<string>;
  /** The database that the load starts in, until the dump connects to another one. */
  #first: string | undefined;
  #isAtStart = true;
  #hasBackslashEscapes = false;

  constructor({ user, databaseName }: { readonly user: string; readonly databaseName: string }, report: Report) {
    this.#user = user;
    this.#first = databaseName;
    this.#report = report;
    this.#unused = new Set([databaseName, 'postgres', 'template1']);
  }

  spanOf(token: string): Span | undefined {
    if (token === ';') return undefined;
    if (token === '--') return { end: /\n/g, isComment: true };
    if (token === '/*') return { end: /(?<nest>\/\*)|\*\//g, isComment: true };
    if (token === '\\') return { end: /(?=\n)/g, isCommand: true };
    if (token === '"') return { end: /"/g };
    if (token.startsWith('$')) return { end: new RegExp(token.replaceAll('$', '\\$'), 'g') };
    return { end: token === "'" && !this.#hasBackslashEscapes ? /'/g : /(?<skip>\\.|'')|'/gs };
  }

  rowsAfter(statement: string): Span | undefined {
    return /^\\?COPY\s.*\bFROM\s+stdin\b/is.test(statement) ? { end: /\n\\\.\r?\n/g } : undefined;
  }

  rewrite(statement: string): string {
    if (NEEDLESS.test(statement)) return '';
    if (statement === 'SET transaction_timeout = 0;') return NO_TRANSACTION_TIMEOUT;
    // What `--clean` removes before anything else does not exist in a new server.
    if (this.#isAtStart && CLEANING.test(statement)) return '';
    this.#isAtStart &&= SETTING.test(statement);
    if (statement.startsWith('SET standard_conforming_strings')) this.#hasBackslashEscapes = statement.includes('off');
    if (statement.startsWith('\\connect')) this.#first = undefined;
    if (this.#first && /^CREATE TABLE/i.test(statement)) this.#unused.delete(this.#first);
    if (TABLESPACE.test(statement)) {
      this.#report('skipped', 'TABLESPACE');
      return '';
    }
    if (/^CREATE SCHEMA "?(public|heroku_ext)"?;/.test(statement))
      return statement.replace('SCHEMA', '$& IF NOT EXISTS');
    if (/^CREATE EXTENSION .* SCHEMA "?heroku_ext"?;/.test(statement))
      return `CREATE SCHEMA IF NOT EXISTS heroku_ext; ${statement}`;
    const [, trigger] = HEROKU_TRIGGER.exec(statement) ?? [];
    if (trigger === undefined) return this.#createDatabase(statement) ?? this.#withRoles(statement);
    this.#report('skipped', `EVENT TRIGGER ${trigger}`);
    return `${statement} ALTER EVENT TRIGGER ${trigger} DISABLE;`;
  }

  #createDatabase(statement: string): string | undefined {
    const [, create, id, options = '', tablespace] = DATABASE.exec(statement) ?? [];
    if (id === undefined) return undefined;
    if (tablespace) this.#report('skipped', 'TABLESPACE');
    const other = nameOf(id) === 'postgres' ? 'template1' : 'postgres';
    const drop = this.#unused.delete(nameOf(id)) ? `\\connect ${other}\nDROP DATABASE ${id};\n` : '';
    if (!/ (LOCALE|LC_COLLATE) = /.test(options)) return `${drop}${create}${options};`;
    // Only the server knows which locales it has.
    return `${drop}\\set ON_ERROR_STOP 0\n${create}${options};\n\\set ON_ERROR_STOP 1
\\if :ERROR\n${create} TEMPLATE template0;\n\\echo locale ${id}\n\\endif\n`;
  }

  /** Our user replaces an unknown owner. Any other unknown role is created, so that grants and policies keep their meaning. */
  #withRoles(statement: string): string {
    const [, role] = ROLE.exec(statement) ?? [];
    if (role !== undefined) {
      // A slice would keep its whole chunk in memory.
      if (this.#roles.size < ROLE_NAMES_MAX) this.#roles.add([...nameOf(role)].join(''));
      if (nameOf(role) !== this.#user) return statement;
      this.#report('login', this.#user);
      return '';
    }
    const owned = statement
      .replace(SESSION_USER, (all, name) => (this.#isUnknown('owner', name) ? 'RESET SESSION AUTHORIZATION;' : all))
      .replace(OWNER, (all, start, id) => (this.#isUnknown('owner', nameOf(id)) ? `${start}CURRENT_USER` : all))
      // Since version 16, only the server's first superuser may grant a role that it does not administer.
      .replace(GRANTOR, '$1;');
    const creations = USED_ROLES.flatMap((pattern) => pattern.exec(owned)?.[1]?.match(IDS) ?? [])
      .filter((id) => this.#isUnknown('role', nameOf(id)))
      .map((id) => `DO $shoal$BEGIN CREATE ROLE ${id}; EXCEPTION WHEN duplicate_object THEN END$shoal$;\n`);
    return creations.join('') + owned;
  }

  /** Checks whether neither the server nor the dump defines a role, and reports it if so. */
  #isUnknown(kind: 'owner' | 'role', name: string): boolean {
    const isUnknown = name !== this.#user && !name.startsWith('pg_') && !this.#roles.has(name);
    if (isUnknown) this.#report(kind, name);
    return isUnknown;
  }
}
