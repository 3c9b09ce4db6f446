import { type Action, flags, sends } from './action.ts';

const hosts = { features: ['hosts'], isForAdmins: true } as const;
const EVERY_APP = ['*/*'];
const DRAIN_DEADLINE_MS = 60_000;

/** Drains, reboots and the other work on hosts. */
export const hostActions: Readonly<Record<string, Action>> = {
  cordon: sends('changeHost', { ...hosts, weight: 2 }, (turn) => {
    const [host, cordoned] = [turn.host(), turn.dice.chance('cordoned', 0.4)];
    return {
      command: `host ${cordoned ? 'cordon' : 'uncordon'} ${host}`,
      request: { params: { host }, body: { cordoned } },
    };
  }),
  drain: sends('drainHost', { ...hosts, weight: 3, isReaction: true }, (turn) => {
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
  rebalance: sends('rebalance', { ...hosts, weight: 1 }, () => ({
    command: 'host rebalance',
    request: { body: {} },
    stops: EVERY_APP,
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
  'rotate-key': sends('rotateMeshKey', { ...hosts, weight: 0.5 }, () => ({ command: 'mesh key rotate', request: {} })),
};
