import { parseDocument } from 'yaml';
import { CliError } from '../../../agent/cli/cli-error.ts';
import type { Step } from '../../../agent/cli/config/step.ts';
import { apiOf, exportOf, isStart, planOf, runnerOf } from '../checks/exports.ts';
import { type Changes, ofDeploy, ofReset } from '../intent/changes.ts';
import { policyOf } from '../intent/inventory.ts';
import { firstNameOf } from '../stack-names.ts';
import { policiesOf, VALUE_MARK } from '../test-app.ts';
import { type Action, rollsOut, type Turn } from './action.ts';

/** One change to the files of a stack, and the fact that it sets. */
interface Edit {
  /** The files must have this path already. */
  readonly needs: readonly string[];
  readonly path: readonly string[];
  readonly value: unknown;
  readonly fact: readonly [key: string, value: unknown];
}

function editsOf({ release, dice }: Turn): Edit[] {
  const variable = `${VALUE_MARK}-${release.name}`;
  const replicas = dice.int('replicas', 1, 4);
  const policies = policiesOf(dice);
  const [api, variables] = [
    ['apps', 'api'],
    ['source', 'variables'],
  ];
  return [
    { needs: [], path: ['description'], value: release.name, fact: ['setting description', release.name] },
    { needs: variables, path: [...variables, 'MODE'], value: variable, fact: ['variable', variable] },
    { needs: [...api, 'replicas'], path: [...api, 'replicas'], value: replicas, fact: ['app api replicas', replicas] },
    {
      needs: [...api, 'spec'],
      path: [...api, 'routes', 'www.blue.test'],
      value: { targetPort: 80, policies },
      fact: ['app api route www.blue.test', policyOf(policies)],
    },
  ];
}

/** Returns the facts that a step of a plan may change. */
function factsOf({ kind, changed, names: [name = '', part = '*'] }: Step): string[] {
  const stack = firstNameOf(name);
  if (changed.some((key) => key.startsWith('overrides.'))) return [...ofDeploy(stack), ...ofReset(stack)];
  const patterns: Readonly<Record<string, string[]>> = {
    'stacks/*': [`${stack} setting *`],
    'stacks/*/source': [...ofDeploy(stack), `${stack} variable|password`, `${stack} git`, `${stack} git tag`],
    'stacks/*/apps/*': [`${stack} app ${part}`, `${stack} app ${part} replicas`, `${stack} app ${part} runs|setting *`],
    'stacks/*/apps/*/routes/*': [`${stack} app ${part} route *`],
  };
  return patterns[kind.path] ?? [];
}

/** Exports the mesh, changes one thing in the files, and applies them. Nothing but what the plan lists may change. */
export const applyActions: Readonly<Record<string, Action>> = {
  apply: {
    features: [],
    weight: 1.5,
    isForAdmins: true,
    routes: [],
    async choose(turn) {
      const { run, client, dice } = turn;
      const { name: stack } = (await turn.stack(({ fork }) => !fork)) ?? {};
      // The export of a mesh that others are changing would undo their work.
      if (stack === undefined || client.user !== 'admin' || !run.mesh.isSettled) return;
      const api = apiOf(run, 'admin', false);
      const start = ['stacks', await client.currentNameOf(stack)];
      const document = parseDocument((await exportOf(api, true).catch(ignoreRefusal)) ?? '');
      const fitting = editsOf(turn).filter(({ needs }) => document.hasIn([...start, ...needs]));
      const edit = dice.among('edit', fitting, ({ fact }) => fact[0]);
      if (edit === undefined) return;
      document.setIn([...start, ...edit.path], document.createNode(edit.value));
      const plan = await planOf(api, String(document), {}, {}).catch(ignoreRefusal);
      // Other actions start what they have stopped.
      const steps = plan?.steps.filter((step) => !isStart(step)) ?? [];
      if (steps.length === 0) return;
      const changes: Changes = { may: steps.flatMap(factsOf), sets: { [`${stack} ${edit.fact[0]}`]: edit.fact[1] } };
      const effects = steps.map(({ names: [name = ''] }) => rollsOut(firstNameOf(name)));
      return {
        command: 'shoal apply -f mesh --yes',
        note: `${stack} ${edit.fact.join(' ')}: ${steps.map(({ action, kind, names }) => `${action} ${kind.noun} ${names.join('/')}`).join(', ')}`,
        stops: effects.flatMap(({ stops = [] }) => stops),
        downtime: effects.flatMap(({ downtime = [] }) => downtime),
        async send() {
          const noteResult = run.intent.note('apply', {}, { changes });
          let status = 200;
          try {
            for (const step of steps) await step.run(runnerOf(run, api));
          } catch (error) {
            ignoreRefusal(error);
            // Some of its steps may have had their effect.
            status = 0;
          }
          noteResult({ status });
          if (status === 200) run.journal.count('edited export applied');
          return { status };
        },
      };
    },
  },

  /** Exports the mesh, scales a service by hand, and applies the export. That must bring back the earlier count. */
  'apply-earlier-export': {
    features: [],
    weight: 1,
    isForAdmins: true,
    routes: [],
    async choose(turn) {
      const { run, client } = turn;
      const found = await turn.stack(({ fork, hasSource, status }) => !fork && hasSource && status === 'deployed');
      if (found === undefined || client.user !== 'admin' || !run.mesh.isSettled) return;
      const { name: stack } = found;
      const api = apiOf(run, 'admin', false);
      const params = { stack: await client.currentNameOf(stack), app: 'web' };
      const app = await api.call('getApp', { params }).catch(ignoreRefusal);
      const [{ cluster = '', replicas = 0, autoscale } = {}] = app?.deployments ?? [];
      const text = await exportOf(api, true).catch(ignoreRefusal);
      if (text === undefined || replicas === 0 || autoscale) return;
      const stepsOfStack = async () =>
        (await planOf(api, text, {}, {})).steps.filter(({ names }) => names[0] === params.stack);
      if ((await stepsOfStack().catch(ignoreRefusal))?.length !== 0) return;
      return {
        command: 'shoal apply -f mesh --yes',
        note: `exported before ${stack}/web was scaled to ${replicas + 1}`,
        ...rollsOut(stack),
        async send() {
          const changes = { may: ofDeploy(stack), sets: { [`${stack} app web replicas`]: replicas } };
          const noteResult = run.intent.note('apply', {}, { changes });
          const runner = runnerOf(run, api);
          let status = 200;
          try {
            const body = { replicas: replicas + 1 };
            await runner.follow(await api.send('scale', { params: { ...params, cluster }, body }));
            for (const step of await stepsOfStack()) await step.run(runner);
            run.journal.count('change by hand undone');
          } catch (error) {
            ignoreRefusal(error);
            status = 0;
          }
          noteResult({ status });
          return { status };
        },
      };
    },
  },
};

function ignoreRefusal(error: unknown): undefined {
  if (!(error instanceof CliError)) throw error;
}
