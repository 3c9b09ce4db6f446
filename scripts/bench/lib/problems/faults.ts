import { setTimeout as delay } from 'node:timers/promises';
import { composeFile, type Services, type Testbed } from './testbed.ts';

/** One way to break a stack, which has the name of the fault. */
export interface Fault {
  readonly name: string;
  /** The number of the host that is broken, and that runs the stack. */
  readonly host?: number;
  /** The API of that host cannot be compared. */
  readonly stopsAgent?: boolean;
  readonly services?: Services;
  readonly isFromGit?: boolean;
  /** The time to the alert counts from when this returns. */
  inject(testbed: Testbed, stack: string): unknown;
  repair?(testbed: Testbed): Promise<unknown>;
}

const runIn = (app: string, script: string) => (testbed: Testbed, stack: string) => testbed.runIn(stack, app, script);
const redeploy = (web: object) => (testbed: Testbed, stack: string) =>
  testbed.startDeploy(stack, composeFile(stack, { web }));
const push = (web: object, files?: Record<string, string>) => (testbed: Testbed, stack: string) =>
  testbed.forge.repository(stack).commit({ ...composeFile(stack, { web }), ...files });
const stopUnit = (name: string, host: number, unit: 'agent' | 'engine' | 'ingress', signal?: 'KILL'): Fault => ({
  name,
  host,
  stopsAgent: unit === 'agent',
  inject: ({ cluster }) => cluster.host(host).stop(unit, signal),
  repair: ({ cluster }) => cluster.host(host).start(unit),
});

const volumes = ['data:/data'];
const DATABASE = 'httpd -h /www; until [ -e /data/corrupt ]; do sleep 1; done; echo invalid checkpoint >&2; exit 1';

export const FAULTS: readonly Fault[] = [
  { name: 'crash-loop', services: { web: { volumes } }, inject: runIn('web', 'touch /data/crash') },
  { name: 'out-of-memory', inject: redeploy({ environment: { AFTER_START: 'sleep 10; exec tail /dev/zero' } }) },
  { name: 'wrong-port', services: { web: { volumes } }, inject: redeploy({ volumes, environment: { PORT: '3000' } }) },
  { name: 'all-500', inject: runIn('web', 'echo false > /tmp/fault') },
  { name: 'some-500', inject: runIn('web', "echo 'echo >> /tmp/n; [ $(($(wc -l < /tmp/n) % 4)) != 0 ]' > /tmp/fault") },
  { name: 'hang', inject: runIn('web', 'killall -STOP httpd') },
  {
    name: 'unhealthy',
    services: { web: { healthcheck: { test: 'test -e /www/index.html', interval: '5s' } } },
    inject: runIn('web', 'rm /www/index.html'),
  },
  {
    name: 'database-down',
    services: {
      web: { environment: { QUERY: 'timeout 2 wget -qO /dev/null http://db/' } },
      db: { command: ['sh', '-c', DATABASE], volumes },
    },
    inject: runIn('db', 'touch /data/corrupt'),
  },
  {
    name: 'failed-cron',
    services: {
      report: {
        command: 'wget -qO- http://web/index.html',
        restart: 'no',
        depends_on: ['web'],
        'x-shoal': { schedule: '* * * * *' },
      },
    },
    async inject(testbed, stack) {
      await testbed.runIn(stack, 'web', 'rm /www/index.html');
      // Nothing has failed until the next run.
      await delay(60_000 - (Date.now() % 60_000));
    },
  },
  { name: 'failed-push', isFromGit: true, inject: push({ env_file: 'missing.env' }) },
  {
    name: 'failed-build',
    isFromGit: true,
    inject: push({ image: undefined, build: '.' }, { Dockerfile: 'FROM 127.0.0.1:5000/bench/base:1\nRUN make\n' }),
  },
  {
    name: 'unreadable-repo',
    isFromGit: true,
    inject({ forge }, stack) {
      forge.repository(stack).token = 'rotated';
    },
  },
  // An alert outlasts its cause by minutes, so faults that could share one are on different hosts, or far apart.
  stopUnit('agent-down', 3, 'agent', 'KILL'),
  stopUnit('nginx-stopped', 2, 'ingress'),
  stopUnit('dockerd-down', 2, 'engine', 'KILL'),
  {
    name: 'full-disk',
    host: 3,
    inject: ({ cluster, smallDisk }) => cluster.host(3).exec('fallocate', '-l', '19M', `${smallDisk}/large`),
  },
  { name: 'power-cut', host: 3, stopsAgent: true, inject: ({ cluster }) => cluster.script('off', 'h3') },
];
