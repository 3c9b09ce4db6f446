import { flags, pairsOf, privateFile, run, serveDriver } from './serve-driver.ts';

const server = (...args: string[]) => run('hcloud', ['server', ...args]);

serveDriver({
  required: ['image', 'type'],
  optional: ['location', 'network', 'firewall', 'ssh-key'],
  list({ tags }) {
    // Version 1.30 prints null for an empty list.
    const found: { id: number; name: string }[] | null = JSON.parse(
      server('list', `--selector=${pairsOf(tags)}`, '--output=json'),
    );
    return (found ?? []).map(({ id, name }) => ({ id: String(id), name }));
  },
  create({ settings, name, tags, userData }) {
    const options = Object.entries(settings).flatMap(([flag, value]) => flags(flag, value));
    server(
      'create',
      `--name=${name}`,
      ...options,
      ...flags('label', pairsOf(tags)),
      `--user-data-from-file=${privateFile(userData)}`,
    );
    // Before version 1.40, create has no JSON output.
    return String(JSON.parse(server('describe', '--output=json', name)).id);
  },
  delete({ id }) {
    server('delete', id);
  },
});
