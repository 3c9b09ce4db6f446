import { isAccepted } from '../client.ts';
import { addressOf } from '../intent/inventory.ts';
import {
  APART,
  DATABASE,
  HEALTHY_DEADLINE_MS,
  isTemporary,
  MiB,
  NETWORK,
  policiesOf,
  REPOSITORY,
  specOf,
  wishOf,
} from '../test-app.ts';
import { type Action, flags, isDeployed, rollsOut, sends, type Turn } from './action.ts';

const apps = { features: ['apps'] } as const;
const jobs = { features: ['jobs'] } as const;
const routes = { features: ['routes'] } as const;
/** More than any host has. */
const TOO_MUCH_BYTES = 1024 * 1024 * MiB;

function rolloutOf(turn: Turn) {
  const strategy = turn.maybe('strategy', 'blue-green', 0.2);
  return {
    strategy,
    ...(!strategy && turn.dice.chance('stops first', 0.15) && { maxSurge: 0, maxUnavailable: 1 }),
    onFailure: turn.maybe('on failure', 'pause', 0.15),
    minHealthyMs: turn.dice.pick('minimum healthy time', [1_000, 1_000, 8_000]),
    healthyDeadlineMs: HEALTHY_DEADLINE_MS,
    progressDeadlineMs: 3 * HEALTHY_DEADLINE_MS,
  };
}

/** The effects of a rollout with the settings of `rolloutOf`. An app that may lack a replica is down if it has only one. */
function effectsOf(turn: Turn, { stack, app }: { readonly stack: string; readonly app: string }, replicas = 0) {
  const path = `${stack}/${app}`;
  if (rolloutOf(turn).maxUnavailable === undefined) return rollsOut(stack, app);
  return {
    ...rollsOut(stack, app),
    unavailable: [path],
    ...((replicas < 2 || !turn.run.mesh.isSettled) && { downtime: [path] }),
  };
}

async function rollingApp({ client, dice }: Turn) {
  const operations = await client.list('listOperations', { query: { state: 'running' } });
  const rolling = operations.flatMap((each) => ('rollout' in each && !isTemporary(each.stack) ? each : []));
  return dice.among('app', rolling, ({ stack, app }) => stack + app);
}

const hasNetwork = async ({ client }: Turn) => (await client.list('listNetworks')).some(({ name }) => name === NETWORK);

/** Declares a command for one container. */
const onContainer = (verb: 'start' | 'stop' | 'restart' | 'kill' | 'remove') =>
  sends('actOnContainer', { ...apps, weight: 0.4 }, async ({ client, dice, run }) => {
    const all = await client.list('listContainers');
    const fitting = all.filter(({ wanted }) => verb !== 'start' || wanted === 'stopped');
    const found = dice.among('container', fitting, ({ stack, app, replica }) => `${stack}/${app}/${replica}`);
    if (found === undefined) return;
    const { id: container, stack, app, replica } = found;
    return {
      command: `container ${verb === 'remove' ? 'rm' : verb} ${stack}/${app}/${replica}`,
      request: { params: { container, verb } },
      stops: [`${stack}/${app}`],
      starts: verb === 'start' || verb === 'restart' ? [container] : [],
      ...(verb === 'stop' && { after: run.replicaStates.expectStop(found) }),
    };
  });

/** Apps that are deployed one by one, changes to those of a source, jobs and routes. */
export const appActions: Readonly<Record<string, Action>> = {
  'deploy-app': sends(
    'deploy',
    { ...apps, weight: 6, isOpening: true, alsoWrites: ['planDeployment', 'addRoute'] },
    async (turn) => {
      const { client, dice, layout, release } = turn;
      const app = layout.features.includes('volumes') && dice.chance('has volumes', 0.6) ? 'queue' : 'api';
      const params = { stack: await turn.fittingName(() => true), app };
      const isTooBig = dice.chance('too big', 0.04);
      const spec = { ...specOf(app, release, dice, layout), ...(isTooBig && { memoryBytes: TOO_MUCH_BYTES }) };
      const [replicas, rollout, canary] = [
        dice.int('replicas', 1, 3),
        rolloutOf(turn),
        turn.maybe('canary', { count: 1 }, 0.15),
      ];
      const body = { spec, replicas, rollout, canary };
      const plan = await client.send('planDeployment', { params, body });
      const { strategy, onFailure } = rollout;
      const options = flags({
        replicas,
        strategy,
        'on-failure': onFailure,
        canary: canary?.count,
        memory: isTooBig && '1t',
      });
      return {
        command: `${canary ? 'upgrade' : 'deploy'} ${params.stack}/${app} --image ${spec.image} --route 80${options}`,
        note: [release.name, wishOf(dice, layout, 'spec')?.name].filter(Boolean).join(', '),
        request: { params, body },
        dryRun: { isAccepted: isAccepted(plan) && plan.body?.fits === true },
        ...effectsOf(turn, params),
        after: async (_, sender) => void (await sender.send('addRoute', { params, body: { targetPort: 80 } })),
      };
    },
  ),
  'deploy-apart': sends('deploy', { features: ['placement'], weight: 2 }, async (turn) => {
    const { client, release, dice, layout } = turn;
    const { stack } = (await turn.app(({ name }) => name === 'api')) ?? {};
    if (stack === undefined) return;
    const params = { stack, app: APART };
    const spec = {
      ...specOf(APART, release, dice, layout),
      affinity: [{ app: 'api', rule: 'apart', required: true } as const],
    };
    const body = { spec, replicas: 3, rollout: rolloutOf(turn) };
    // It would wait for a host until its deadline.
    if ((await client.get('planDeployment', { params, body }))?.fits !== true) return;
    return {
      command: `deploy ${stack}/${APART} --image ${spec.image} --replicas 3 --affinity 'apart=api!'`,
      note: release.name,
      request: { params, body },
      ...effectsOf(turn, params),
    };
  }),
  'upgrade-app': sends('deploy', { ...apps, weight: 2 }, async (turn) => {
    const { params, path, desiredReplicas } =
      (await turn.app((each) => isDeployed(each) && ['web', 'worker', 'db', 'api'].includes(each.name))) ?? {};
    if (params === undefined) return;
    const [image, canary] = [
      `${REPOSITORY}:${turn.dice.pick('tag', [1, 2, 2, 2, 2, 'missing'])}`,
      turn.maybe('canary', { count: 1 }),
    ];
    const request = { params, body: { image, canary, rollout: rolloutOf(turn), skipReleaseCommand: true } };
    return {
      command: `upgrade ${path} --image ${image}${flags({ canary: canary?.count })}`,
      request,
      ...effectsOf(turn, params, desiredReplicas),
    };
  }),
  scale: sends('scale', { ...apps, weight: 6 }, async (turn) => {
    const app = await turn.app((each) => isDeployed(each) && each.name !== 'db' && each.name !== DATABASE);
    const replicas = turn.dice.pick(
      'replicas',
      [0, 1, 1, 2, 3, 3, 5].filter((count) => count !== app?.desiredReplicas),
    );
    if (app === undefined) return;
    const request = { params: { ...app.params, cluster: 'default' }, body: { replicas } };
    return {
      command: `scale ${app.path} ${replicas}`,
      request,
      stops: [app.path],
      ...(replicas > 0 && { downtime: [] }),
    };
  }),
  'roll-back-app': sends('rollBack', { ...apps, weight: 1.5 }, async (turn) => {
    const app = await turn.app(({ latestVersion }) => latestVersion > 1);
    if (app === undefined) return;
    const to = turn.maybe('named', turn.dice.int('version', 1, app.latestVersion));
    const request = { params: app.params, body: { to, rollout: rolloutOf(turn) } };
    return {
      command: `rollback ${app.path}${flags({ to })}`,
      request,
      ...effectsOf(turn, app.params, app.desiredReplicas),
    };
  }),
  'restart-app': sends('restartApp', { ...apps, weight: 1.5 }, async (turn) => {
    const app = await turn.app();
    const body = { rollout: rolloutOf(turn) };
    return (
      app && {
        command: `restart ${app.path}`,
        request: { params: app.params, body },
        ...effectsOf(turn, app.params, app.desiredReplicas),
      }
    );
  }),
  'power-stack': sends('actOnStack', { ...apps, weight: 1 }, async (turn) => {
    const { name: stack } = (await turn.stack()) ?? {};
    const verb = turn.dice.pick('verb', ['start', 'stop', 'restart'] as const);
    if (stack === undefined) return;
    const all = [`${stack}/*`];
    const effects = { start: { stops: all, starts: all }, stop: { stops: all }, restart: rollsOut(stack) };
    return { command: `${verb} ${stack}`, request: { params: { stack, verb }, body: {} }, ...effects[verb] };
  }),
  'steer-rollout': sends('actOnRollout', { ...apps, weight: 1.5 }, async (turn) => {
    const { stack = '', app, rollout } = (await rollingApp(turn)) ?? {};
    const action = turn.dice.pick('action', ['continue', 'continue', 'pause', 'resume', 'abort']);
    if (app === undefined) return;
    const request = { params: { stack, app, action }, body: {} };
    const starts = action === 'continue' && rollout?.phase === 'holding' ? [`${stack}/${app}`] : [];
    return { command: `rollout ${action} ${stack}/${app}`, request, ...rollsOut(stack), starts };
  }),
  'shift-traffic': sends('actOnRollout', { ...apps, weight: 1 }, async (turn) => {
    const { stack = '', app } = (await rollingApp(turn)) ?? {};
    const weight = turn.dice.pick('weight', [0, 50, 100]);
    if (app === undefined) return;
    const request = { params: { stack, app, action: 'traffic' as const }, body: { traffic: { weight } } };
    return { command: `rollout traffic ${stack}/${app} --weight ${weight}`, request };
  }),
  'set-app': sends('putApp', { ...apps, weight: 1 }, async (turn) => {
    const app = await turn.app();
    const [replace, keepVersions] = [turn.dice.pick('host loss', ['always', 'majority']), turn.maybe('versions', 2)];
    if (app === undefined) return;
    const request = { params: app.params, body: { onHostLoss: { replace, afterMs: 0 }, keepVersions } };
    return {
      command: `app set ${app.path}${flags({ 'on-host-loss': replace, 'keep-versions': keepVersions })}`,
      request,
    };
  }),
  'remove-app': sends('deleteApp', { ...apps, weight: 1 }, async (turn) => {
    const app = await turn.app(() => true);
    return app && { command: `app rm ${app.path}`, request: { params: app.params }, stops: [app.path] };
  }),
  undeploy: sends('undeploy', { ...apps, weight: 0.4 }, async (turn) => {
    const app = await turn.app();
    if (app === undefined) return;
    return {
      command: `app undeploy ${app.path}`,
      request: { params: { ...app.params, cluster: 'default' } },
      stops: [app.path],
    };
  }),
  'create-version': sends('createVersion', { ...apps, weight: 0.4 }, async (turn) => {
    const app = await turn.app(({ name }) => name === 'api');
    if (app === undefined) return;
    const request = { params: app.params, body: { spec: specOf(app.name, turn.release, turn.dice, turn.layout) } };
    return { command: `app version create ${app.path}`, note: turn.release.name, request };
  }),
  'delete-version': sends('deleteVersion', { ...apps, weight: 0.6 }, async (turn) => {
    const app = await turn.app(({ latestVersion }) => latestVersion > 1);
    if (app === undefined) return;
    const versions = await turn.client.list('listVersions', { params: app.params });
    const unused = versions.filter(
      ({ number }) => number !== app.deployments[0]?.version || turn.dice.chance('in use', 0.1),
    );
    const { number } = turn.dice.among('version', unused, (each) => String(each.number)) ?? {};
    if (number === undefined) return;
    return { command: `app version rm ${app.path} ${number}`, request: { params: { ...app.params, number } } };
  }),
  autoscale: sends('putAutoscaler', { ...apps, weight: 0.4 }, async (turn) => {
    const app = await turn.app(({ name }) => name === 'api' || name === 'worker');
    if (app === undefined) return;
    const isNew = turn.run.mesh.isSettled && app.deployments.every(({ autoscale }) => !autoscale);
    return {
      command: `app autoscale set ${app.path} --min 2 --max 3 --memory 80%`,
      request: { params: { ...app.params, cluster: 'default' }, body: { min: 2, max: 3, memoryPercent: 80 } },
      stops: [app.path],
      downtime: [],
      starts: isNew ? [app.path] : [],
      takesMs: Number.POSITIVE_INFINITY,
    };
  }),
  'stop-autoscaling': sends('deleteAutoscaler', { ...apps, weight: 0.4, follows: ['autoscale'] }, async (turn) => {
    const app = await turn.app(({ deployments }) => deployments.some(({ autoscale }) => autoscale));
    return (
      app && { command: `app autoscale rm ${app.path}`, request: { params: { ...app.params, cluster: 'default' } } }
    );
  }),
  'start-container': onContainer('start'),
  'stop-container': onContainer('stop'),
  'restart-container': onContainer('restart'),
  'kill-container': onContainer('kill'),
  'remove-container': onContainer('remove'),
  cancel: sends('cancelOperation', { features: [], weight: 1.5, isReaction: true }, async (turn) => {
    const found = turn.recent(await turn.client.list('listOperations', { query: { state: 'running' } }));
    if (found === undefined) return;
    const effects = rollsOut(('stack' in found && found.stack) || '*');
    return {
      command: `op cancel ${found.id}`,
      note: found.kind,
      request: { params: { operation: found.id } },
      ...effects,
    };
  }),

  'run-job': sends('startRun', { ...jobs, weight: 3 }, (turn) => {
    const [stack, seconds] = [turn.stackName(), turn.dice.pick('seconds', [2, 6, 20])];
    const spec = { ...specOf('task', turn.release, turn.dice, turn.layout), command: ['sh', '-c', `sleep ${seconds}`] };
    return {
      command: `run ${stack}/task --image ${spec.image} -- sleep ${seconds}`,
      request: { params: { stack, app: 'task' }, body: { spec } },
    };
  }),
  'run-cron-job': sends('startRun', { ...jobs, weight: 0.5 }, async (turn) => {
    const app = await turn.app(({ mode }) => mode === 'cron');
    return app && { command: `run ${app.path}`, request: { params: app.params, body: {} } };
  }),
  'stop-job': sends('stopRun', { ...jobs, weight: 1 }, async (turn) => {
    const active = (await turn.client.list('listRuns')).filter(({ finishedAt }) => finishedAt === undefined);
    const { stack = '', app = '', id } = turn.recent(active) ?? {};
    if (id === undefined) return;
    return {
      command: `job stop ${stack}/${app} ${id}`,
      request: { params: { stack, app, run: id } },
      stops: [`${stack}/*`],
    };
  }),

  'add-route': sends('addRoute', { ...routes, weight: 3, alsoWrites: ['planRoutes'] }, async (turn) => {
    const app = await turn.app();
    if (app === undefined) return;
    const other = await turn.app((each) => isDeployed(each) && each.stack === app.stack && each.name !== app.name);
    const isTcp = turn.dice.chance('tcp', 0.25);
    const host = turn.dice.pick('domain', ['www.red.test', 'www.blue.test']);
    const hasNeed = turn.layout.features.includes('grants') && turn.dice.chance('has a need', isTcp ? 0.7 : 0.2);
    const port = hasNeed ? 25 : 6_000;
    const isDefault = (hasNeed && !isTcp) || undefined;
    const body = isTcp
      ? ({ protocol: 'tcp', port, targetPort: 80 } as const)
      : {
          host,
          targetPort: 80,
          default: isDefault,
          options: {
            policies: turn.maybe('policy', policiesOf(turn.dice), 0.6),
            fallback: other && turn.maybe('fallback', { app: other.name, port: 80 }, 0.5),
          },
        };
    const plan = await turn.client.send('planRoutes', { params: app.params, body: { routes: [body] } });
    const fallback = body.options?.fallback && `${body.options.fallback.app}:80`;
    const command = `route add ${app.path} ${isTcp ? `tcp/${port}:80` : `${host}:80`}${flags({ default: isDefault, fallback })}`;
    return { command, request: { params: app.params, body }, dryRun: { isAccepted: isAccepted(plan) } };
  }),
  'create-network': sends('createNetwork', { ...routes, weight: 0.3, isOpening: true }, async (turn) =>
    (await hasNetwork(turn))
      ? undefined
      : { command: `network create ${NETWORK}`, request: { body: { name: NETWORK } } },
  ),
  'delete-network': sends('deleteNetwork', { ...routes, weight: 0.7 }, async (turn) =>
    (await hasNetwork(turn))
      ? { command: `network rm ${NETWORK}`, request: { params: { network: NETWORK } } }
      : undefined,
  ),
  'delete-route': sends('deleteRoute', { ...routes, weight: 1.5 }, async (turn) => {
    const route = turn.recent(await turn.client.list('listRoutes'));
    if (route === undefined) return;
    const { stack, app, id } = route;
    return {
      command: `route rm ${stack}/${app} ${id}`,
      request: { params: { stack, app, route: id } },
      downtime: [`${stack}/${app}`],
      changes: { sets: { [`${stack} app ${app} route ${addressOf(route)}`]: undefined } },
    };
  }),
};
