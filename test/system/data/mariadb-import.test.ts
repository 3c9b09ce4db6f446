import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { hasProgram, LocalServer } from './local-server.ts';

const lookalikes = "';\nUSE `mysql`;\nCREATE DEFINER=`a`@`b` COLLATE utf8mb4_0900_ai_ci; it''s 一 \" \\\\'";
const schema = `CREATE USER old; GRANT ALL ON *.* TO old;
CREATE DATABASE shop COLLATE utf8mb4_swedish_ci; USE shop;
CREATE TABLE t (v longtext COMMENT ${lookalikes}, b blob, \`delimiter\` int);
INSERT INTO t VALUES (${lookalikes}, 0x00ff0d0a275c, 1), (REPEAT(${lookalikes}, 5000), '', 2);
CREATE TABLE log (n int);
CREATE DEFINER=old TRIGGER doubled BEFORE INSERT ON log FOR EACH ROW SET NEW.n = 2 * NEW.n;
CREATE DEFINER=old EVENT nightly ON SCHEDULE EVERY 1 DAY DO DO 1;
DELIMITER //
CREATE DEFINER=old FUNCTION f() RETURNS text BEGIN -- it's a comment
  DO 1; RETURN ${lookalikes}; END//
DELIMITER ;
CREATE DEFINER=old VIEW v AS SELECT MD5(v) AS m, HEX(b) AS h, f() AS f FROM t;
ALTER DATABASE shop COLLATE utf8mb4_danish_ci;`;
const contents = `SELECT * FROM v; BEGIN; INSERT INTO log VALUES (2); SELECT * FROM log; ROLLBACK;
SELECT routine_definition FROM information_schema.routines WHERE routine_name = 'f';
SELECT column_comment FROM information_schema.columns WHERE table_schema = DATABASE() AND table_name = 't';
SELECT event_name FROM information_schema.events`;
/** Statements that only MySQL 8 writes. */
const mysql8 = `SET @@SESSION.SQL_LOG_BIN= 0;
SET @@GLOBAL.GTID_PURGED=/*!80000 '+'*/ '3e11fa47-71ca-11e1-9e33-c80aa9429562:1-5,
4e11fa47-71ca-11e1-9e33-c80aa9429562:1';
CREATE DATABASE /*!32312 IF NOT EXISTS*/ \`mysql\` /*!40100 COLLATE utf8mb4_0900_ai_ci */ /*!80016 DEFAULT ENCRYPTION='N' */;
USE \`mysql\`;
DROP TABLE IF EXISTS \`db\`;
CREATE TABLE \`user\` (n int) /*!50100 TABLESPACE \`mysql\` */;
CREATE DATABASE /*!32312 IF NOT EXISTS*/ \`shop\` /*!40100 COLLATE utf8mb4_0900_as_cs */ /*!80016 DEFAULT ENCRYPTION='N' */;
`;
const dump = 'mariadb-dump -u root --routines --events';

if (!hasProgram('mariadbd')) it.todo('imports into MariaDB: they need mariadbd');

describe.runIf(hasProgram('mariadbd'))('an import into MariaDB', { tags: 'long' }, () => {
  let source: LocalServer;
  let target: LocalServer;
  const query = (server: LocalServer, sql: string, login = '-u root') =>
    server.run(`mariadb -BNc ${login}`, sql).toString().trim();
  const expectShopIn = (database: string) =>
    expect(query(target, contents, `-u app -psecret ${database}`)).toBe(query(source, contents, '-u root shop'));
  const reset = (name = 'app') =>
    void query(
      target,
      `DROP DATABASE IF EXISTS shop; DROP DATABASE IF EXISTS blog; DROP DATABASE IF EXISTS app; CREATE DATABASE ${name};
      CREATE OR REPLACE USER app IDENTIFIED BY 'secret'; GRANT ALL ON ${name}.* TO app`,
    );
  async function start() {
    const server = new LocalServer('mariadb', (folder) => ({ HOME: folder, MYSQL_UNIX_PORT: `${folder}/socket` }));
    server.run('cat >.my.cnf', `[client]\nsocket=${server.folder}/socket\n`);
    const options = '--no-defaults --datadir="$PWD/data" --tmpdir="$PWD" --innodb-log-file-size=8M';
    await server.start(
      `mariadb-install-db ${options} --auth-root-authentication-method=normal --skip-test-db
      exec mariadbd ${options} --skip-networking --character-set-server=utf8mb4`,
      'mariadb -u root -e "DO 1"',
    );
    return server;
  }

  beforeAll(async () => {
    [source, target] = await Promise.all([start(), start()]);
    query(source, schema);
    query(
      source,
      'CREATE DATABASE blog; USE blog; CREATE TABLE posts AS SELECT 7; CREATE PROCEDURE p() SELECT * FROM blog.posts',
    );
  });
  beforeEach(() => reset());
  afterAll(() => Promise.all([source?.stop(), target?.stop()]));

  it.each([
    [`${dump} shop`, 'owners: old@%'],
    [`${dump} --skip-extended-insert --skip-comments shop | zstd`, 'old@%'],
    [`${dump} --databases --add-drop-database shop`, 'shop of the dump was loaded as app'],
    [`${dump} --all-databases --add-drop-database --flush-privileges --ignore-database blog`, 'accounts'],
    [`cat; ${dump} --databases shop | sed -E 's/utf8mb4_(swedish|general)_ci/utf8mb4_0900_ai_ci/'`, 'GTID_PURGED'],
  ])('loads %s where the links point', async (script, note) => {
    expect(await target.import(source.run(script, mysql8))).toMatchObject({
      target: 'app',
      notes: expect.stringContaining(note),
    });
    expectShopIn('app');
    expect(query(target, "SHOW DATABASES LIKE 'shop'")).toBe('');
  });

  it('keeps the names of several databases, and the rights on them, also in an upgrade', async () => {
    const { target: linked, names } = await target.import(source.run(`${dump} --all-databases`));
    expect([linked, names]).toEqual([undefined, ['blog', 'shop']]);
    await target.copy('blog', () => reset('blog'));
    expectShopIn('shop');
    expect(query(target, 'CALL p', '-u app -psecret blog')).toBe('7');
  });

  it('keeps a name that a routine uses, or warns if the dump does not name its database', async () => {
    expect(await target.import(source.run(`${dump} --databases blog`))).toMatchObject({ target: 'blog' });
    expect(query(target, 'CALL p', '-u app -psecret blog')).toBe('7');
    reset();
    expect((await target.import(source.run(`${dump} blog`))).notes).toContain('old database name blog');
  });
});
