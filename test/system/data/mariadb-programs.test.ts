import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { probeCommandOf } from '../../../agent/data/databases/adopt/scripts.ts';
import { passwordCommandOf } from '../../../agent/data/databases/passwords/scripts.ts';
import { taskCommandOf } from '../../../agent/data/databases/scripts.ts';
import { hasProgram, LocalServer } from './local-server.ts';

// Runs each program of MariaDB once. mariadb-import.test.ts has the many cases.

if (!hasProgram('mariadbd')) it.todo('runs the programs of MariaDB: they need mariadbd');

describe.runIf(hasProgram('mariadbd'))('the programs of MariaDB', () => {
  let server: LocalServer;
  const query = (sql: string, login = '-u root -pold') => server.run(`mariadb -BN ${login}`, sql).toString().trim();
  const reset = () => void query('CREATE OR REPLACE DATABASE app; DROP DATABASE IF EXISTS shop');

  beforeAll(async () => {
    const login = { MARIADB_USER: 'app', MARIADB_PASSWORD: 'old', MARIADB_ROOT_PASSWORD: 'old' };
    server = new LocalServer('mariadb', (folder) => ({ ...login, HOME: folder, MYSQL_UNIX_PORT: `${folder}/socket` }));
    server.run('cat >.my.cnf', `[client]\nsocket=${server.folder}/socket\n`);
    const options = '--no-defaults --datadir="$PWD/data" --tmpdir="$PWD" --innodb-log-file-size=8M';
    await server.start(
      `mariadb-install-db ${options} --auth-root-authentication-method=normal --skip-test-db
      exec mariadbd ${options} --skip-networking`,
      'mariadb -u root -e "DO 1"',
    );
    query("CREATE USER app IDENTIFIED BY 'old'; GRANT ALL ON app.* TO app; SET PASSWORD = PASSWORD('old')", '-u root');
    reset();
  });
  afterAll(() => server.stop());

  it('imports a database under the linked name, and copies the server', async () => {
    query('CREATE DATABASE shop; CREATE TABLE shop.orders AS SELECT 7; GRANT ALL ON shop.* TO app');
    const dump = server.run('mariadb-dump -u root -pold --databases shop');
    reset();
    expect(await server.import(dump)).toMatchObject({ target: 'app' });
    await server.copy('app', reset);
    expect(query('SELECT * FROM orders', '-u app -pold app')).toBe('7');
  });

  it('puts back the password of the links after a dump has changed it', () => {
    server.runCommand(taskCommandOf('mariadb', 'load', 'app', 'app'), "SET PASSWORD FOR app = PASSWORD('other');");
    expect(query('SELECT 1', '-u app -pold')).toBe('1');
  });

  it('finds the login of a server that is adopted', () => {
    server.addProgram('docker-entrypoint.sh', '');
    // The probe connects to its own host name. This server has only a socket.
    server.addProgram('uname', 'echo localhost');
    server.addProgram('mariadb', 'exec /usr/bin/mariadb "$@" --protocol=socket');
    const fields = server.runCommand(probeCommandOf('mariadb')).split('\0');
    expect(fields).toEqual([query('SELECT @@version'), `${server.folder}/data/`, 'app', 'app', 'old', 'old', '']);
  });

  it('sets the password of the user and of root, with any earlier one', () => {
    server.runCommand(passwordCommandOf({ engine: 'mariadb', user: 'app' }), 'new\0wrong\0old\0');
    expect(['app', 'root'].map((user) => query('SELECT 1', `-u ${user} -pnew`))).toEqual(['1', '1']);
  });
});
