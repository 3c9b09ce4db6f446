import { flags, pairsOf, privateFile, run, serveDriver } from './serve-driver.ts';

/** From this version of the API, a server can be created with tags. */
const server = (...args: string[]) => run('openstack', ['--os-compute-api-version=2.52', 'server', ...args]);

serveDriver({
  required: ['image', 'flavor'],
  optional: ['network', 'security-group', 'key-name', 'availability-zone'],
  list({ tags }) {
    const args = [...flags('tags', pairsOf(tags)), '--no-name-lookup', '--limit=-1', '--format=json'];
    const found: { ID: string; Name: string }[] = JSON.parse(server('list', ...args));
    return found.map(({ ID, Name }) => ({ id: ID, name: Name }));
  },
  create({ settings, name, tags, userData }) {
    const options = Object.entries(settings).flatMap(([flag, value]) => flags(flag, value));
    const args = [...options, ...flags('tag', pairsOf(tags)), `--user-data=${privateFile(userData)}`, '--format=json'];
    return JSON.parse(server('create', ...args, name)).id;
  },
  delete({ id }) {
    server('delete', id);
  },
});
