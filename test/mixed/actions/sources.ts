import type { ApiBody, ApiResponse } from '../../../protocol/api-client.ts';
import { type Client, codesOf, isAccepted, type Reply } from '../client.ts';
import {
  FILE_VARIABLE,
  filesOf,
  HEALTHY_DEADLINE_MS,
  isTemporary,
  MiB,
  SECRET,
  SECRET_MARK,
  stacks,
  VALUE_MARK,
} from '../test-app.ts';
import { type Action, type DryRun, flags, type Intent, intentOf, rollsOut, sends, type Turn } from './action.ts';

export const POLL_MS = 10_000;
/** How long it can take until a poll finds a commit, and the push is listed. */
export const FOUND_MS = 2 * POLL_MS;
const healthyDeadlineMs = HEALTHY_DEADLINE_MS;

/** Returns what a plan says, and the risks that a user confirms. */
function readPlan(stack: string, reply: Reply, plan: ApiResponse<'planStack'> | undefined) {
  const { apps = [], notices = [], risks } = plan ?? {};
  const isDown = ({ name, change }: (typeof apps)[number]) =>
    change === 'remove' ||
    notices.some(({ codedDetail }) => codedDetail?.code === 'stacks.stops-first' && codedDetail.params?.name === name);
  const dryRun: DryRun = {
    isAccepted: isAccepted(reply) && !notices.some(({ level }) => level === 'error'),
    downtime: apps.filter(isDown).map(({ name }) => `${stack}/${name}`),
  };
  return { dryRun, acceptedRisks: risks?.map(({ id }) => id) };
}

/** Plans a deploy, and confirms whatever the plan asks. */
async function planned({ client }: Turn, stack: string, command: string, given: ApiBody<'deployStack'>, note = '') {
  const [params, body] = [{ stack }, { ...given, healthyDeadlineMs }];
  const reply = await client.send('planStack', { params, body });
  const { dryRun, acceptedRisks } = readPlan(stack, reply, reply.body);
  const request = { params, body: { ...body, acceptedRisks } };
  return intentOf('deployStack', {
    command,
    ...(note && { note }),
    request,
    dryRun,
    plan: reply.body,
    ...rollsOut(stack),
  });
}

const newValue = ({ release }: Turn) => `${VALUE_MARK}-${release.name}`;
const variableOf = ({ dice }: Turn) => dice.pick('variable', ['MODE', 'MODE', 'TOKEN']);

const binnedStack = async ({ client, dice }: Turn) =>
  dice.among('stack', await client.list('listStacks', { query: { bin: true } }), ({ name }) => name);

export function deployCompose(turn: Turn, stack: string): Promise<Intent> {
  const { files: own, summary } = filesOf(turn.release, turn.dice, turn.layout);
  // Some machines have no env file, and some have deleted its entry.
  const envFile = turn.dice.pick('env file', ['missing', 'empty', 'filled']);
  const files = {
    ...own,
    'compose.yaml': `${own['compose.yaml']}x-flag: \${${FILE_VARIABLE}:-off}\n`,
    ...(envFile !== 'missing' && { '.env': envFile === 'empty' ? '' : `${FILE_VARIABLE}=${turn.release.name}` }),
  };
  const [prune, reset] = [turn.maybe('prune', true, 0.7), turn.maybe('reset', {})];
  const command = `stack deploy ${stack} -f compose.yaml${flags({ prune, 'reset-overrides': reset !== undefined })}`;
  const set = { TOKEN: VALUE_MARK, ...turn.maybe('mode', { MODE: newValue(turn) }) };
  return planned(
    turn,
    stack,
    command + flags({ env: set.MODE && `MODE=${set.MODE}` }),
    { compose: { files, set }, prune, reset },
    summary,
  );
}

/** Gives the forge the secret of a webhook, which Shoal shows only once. */
export function keepWebhookSecret({ run }: Turn, { path, secret }: ApiResponse<'setWebhook'>): void {
  if (secret === undefined) return;
  run.webhookSecrets.set(path, secret);
  run.journal.secrets.add(secret);
}

/** Tells Shoal about a push, as a forge does. */
export function deliverWebhook({ run, release }: Turn, sender: Client, path: string, ref = 'refs/heads/main') {
  const headers = { 'x-gitlab-token': run.webhookSecrets.get(path) ?? '', 'idempotency-key': release.name };
  return sender.send(
    'deliverWebhook',
    { params: { webhook: path.split('/').at(-1) ?? '' } },
    { headers, json: { ref } },
  );
}

/** Commits to the stack's repository. The forge then calls the webhook, if there is one. */
export async function pushCommit(turn: Turn, stack: string): Promise<Intent> {
  const { run, release, dice, layout, client } = turn;
  const { files, summary } = filesOf(release, dice, layout, true);
  const { webhook, settings } = (await client.get('getGitStack', { params: { stack } })) ?? {};
  const effects = { note: summary, ...rollsOut(stack), takesMs: FOUND_MS };
  const command = `git push ${stack} main`;
  return {
    ...effects,
    command,
    async send(sender: Client) {
      const tag = run.commit(stack, files);
      if (webhook?.isEnabled) await deliverWebhook(turn, sender, webhook.path, settings?.tag && `refs/tags/${tag}`);
      return { status: 200 };
    },
  };
}

const compose = { features: ['compose'] } as const;
const git = { features: ['git'] } as const;
const previews = { features: ['previews'] } as const;
const gitStack = (turn: Turn) => turn.stack((stack) => stack.git);
const sourceStack = (turn: Turn) => turn.stack((stack) => stack.hasSource);

/** Stacks with a source: Compose files, git and previews. */
export const sourceActions: Readonly<Record<string, Action>> = {
  'set-secret': sends('setSecret', { features: ['secrets'], weight: 3, isOpening: true }, (turn) => {
    const [stack, restart] = [turn.stackName(), turn.maybe('restart', true, 0.5)];
    return {
      command: `secret set ${stack}/${SECRET}${flags({ restart })}`,
      request: { params: { stack, secret: SECRET }, body: { value: `${SECRET_MARK}-${turn.release.name}`, restart } },
      ...(restart && rollsOut(stack)),
    };
  }),
  'delete-secret': sends('deleteSecret', { features: ['secrets'], weight: 1 }, async (turn) => {
    const secret = turn.dice.among(
      'secret',
      (await turn.client.list('listSecrets')).filter(
        ({ name }) => name === SECRET || turn.dice.chance('any secret', 0.2),
      ),
      (each) => each.stack + each.name,
    );
    if (secret === undefined) return;
    const { stack, name } = secret;
    return { command: `secret rm ${stack}/${name}`, request: { params: { stack, secret: name } } };
  }),
  'deploy-compose': {
    ...compose,
    weight: 8,
    isOpening: true,
    routes: ['deployStack', 'planStack'],
    choose: async (turn) => deployCompose(turn, await turn.fittingName(({ git }) => !git)),
  },
  'set-variable': {
    ...compose,
    weight: 1.5,
    routes: ['deployStack'],
    async choose(turn) {
      const { name } = (await sourceStack(turn)) ?? {};
      const set = { [variableOf(turn)]: newValue(turn) };
      return name === undefined
        ? undefined
        : planned(turn, name, `stack env set ${name} ${variableOf(turn)}=${newValue(turn)}`, { compose: { set } });
    },
  },
  'save-variable': sends('saveStackSettings', { ...compose, weight: 0.5 }, (turn) => {
    const stack = turn.stackName();
    return {
      command: `stack env set ${stack} ${variableOf(turn)}=${newValue(turn)} --no-deploy`,
      request: { params: { stack }, body: { set: { [variableOf(turn)]: newValue(turn) } } },
      // A git stack that waits for a variable deploys.
      ...rollsOut(stack),
    };
  }),
  promote: {
    ...compose,
    weight: 1,
    routes: ['deployStack'],
    async choose(turn) {
      const from = (await sourceStack(turn))?.name;
      const taken = (await turn.client.list('listStacks')).flatMap(({ name, git, fork }) => (git || fork ? name : []));
      const to = turn.dice.among(
        'target',
        stacks.filter((name) => name !== from && !taken.includes(name)),
        String,
      );
      const { variables = [] } = (to && (await turn.client.get('getStackValues', { params: { stack: to } }))) || {};
      // Values are not promoted, so the target needs its own.
      const missing = ['TOKEN', 'MODE'].filter((name) =>
        variables.every((each) => each.name !== name || each.value === undefined),
      );
      const origin = from ? await turn.client.get('getStackValues', { params: { stack: from } }) : undefined;
      const hasFlag = (all: typeof variables = []) =>
        all.some(({ name, value, isUsed }) => name === FILE_VARIABLE && value && isUsed);
      const lacksFlag = hasFlag(origin?.variables) && !hasFlag(variables);
      const compose = {
        set: Object.fromEntries(missing.map((name) => [name, newValue(turn)])),
        ...(lacksFlag && { unset: [FILE_VARIABLE] }),
      };
      return from === undefined || to === undefined
        ? undefined
        : planned(turn, to, `stack promote ${from} ${to}`, { promote: { from }, compose, prune: true });
    },
  },
  'roll-back-stack': sends(
    'rollbackStack',
    { features: [], weight: 4, alsoWrites: ['planStackRollback'] },
    async (turn) => {
      const { name: stack } = (await turn.stack((each) => each.deploy?.previous)) ?? {};
      if (stack === undefined) return;
      const { deploys = [] } = (await turn.client.get('getStack', { params: { stack } })) ?? {};
      const retained = deploys.filter(({ isRetained }) => isRetained).reverse();
      const [params, to] = [{ stack }, turn.maybe('named', turn.dice.recent('revision', retained)?.number)];
      const reply = await turn.client.send('planStackRollback', { params, body: { to } });
      if (codesOf(reply.problem).includes('stacks.no-good-deploy') && turn.dice.chance('reads the plan', 0.9)) return;
      const { dryRun, acceptedRisks } = readPlan(stack, reply, reply.body);
      const request = { params, body: { to, acceptedRisks, healthyDeadlineMs } };
      return {
        command: `stack rollback ${stack}${flags({ to })}`,
        request,
        dryRun,
        plan: reply.body,
        ...rollsOut(stack),
      };
    },
  ),
  'set-stack': sends('setStack', { features: [], weight: 0.5 }, (turn) => {
    const stack = turn.stackName();
    const body = { description: turn.release.name, defaultMemoryBytes: turn.maybe('memory', 16 * MiB) };
    return { command: `stack set ${stack} --description ${body.description}`, request: { params: { stack }, body } };
  }),
  'remove-stack': sends('deleteStack', { features: [], weight: 1 }, async (turn) => {
    const { name: stack, fork, status } = (await turn.stack()) ?? {};
    if (stack === undefined) return;
    const [volumes, sourceOnly] = [turn.maybe('volumes', true), turn.dice.chance('source only', 0.2) || undefined];
    const purge = turn.dice.chance('purge', 0.3) || undefined;
    // The bin keeps all data. A stack that another user is deleting skips it.
    const isAtOnce = purge || sourceOnly || status === 'removing' || !turn.run.mesh.isSettled;
    return {
      command: `stack rm ${stack}${flags({ volumes, purge, 'source-only': sourceOnly })}`,
      request: { params: { stack }, query: { volumes, purge, sourceOnly } },
      stops: [`${stack}/*`],
      // A fork's data always goes with it.
      discards: fork || (volumes && isAtOnce) ? [`${stack}/*`] : [],
    };
  }),
  'remove-copy': sends('deleteStack', { features: ['compose'], weight: 0.3 }, async (turn) => {
    const { name: stack } = (await turn.stack(({ name }) => name === 'copy')) ?? {};
    if (stack === undefined) return;
    const request = { params: { stack }, query: { volumes: true, purge: true } } as const;
    return { command: `stack rm ${stack} --volumes --purge`, request, stops: [`${stack}/*`], discards: [`${stack}/*`] };
  }),
  'undelete-stack': sends('undeleteStack', { features: [], weight: 2, follows: ['remove-stack'] }, async (turn) => {
    const { name: stack } = (await binnedStack(turn)) ?? {};
    if (stack === undefined) return;
    const apps = [`${stack}/*`];
    return { command: `stack undelete ${stack}`, request: { params: { stack } }, stops: apps, starts: apps };
  }),
  'purge-stack': sends('deleteStack', { features: [], weight: 0.7 }, async (turn) => {
    const { name: stack, bin } = (await binnedStack(turn)) ?? {};
    if (stack === undefined) return;
    const volumes = turn.maybe('volumes', true);
    return {
      command: `stack rm ${stack} --purge${flags({ volumes })}`,
      request: { params: { stack }, query: { volumes, purge: true } },
      stops: [`${stack}/*`],
      discards: volumes || bin?.deletesVolumes ? [`${stack}/*`] : [],
    };
  }),

  'connect-git': sends(
    'connectStack',
    { ...git, weight: 1.5, isOpening: true, alsoWrites: ['planGitStack'] },
    async (turn) => {
      const { run, client, release, dice, layout } = turn;
      const stack = await turn.fittingName(({ git, fork }) => !git && !fork);
      const { files, summary } = filesOf(release, dice, layout, true);
      const isNew = (await run.admin().send('getGitStack', { params: { stack } })).status === 404;
      // Only a repository without a stack gets a commit, because any other stack could find it first.
      if (isNew) run.commit(stack, files);
      const params = { stack };
      const buildLimits = { memoryBytes: 256 * MiB };
      const tag = turn.maybe('tags', 'v*', 0.3);
      const body = {
        head: true,
        url: run.world.gitUrlOf(stack),
        tag,
        pollIntervalMs: POLL_MS,
        buildLimits,
        set: { TOKEN: VALUE_MARK },
      };
      const reply = await client.send('planGitStack', { params, body });
      const { dryRun, acceptedRisks } = readPlan(stack, reply, reply.body?.plan);
      return {
        command: `stack deploy ${stack} --git ${body.url} --poll 10s${flags({ 'git-tag': tag })}`,
        ...(isNew && { note: summary }),
        request: { params, body: { ...body, acceptedRisks, healthyDeadlineMs } },
        dryRun: { isAccepted: dryRun.isAccepted },
        ...rollsOut(stack),
      };
    },
  ),
  'set-git-settings': sends('connectStack', { ...git, weight: 1.5 }, async (turn) => {
    const { name: stack } = (await gitStack(turn)) ?? {};
    if (stack === undefined) return;
    const request = { params: { stack }, body: { pollIntervalMs: POLL_MS, healthyDeadlineMs } };
    return { command: `stack deploy ${stack} --poll 10s`, request, ...rollsOut(stack) };
  }),
  'push-commit': {
    ...git,
    weight: 8,
    routes: ['deliverWebhook'],
    async choose(turn) {
      const stack = await gitStack(turn);
      return stack && pushCommit(turn, stack.name);
    },
  },
  'confirm-push': sends('confirmPush', { ...git, weight: 1.5 }, async (turn) => {
    const { name: stack = '', git: { push } = {} } =
      (await turn.stack((each) => each.git?.push?.state === 'waiting')) ?? {};
    if (push === undefined) return;
    const request = { params: { stack, push: push.id }, body: { planDigest: push.planDigest ?? '' } };
    return { command: `stack deploy ${stack} --yes`, request, ...rollsOut(stack) };
  }),
  'disconnect-git': sends('disconnectStack', { ...git, weight: 0.4 }, async (turn) => {
    const { name: stack } = (await gitStack(turn)) ?? {};
    return stack === undefined ? undefined : { command: `stack disconnect ${stack}`, request: { params: { stack } } };
  }),
  'set-webhook': sends('setWebhook', { ...git, weight: 1.5 }, async (turn) => {
    const { name: stack } = (await gitStack(turn)) ?? {};
    if (stack === undefined) return;
    return {
      command: `stack webhook ${stack}`,
      request: { params: { stack }, body: { isEnabled: true } },
      after: (webhook) => keepWebhookSecret(turn, webhook),
    };
  }),
  'delete-webhook': sends('setWebhook', { ...git, weight: 0.3 }, async (turn) => {
    const { name: stack = '' } = (await gitStack(turn)) ?? {};
    const git = stack ? await turn.client.get('getGitStack', { params: { stack } }) : undefined;
    return !git?.webhook.isEnabled
      ? undefined
      : { command: `stack webhook ${stack} --disable`, request: { params: { stack }, body: { isEnabled: false } } };
  }),

  'set-previews': sends('setPreviews', { ...previews, weight: 1.5, isOpening: true }, async (turn) => {
    const { name: stack } = (await gitStack(turn)) ?? {};
    if (stack === undefined) return;
    const [isEnabled, copiesData] = [turn.dice.chance('enabled', 0.85), turn.dice.chance('data')];
    return {
      command: `stack preview set ${stack} --${isEnabled ? 'enable' : 'disable'}${flags({ data: isEnabled && copiesData })}`,
      request: { params: { stack }, body: { isEnabled, copiesData } },
    };
  }),
  'push-pull-request': {
    ...previews,
    weight: 4,
    routes: [],
    async choose(turn) {
      const { name: stack } = (await gitStack(turn)) ?? {};
      if (stack === undefined) return;
      const { files, summary } = filesOf(turn.release, turn.dice, turn.layout, true);
      const pullRequest = { number: turn.dice.int('number', 1, 2), isFork: turn.dice.chance('from a fork', 0.3) };
      return {
        command: `git push ${stack} pull/${pullRequest.number}`,
        note: `${summary}${pullRequest.isFork ? ', from a fork' : ''}`,
        async send() {
          turn.run.world.commit(stack, files, pullRequest);
          turn.run.pullRequests.add(pullRequest.number);
          return { status: 200 };
        },
      };
    },
  },
  'close-pull-request': {
    ...previews,
    weight: 1,
    routes: [],
    choose({ run, dice }) {
      const number = dice.among('number', [...run.pullRequests], String);
      if (number === undefined) return;
      const send = async () => {
        run.world.closePullRequest(number);
        run.pullRequests.delete(number);
        return { status: 200 };
      };
      return { command: `close pull request ${number}`, send };
    },
  },
  'refresh-previews': sends('setPreviews', { ...previews, weight: 1 }, async (turn) => {
    const { name: stack = '' } = (await gitStack(turn)) ?? {};
    const previews = stack ? await turn.client.get('getPreviews', { params: { stack } }) : undefined;
    return !previews?.isEnabled
      ? undefined
      : { command: `stack preview set ${stack}`, request: { params: { stack }, body: {} } };
  }),
  'approve-preview': sends('approvePreview', { ...previews, weight: 2 }, async (turn) => {
    const { name: stack = '' } = (await gitStack(turn)) ?? {};
    const { items = [] } = (stack && (await turn.client.get('getPreviews', { params: { stack } }))) || {};
    const { number, commit = '' } = items.find(({ state }) => state === 'needs-approval') ?? {};
    if (number === undefined) return;
    return {
      command: `stack preview approve ${stack} ${number}`,
      request: { params: { stack, number }, body: { commit } },
    };
  }),
  'remove-preview': sends('deleteStack', { ...previews, weight: 0.4 }, async ({ client, dice }) => {
    const found = (await client.list('listStacks')).filter(({ name }) => isTemporary(name));
    const { name: stack } = dice.among('preview', found, ({ name }) => name) ?? {};
    if (stack === undefined) return;
    return {
      command: `stack rm ${stack} --volumes`,
      request: { params: { stack }, query: { volumes: true } },
    };
  }),
};
