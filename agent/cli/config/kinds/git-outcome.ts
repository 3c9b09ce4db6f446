import { exitCodes } from '../../../../protocol/errors.ts';
import { withoutUnit } from '../../../../protocol/resources/notation.ts';
import { GitSettings } from '../../../../protocol/schemas/stacks/git-stack.ts';
import type { GitStackRequest } from '../../../../protocol/schemas/stacks/git-stack-requests.ts';
import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';
import type { StackSettings } from '../../../../protocol/schemas/stacks/stack-source.ts';
import { deployKeyOf } from '../../../../protocol/stacks/build-summary.ts';
import { CliError } from '../../cli-error.ts';
import type { Update } from '../kind.ts';
import type { Mesh } from '../mesh.ts';
import { isSameSetting, partAt } from '../values.ts';
import { closedRouteNotes, closedRoutesOf } from './app-routes.ts';
import { checkPlan, deployOutcome, hasItems, type Outcome } from './deploy-outcome.ts';
import type { SourceValues } from './read-source.ts';

/*
 * Plans the source of a stack that follows a git repository.
 *
 * - A new stack, and one whose URL, branch or tag changes, deploys the latest commit.
 * - A push that was not deployed is started again, so that a second `shoal apply` finishes what the first one began.
 * - Any other change keeps the commit of the stack.
 */

/** The fields of `git` that choose the commit. */
const COMMIT_FIELDS = ['url', 'branch', 'tag'];

const NO_SETTINGS_CHANGE = { set: {}, unset: [], routes: [], removeRoutes: [], profiles: [], removeProfiles: [] };

/** @param settings the change of the variables and options */
export async function gitOutcome(
  { names: [name = ''], values, before }: Update<SourceValues>,
  settings: StackSettings,
  stack: Stack | undefined,
  mesh: Mesh,
): Promise<Outcome> {
  const fields = differingFields(values.git, before?.git);
  const body: GitStackRequest = { ...settings, ...requestFieldsOf(values.git, fields) };
  const changed = fields.map((field) => `git.${withoutUnit(field)}`);
  if (stack === undefined || fields.some((field) => COMMIT_FIELDS.includes(field)))
    return pushOutcome(name, { ...body, head: true }, changed, mesh);
  if (hasOpenPush(stack, mesh)) {
    // A push that only changed settings keeps the commit, and so does a stack that was rolled back.
    const head = stack.git?.push?.trigger !== 'settings' && stack.git?.hold === undefined;
    return pushOutcome(name, { ...body, head }, [...changed, 'its last push was not deployed'], mesh);
  }

  const ofSettings: Outcome = hasItems(settings)
    ? await deployOutcome({ name, status: 'deployed' }, { compose: settings }, mesh)
    : { changed: [] };
  const needsPush = fields.length > 0 || Boolean(ofSettings.plan?.builds?.length);
  if (!needsPush) return ofSettings;
  // Without `run`, the variables and options are unchanged, or sending them would undo a rollback.
  const request = ofSettings.run ? body : { ...body, ...NO_SETTINGS_CHANGE };
  return pushOutcome(name, request, [...changed, ...(ofSettings.changed ?? [])], mesh);
}

const differingFields = (wanted: SourceValues['git'], stored: SourceValues['git']): string[] =>
  Object.keys(GitSettings.properties).filter((field) => !isSameSetting(partAt(wanted, field), partAt(stored, field)));

/** Returns the changed fields as a request has them. One that the files lack is `null`, which resets it. */
function requestFieldsOf(git: SourceValues['git'], fields: readonly string[]) {
  // The login is sent again with a new URL, because the API drops it if the server changes.
  const sent = fields.includes('url') ? [...fields, 'auth'] : fields;
  return Object.fromEntries(sent.map((field) => [field, partAt(git, field) ?? null]));
}

/** Checks whether a push that this caller has asked for still has to be deployed. */
function hasOpenPush({ git, deploy }: Stack, { me }: Mesh): boolean {
  if (deploy === undefined) return true;
  const { state, createdBy, number = 0 } = git?.push ?? {};
  const isLatest = number > deploy.number;
  return (state === 'failed' || state === 'waiting') && createdBy === me.id && isLatest;
}

/** Deploys a commit. If the stack needs a new deploy key, it only creates the key, and then fails with it for the user to add. */
async function pushOutcome(
  stack: string,
  change: GitStackRequest,
  changed: readonly string[],
  mesh: Mesh,
): Promise<Outcome> {
  const body = { ...change, ...(await closedRoutesOf(stack, mesh)) };
  const { api } = mesh;
  const request = { params: { stack }, body, isSafeToRetry: true, isTransfer: true };
  const current = await mesh.find('getGitStack', { params: { stack } });
  const wantsGeneratedKey = body.auth?.type === 'deploy-key' && body.auth.secret === undefined;
  if (wantsGeneratedKey && current?.settings.auth?.type !== 'deploy-key') {
    return {
      changed,
      async run() {
        const { settings } = await api.call('connectStack', { ...request, body: { ...body, deploy: false } });
        throw new CliError(exitCodes.denied, 'add this read-only deploy key to the git repository:', {
          lines: [deployKeyOf(settings) ?? ''],
        });
      },
    };
  }
  const planned = await api.call('planGitStack', request);
  return {
    changed,
    plan: checkPlan(planned.plan),
    notes: [`it ${body.head ? 'deploys' : 'keeps'} commit ${planned.commit.slice(0, 7)}`, ...closedRouteNotes(body)],
    async run(runner) {
      const acceptedRisks = await runner.accept(stack, planned.plan);
      const { push } = await api.call('connectStack', { ...request, body: { ...body, acceptedRisks } });
      if (push) await runner.followPush(stack, push, planned);
    },
  };
}
