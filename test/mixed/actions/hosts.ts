import { newcomersOf } from '../layout.ts';
import type { Run } from '../run.ts';
import { type Action, flags, sends } from './action.ts';

const hosts = { features: ['hosts'], isForAdmins: true } as const;
const joins = { features: ['joins'], isForAdmins: true } as const;
const JOIN_ATTEMPTS = 60;
const EVERY_APP = ['*/*'];
const DRAIN_DEADLINE_MS = 60_000;

/** Runs the installer on a new host until a member admits it. Users and faults then treat it like any other. */
async function join(run: Run, host: string, token: string): Promise<void> {
  const { world, journal } = run;
  if (run.joining.has(host)) return;
  run.joining.add(host);
  journal.secrets.add(token);
  for (let attempt = 0; !(await world.join?.(host, run.admin().host, token)); attempt++) {
    if (attempt === JOIN_ATTEMPTS) return journal.fail('mesh heals', 'a host cannot join', host);
    await world.sleep(5_000);
  }
  journal.say(`${host} has joined`);
  await run.eventually('mesh heals', 10 * 60_000, async () => {
    const response = await world.send(host, { method: 'GET', path: '/readyz', headers: {}, body: undefined });
    return response?.status === 200
      ? undefined
      : { kind: 'a new host is not ready', detail: `${host}: ${response?.text}` };
  });
  run.joined.add(host);
  journal.count(run.lost.size > 0 ? 'lost host replaced' : 'host joined');
}

/** Switches off a host that has been removed. */
async function retire(run: Run, host: string): Promise<void> {
  run.lost.add(host);
  run.mesh.beginFault()();
  await run.world.inject({ kind: 'power-cut', host });
  run.journal.count('host retired');
}

/** Drains, reboots and the other work on hosts. */
export const hostActions: Readonly<Record<string, Action>> = {
  cordon: sends('changeHost', { ...hosts, weight: 2 }, async (turn) => {
    const now = (await turn.client.list('listHosts')).flatMap(({ name, cordoned }) => (cordoned ? name : []));
    const cordoned = turn.dice.chance('cordoned', now.length > 0 ? 0.2 : 1);
    const host = (cordoned ? undefined : turn.dice.among('host', now, String)) ?? turn.host();
    return {
      command: `host ${cordoned ? 'cordon' : 'uncordon'} ${host}`,
      request: { params: { host }, body: { cordoned } },
    };
  }),
  drain: sends('drainHost', { ...hosts, hostsMin: 2, weight: 3, isReaction: true }, (turn) => {
    const faulty = turn.run.hosts.find((each) => turn.run.faulty.has(each));
    const host = turn.maybe('a host with a fault', faulty, 0.5) ?? turn.host();
    const moveVolumes = turn.maybe('with volumes', true, 0.6);
    return {
      command: `host drain ${host} --deadline 1m${flags({ 'move-volumes': moveVolumes })}`,
      request: { params: { host }, body: { moveVolumes, deadlineMs: DRAIN_DEADLINE_MS } },
      stops: EVERY_APP,
    };
  }),
  'cancel-drain': sends('cancelDrain', { ...hosts, weight: 1.5 }, async ({ client, dice }) => {
    const drained = (await client.list('listHosts')).filter(({ drainedBy }) => drainedBy);
    const { name: host } = dice.among('host', drained, ({ name }) => name) ?? {};
    return host === undefined
      ? undefined
      : { command: `host drain ${host} --cancel`, request: { params: { host } }, stops: EVERY_APP };
  }),
  rebalance: sends('rebalance', { ...hosts, hostsMin: 2, weight: 1 }, () => ({
    command: 'host rebalance',
    request: { body: {} },
    stops: EVERY_APP,
    downtime: [],
  })),
  reboot: sends('rebootHosts', { ...hosts, weight: 0.7 }, async (turn) => {
    const [host, moveVolumes] = [turn.maybe('one host', turn.host(), 0.7), turn.maybe('with volumes', true)];
    const body = { host, moveVolumes, drainTimeoutMs: DRAIN_DEADLINE_MS, bootTimeoutMs: 2 * DRAIN_DEADLINE_MS };
    const dryRun = {
      isAccepted: (await turn.client.get('rebootHosts', { body, query: { dryRun: true } })) !== undefined,
    };
    const command = `host reboot ${host ?? '--all'}${flags({ 'move-volumes': moveVolumes })}`;
    return { command, request: { body }, dryRun, stops: EVERY_APP };
  }),
  'join-host': sends('createToken', { ...joins, weight: 2, isReaction: true }, ({ run }) => {
    const host = newcomersOf(run.layout).find((name) => !run.joining.has(name));
    if (host === undefined) return;
    return {
      command: 'token create --type join',
      note: `for ${host}`,
      request: { body: { expiresInMs: 3_600_000, maxUses: 1 } },
      after: ({ token }) => void run.background.push(join(run, host, token)),
    };
  }),
  'retire-host': sends('removeHost', { ...joins, weight: 1.5, follows: ['drain'] }, async ({ run, client, dice }) => {
    // The user does not look at the host's data. Shoal must refuse a removal that would lose any.
    const drained = (await client.list('listHosts')).filter(({ cordoned, containers }) => cordoned && containers === 0);
    // h1 stays, as the member that is always there.
    const host = dice.among(
      'host',
      drained.map(({ name }) => name).filter((name) => name !== 'h1' && !run.faulty.has(name)),
      String,
    );
    if (host === undefined || run.joined.size === 0 || run.lost.size > 0 || !run.mesh.isSettled) return;
    return {
      command: `host rm ${host}`,
      request: { params: { host } },
      stops: EVERY_APP,
      downtime: [],
      after: () => retire(run, host),
    };
  }),
  'rotate-key': sends('rotateMeshKey', { ...hosts, weight: 0.5 }, () => ({ command: 'mesh key rotate', request: {} })),
};
