import { compareMajorVersions } from '../../../../../protocol/data/database-engines.ts';
import type { Report } from './report.ts';
import type { Dialect, Span } from './sql-filter.ts';

/** A comment with a version number is code, except for the one that turns on the client's sandbox. */
const tokensWith = (delimiter: string) =>
  new RegExp(`${delimiter.replace(/\W/g, '\\$&')}|['"\`#]|--(?=\\s)|/\\*(?!M?!(?!999999))|\\bDELIMITER `, 'gi');

const SYSTEM_DATABASE = /^`?(mysql|sys|performance_schema|information_schema)`?$/;
const DATABASE = /^(USE|(?:CREATE|DROP) DATABASE)(?: \/\*.{0,24}\*\/| IF(?: NOT)? EXISTS)? (`(?:[^`]|``){1,192}`|\w+)/i;
const REPLICATION = /^(?:SET (?:@@GLOBAL\.|GLOBAL )(gtid_\w+)|((?:CHANGE|START|STOP) (?:MASTER|SLAVE|REPLICA\w*)))/i;
const DEFINER = /^([^'"`(]{0,200}DEFINER=)(`[^`]{0,128}`(?:@`[^`]{0,255}`)?)/;
/** Strings, names and comments come first, so that the group matches only outside them. */
const COLLATION =
  /'(?:[^'\\]|\\.)*'?|"(?:[^"\\]|\\.)*"?|`[^`]*`?|(?:#|-- )[^\n]*|\/\*(?!M?!).*?(?:\*\/|$)|\butf8mb4_\w{0,12}0900_(bin|a[is]_c[is])\w*/gs;

interface Target {
  readonly user: string;
  readonly version: string;
  /** The database that the dump's header names. */
  readonly oldName: string | undefined;
}

/** Makes the output of `mysqldump` and `mariadb-dump` fit a new server. */
export class MariadbDialect implements Dialect {
  tokens = tokensWith(';');
  readonly #target: Target;
  readonly #report: Report;
  /** The database of the last `USE`. */
  #database = '';
  #hasBackslashEscapes = true;

  constructor(target: Target, report: Report) {
    this.#target = target;
    this.#report = report;
  }

  spanOf(token: string, isFirst: boolean): Span | undefined {
    if (token === "'") return { end: this.#hasBackslashEscapes ? /(?<skip>\\.)|'/gs : /'/g };
    if (token === '"') return { end: this.#hasBackslashEscapes ? /(?<skip>\\.)|"/gs : /"/g };
    if (token === '`') return { end: /`/g };
    if (token === '#' || token === '--') return { end: /\n/g, isComment: true };
    if (token === '/*') return { end: /\*\//g, isComment: true };
    if (token.toUpperCase() !== 'DELIMITER ') return undefined;
    return isFirst ? { end: /\n/g, isCommand: true } : { end: /(?:)/g };
  }

  rewrite(statement: string): string {
    const code = statement.replace(/^\/\*M?!\d* ?/, '');
    const [, delimiter] = /^DELIMITER +(\S{1,16})/i.exec(code) ?? [];
    if (delimiter) this.tokens = tokensWith(delimiter);
    const [, verb, database = this.#database] = DATABASE.exec(code) ?? [];
    const isUse = verb?.toUpperCase() === 'USE';
    if (isUse) this.#database = database;
    // The system tables of another server would break this one, and replace its passwords.
    const isSystem = SYSTEM_DATABASE.test(database) && !/^(SET|DELIMITER|GRANT|CREATE (USER|ROLE)) /i.test(code);
    const skipped = isSystem ? `DATABASE ${database.replaceAll('`', '')}` : REPLICATION.exec(code)?.slice(1).join('');
    if (skipped !== undefined) {
      this.#report('skipped', skipped);
      return '';
    }
    if (isUse) return `GRANT ALL ON ${database}.* TO \`${this.#target.user}\`;\n${statement}`;
    if (/^SET sql_mode\b/i.test(code)) this.#hasBackslashEscapes = !code.includes('NO_BACKSLASH_ESCAPES');
    return /^(CREATE|ALTER|SET)\b/i.test(code) ? this.#rewriteDefinition(statement) : statement;
  }

  #rewriteDefinition(statement: string): string {
    const { user, oldName } = this.#target;
    const isUnnamed = this.#database === '';
    if (isUnnamed && oldName && new RegExp(`\\b${oldName}\`?\\.[\`\\w]`).test(statement))
      this.#report('reference', oldName);
    const own = `\`${user}\`@\`%\``;
    return (isUnnamed ? statement.replace(/^ALTER DATABASE `[^`]+`/, 'ALTER DATABASE') : statement)
      .replace(COLLATION, (all, kind) => (kind === undefined ? all : this.#collationFor(all, kind)))
      .replace(DEFINER, (all, start, definer) => {
        if (definer === own || definer === '`root`@`localhost`') return all;
        this.#report('owner', definer.replaceAll('`', ''));
        return start + own;
      });
  }

  /** Returns the closest match of a collation of MySQL 8. `kind` says whether it tells accents and cases apart. */
  #collationFor(collation: string, kind: string): string {
    const hasUnicode14 = compareMajorVersions(this.#target.version, '10.10') >= 0;
    const older = kind === 'ai_ci' ? 'utf8mb4_unicode_520_nopad_ci' : 'utf8mb4_nopad_bin';
    const match = hasUnicode14 && kind !== 'bin' ? `utf8mb4_uca1400_nopad_${kind}` : older;
    this.#report('collation', `${collation} -> ${match}`);
    return match;
  }
}
