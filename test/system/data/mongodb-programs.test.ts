import { afterAll, beforeAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import { probeCommandOf } from '../../../agent/data/databases/adopt/scripts.ts';
import { passwordCommandOf } from '../../../agent/data/databases/passwords/scripts.ts';
import { shellCommandOf, taskCommandOf } from '../../../agent/data/databases/scripts.ts';
import { LocalServer } from './local-server.ts';

// Debian has no MongoDB, so its tools only print what they get. test/cluster/data/databases.test.ts has the real mongodump and mongorestore.

const PASSWORD = `it's "a" \\ $(id)`;
let server: LocalServer;

beforeAll(() => {
  server = new LocalServer('mongodb', () => ({
    MONGO_INITDB_ROOT_USERNAME: 'app',
    MONGO_INITDB_ROOT_PASSWORD: PASSWORD,
  }));
  for (const tool of ['mongodump', 'mongorestore'])
    server.addProgram(tool, 'echo "$*"; for last; do :; done; cat "$last"');
  server.addProgram('mongod', 'echo db version v8.0.1');
  server.addProgram('docker-entrypoint.sh', '');
});
afterAll(() => server.stop());

it.each([
  [taskCommandOf('mongodb', 'dump'), ''],
  [taskCommandOf('mongodb', 'load', 'app', 'app', '--nsTo=app.*'), '--stopOnError --nsTo=app.* '],
])('gives a tool the password in a file, and not as an argument (%#)', (command, options) => {
  const [args = '', config = ''] = server.runCommand(command).split('\n');
  expect(args.replace(/ --config \S+$/, '')).toBe(`${options}--archive --username app --authenticationDatabase admin`);
  expect(parse(config)).toEqual({ password: PASSWORD });
});

it('finds the login of a server that is adopted', () => {
  const fields = server.runCommand(probeCommandOf('mongodb')).split('\0');
  expect(fields).toEqual(['8.0.1', '/data/db', 'app', 'test', PASSWORD, '', '']);
});

it('tries each password until one is accepted', () => {
  server.addProgram('mongosh', 'echo "$LOGIN $OLD $NEW"; [ "$OLD" = old ]');
  const setPassword = (input: string) =>
    server.runCommand(passwordCommandOf({ engine: 'mongodb', user: 'app' }), input);
  expect(setPassword('new\0old\0older\0')).toBe('app new new\napp old new');
  expect(() => setPassword('new\0wrong\0')).toThrow('exit code 1');
});

it('opens an interactive shell only without arguments', () => {
  server.addProgram('mongosh', 'for last; do :; done; echo "$2 $last"');
  const open = (...args: string[]) => server.runCommand([...shellCommandOf('mongodb', 'shop'), ...args]);
  expect([open(), open('a.js')]).toEqual(['shop --shell', 'shop a.js']);
});
