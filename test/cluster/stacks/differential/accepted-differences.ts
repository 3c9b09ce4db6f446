interface Difference {
  /** The first cell of its row under "Differences from Docker Compose" in docs/reference/compose.md. */
  readonly topic: string;
  readonly stack: string;
  /** Text that a notice in the stack's plan must contain. A difference that applies to every service has none. */
  readonly notice?: string;
  /** What containers see in Shoal instead of the recorded value, or undefined if they make no such observation. */
  readonly observed: Readonly<Record<string, string | undefined>>;
}

export const acceptedDifferences: readonly Difference[] = [
  {
    topic: 'Service names',
    stack: 'names',
    observed: {
      'client.1 address of web': 'no container',
      'client.1 address of primary': 'no container',
      'client.1 address of the_database': 'no container',
      'client.1 number of addresses of pool': '1',
    },
  },
  {
    topic: 'Host names',
    stack: 'names',
    observed: {
      'client.1 has container id as host name': 'no',
      'client.1 reverse name of db': 'names-main-db-ff06c2-1',
      'client.1 reverse name of direct': 'direct.example.com',
      'client.1 reverse name of web': 'names-web-1',
    },
  },
  {
    topic: 'Aliases in `links`',
    stack: 'names',
    notice: '"linked" resolves for every service',
    observed: { 'web.1 connects to link of other service': 'web' },
  },
  {
    topic: 'Network interfaces',
    stack: 'names',
    observed: {
      'client.1 interfaces on two networks': '1',
      'client.1 has MTU of 1500': 'no',
      'client.1 shares a link with web': 'no',
    },
  },
  {
    topic: '`/etc/resolv.conf`',
    stack: 'names',
    observed: { 'client.1 has name server 127.0.0.11': 'no', 'client.1 writes /etc/resolv.conf': 'no' },
  },
  { topic: '`NET_RAW`', stack: 'names', observed: { 'client.1 pings with raw socket': 'no' } },
  {
    topic: '`NET_RAW`',
    stack: 'process',
    observed: { 'plain.1 capabilities': '00000000a80405fb' },
  },
  {
    topic: 'Variables',
    stack: 'process',
    observed: { 'plain.1 has SHOAL variables': 'yes' },
  },
  {
    topic: 'Out of memory',
    stack: 'process',
    observed: { 'plain.1 is killed first without memory': 'yes' },
  },
  {
    topic: 'An exit without `restart`',
    stack: 'exits',
    observed: { 'fails.2 started': 'yes', 'server.2 started': 'yes' },
  },
  {
    topic: 'Updates',
    stack: 'order',
    observed: { 'app.2 starts after old container stopped': 'no' },
  },
  {
    topic: 'Completed services',
    stack: 'order',
    notice: 'services.migrate: This job has not changed, so it does not run again',
    observed: {
      'migrate.2 started': undefined,
      'migrate.2 starts after db is healthy': undefined,
      'migrate.2 first connection to db': undefined,
    },
  },
  {
    topic: 'Completed services',
    stack: 'order',
    notice: 'services.seed: This app has finished',
    observed: { 'seed.2 started': undefined },
  },
  {
    topic: 'Read-only files',
    stack: 'mounts',
    notice: 'owned by root unless it is private',
    observed: {
      'owner.1 mode of /files/public.conf': '444',
      'owner.1 mode of /files/script.sh': '555',
      'owner.1 mode of shipped/file': '444',
      'owner.1 owner of /files/public.conf': '0:0',
      'owner.1 owner of /files/script.sh': '0:0',
      'owner.1 owner of shipped': '0:0',
      'owner.1 owner of shipped/file': '0:0',
    },
  },
  {
    topic: 'Read-only directories',
    stack: 'mounts',
    notice: 'Links become copies, and empty directories are left out',
    observed: {
      'owner.1 files in shipped': '.hidden, file, inner, link, private, script.sh',
      'owner.1 link in shipped': '',
    },
  },
  {
    topic: 'Secrets and configs from files',
    stack: 'mounts',
    notice: 'secrets.from_file: Every user in the container can read this',
    observed: {
      'owner.1 mode of /from_file': '444',
      'owner.1 mode of /run/secrets/from_file': '444',
      'owner.1 owner of /from_file': '0:0',
      'owner.1 owner of /run/secrets/from_file': '0:0',
    },
  },
  {
    topic: 'Local edits',
    stack: 'mounts',
    notice: 'Edits arrive with a deploy',
    observed: { 'owner.1 edited file without restart': 'first public.conf' },
  },
  {
    topic: 'A writable file in several containers',
    stack: 'mounts',
    notice: 'a write to one copy is not visible in the others',
    observed: { 'reader.1 content of /shared.conf': 'first shared.conf' },
  },
  {
    topic: 'Local edits',
    stack: 'mounts',
    notice: 'Nothing is copied from ./writable, because the app has changed',
    observed: { 'writer.2 content of writable/inner/file': 'first writable/inner/file' },
  },
  {
    topic: 'Restarts for edits',
    stack: 'mounts',
    notice: 'the apps that mount it restart',
    observed: { 'watcher.1 is restarted for an edit': 'yes' },
  },
];
