import { expect, test } from 'vitest';
import { MariadbDialect } from '../../../../agent/data/databases/import/core/mariadb-dialect.ts';
import { PostgresDialect } from '../../../../agent/data/databases/import/core/postgres-dialect.ts';
import { SqlFilter } from '../../../../agent/data/databases/import/core/sql-filter.ts';

const target = { user: 'app', databaseName: 'app', version: '11.8', oldName: undefined };
const dialects = { postgres: PostgresDialect, mariadb: MariadbDialect };
const DROPPED = 'DROP DATABASE mysql;';

test.each([
  ['postgres', "SELECT '%\\', E'\\'%''\\'%', \"%\", date'\\';"],
  ['postgres', 'SELECT a$b$, $a$ $$ % $a$, $1;'],
  ['postgres', "/* /* */ % */ -- it's\n"],
  ['postgres', "COPY t FROM stdin;\n%'\n\\\\.\n%\\.\nCOPY u FROM stdin;\r\n\\.\r\n"],
  ['postgres', 'SELECT 1 \\gexec\n\\copy t from stdin\n%\\.\n'],
  ['mariadb', "INSERT INTO `%\\` VALUES ('\\'%\\\\', \"%\", 1--1); # it's\n"],
  ['mariadb', 'DELIMITER ;;\nCREATE PROCEDURE p(delimiter int) BEGIN DO 1 % END;;\nDELIMITER ;\n'],
  ['mariadb', "/*!50003 SET sql_mode = 'NO_BACKSLASH_ESCAPES' */; DO '\\', '%';"],
] as const)('%s: %j stays as it is, wherever its chunks end', (engine, template) => {
  const kept = template.replaceAll('%', `;\n${DROPPED}\n`);
  const text = `${kept}${DROPPED}`.repeat(20);
  for (const size of [1, 2, 7, 300, text.length]) {
    const filter = new SqlFilter(new dialects[engine](target, () => {}));
    let output = '';
    for (let at = 0; at < text.length; at += size) output += filter.push(text.slice(at, at + size));
    expect(output + filter.push('', true)).toBe(kept.repeat(20));
  }
});

test('a statement without an end is not held in memory', () => {
  const filter = new SqlFilter(new PostgresDialect(target, () => {}));
  filter.push(`SELECT '${'x'.repeat(300_000)}`);
  expect(filter.push('x'.repeat(1_000))).toHaveLength(1_000);
});
