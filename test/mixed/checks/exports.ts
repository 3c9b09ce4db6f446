import { Readable } from 'node:stream';
import { createPatch } from 'diff';
import { parse } from 'yaml';
import { ApiError, CliError, usageError } from '../../../agent/cli/cli-error.ts';
import { Api } from '../../../agent/cli/client/api.ts';
import type { Transport } from '../../../agent/cli/client/transport.ts';
import { exportDocument, readExport } from '../../../agent/cli/config/export-config.ts';
import type { Runner } from '../../../agent/cli/config/kind.ts';
import { sourceKind } from '../../../agent/cli/config/kinds/source.ts';
import { Mesh } from '../../../agent/cli/config/mesh.ts';
import { planApply } from '../../../agent/cli/config/plan.ts';
import type { PlanOptions } from '../../../agent/cli/config/planner.ts';
import { readConfig } from '../../../agent/cli/config/read-files.ts';
import type { Step } from '../../../agent/cli/config/step.ts';
import { unapprovedNeedsOf } from '../../../protocol/foundation/approvals.ts';
import { resourceKinds } from '../../../protocol/schemas/resource-kinds.ts';
import { checkCells, kindsByStack } from '../intent/carry-over.ts';
import { readInventory } from '../intent/inventory.ts';
import { SPREAD_MS } from '../mesh-state.ts';
import type { Run } from '../run.ts';
import { firstNameOf } from '../stack-names.ts';
import { PASSING_USER, SECRET_MARK } from '../test-app.ts';
import type { UserName } from '../users.ts';
import type { HttpRequest } from '../world.ts';

const INVARIANT = 'the export applies';
const POLL_MS = 1_000;

/**
 * Why an empty mesh can refuse a correct export: it lacks the images that were built or pushed, or users have kept something running
 * that they could not deploy again.
 */
const EXCUSES =
  /(?:has not been pushed|image \S+ (?:was not found|does not exist)|exited|quota|does not fit|cannot be placed|no host|three members)/i;

/** Gives the CLI's client a user's connection to a member. An export has no approvals, so the user gives each that is asked for. */
export function apiOf(run: Run, user: UserName, isApproving = true): Api {
  const { host } = run.admin();
  async function send({ method, path, body }: HttpRequest) {
    const headers = {
      authorization: `Bearer ${run.tokens.get(user)}`,
      ...(body && { 'content-type': 'application/json' }),
    };
    const { status = 503, text = '{}' } = (await run.world.send(host, { method, path, headers, body })) ?? {};
    if (status >= 400) throw new ApiError(JSON.parse(text));
    const location = status === 202 ? `/v1/operations/${JSON.parse(text).id}` : undefined;
    return Object.assign(Readable.from([Buffer.from(text)]), { statusCode: status, headers: { location } });
  }
  return new Api({ send } as unknown as Transport, {
    given: [],
    ask: (error) =>
      isApproving ? Promise.resolve(unapprovedNeedsOf(error.problem).map(({ need }) => need)) : Promise.reject(error),
  });
}

const readAll = async (api: Api, withValues: boolean) =>
  readExport(await Mesh.read(api, { scope: 'mesh', withValues }), 'mesh');

export async function exportOf(api: Api, withValues: boolean): Promise<string> {
  return exportDocument(await readAll(api, withValues), withValues);
}

/** Checks whether a step only starts containers that a user has stopped. */
export const isStart = ({ notes }: Step): boolean => notes.some((note) => note.startsWith('this starts container'));

/** Checks whether a step undoes nothing but changes by hand that the export has said it leaves out. */
function undoesOmissions(step: Step, omissions: readonly string[]): boolean {
  const isOmitted = (text: string) => omissions.some((each) => each.startsWith(`stack ${step.names[0]}: the ${text},`));
  if (isStart(step)) return step.notes.every((note) => isOmitted(`stop of ${/container [^,]+/.exec(note)}`));
  return (
    step.kind === sourceKind &&
    step.changed.every((key) => {
      const [type, app, ...field] = key.split('.');
      if (type === 'missing') return isOmitted(`deletion of app ${app}`);
      const text = app === 'secret' ? `secret.${field.join('.')}` : `${field.join('.')} in app ${app}`;
      return type === 'overrides' && isOmitted(`override of ${text}`);
    })
  );
}

/** A user may have changed by hand what the team can no longer deploy, or what no longer fits. */
const isRefusalToUndo = (error: string, omissions: readonly string[]): boolean =>
  [...error.matchAll(/export:\d+: (.*?): /g)].every(([, title = '']) =>
    omissions.some((each) => `source of ${each}`.startsWith(`${title}: `) && each.includes('which shoal apply')),
  ) && error.includes('source of stack');

export function planOf(api: Api, text: string, env: Record<string, string>, options: PlanOptions) {
  const config = readConfig([{ path: 'export', text }], { env, allowedEnv: [], read: () => undefined, list: () => [] });
  return planApply(api, config, options);
}

const textOf = (error: unknown): string => {
  if (!(error instanceof CliError)) throw error;
  return [error.message, ...error.lines].join('\n');
};

/** Checks that applying an export changes nothing but what it says it leaves out, for the mesh admin and for a developer. */
export async function checkExport(run: Run): Promise<void> {
  const { journal } = run;
  for (const user of (['admin', 'bob'] as const).filter((name) => run.tokens.has(name))) {
    const api = apiOf(run, user);
    const isAdmin = user === 'admin';
    const exported = await readAll(api, isAdmin);
    const text = exportDocument(exported, isAdmin);
    if (journal.secrets.values().some((secret) => text.includes(secret)))
      journal.fail('no leak', 'secret in an export', text);
    // Applying finishes a deploy that has failed.
    const unfinished = (await api.list('listStacks')).flatMap(({ name, status, git, preview }) =>
      !preview && (status === 'failed' || (git && git.push?.state !== 'succeeded')) ? name : [],
    );
    try {
      const plan = await planOf(api, text, {}, { prune: isAdmin });
      const steps = plan.steps.filter((step) => !undoesOmissions(step, exported.omissions));
      // A deploy without --prune has left apps that its files no longer have.
      const orphaned = steps.filter(
        ({ kind, changed }) => kind === sourceKind && changed.every((key) => key.startsWith('apps.')),
      );
      unfinished.push(...orphaned.map(({ names: [name = ''] }) => name));
      const step = steps.find(({ kind, names }) => kind !== sourceKind || !unfinished.includes(names[0] ?? ''));
      if (step)
        journal.fail(INVARIANT, `${step.action} ${step.kind.noun}`, `${user}: ${step.names} ${step.changed}\n${text}`);
    } catch (error) {
      if (unfinished.length === 0 && !isRefusalToUndo(textOf(error), exported.omissions))
        journal.fail(INVARIANT, 'refused', `${user}: ${textOf(error)}\n${text}`);
    }
    journal.count('export applied');
    // Both sides of a partition can give one name to different apps. The export has both routes, and a mesh accepts only one.
    const hasConflict = (await run.admin().list('listRoutes')).some(({ state }) => state === 'conflict');
    if (!isAdmin || unfinished.length > 0 || hasConflict) continue;
    const kinds = new Map((await readInventory(run, run.admin())).kinds);
    // An export says that it leaves out jobs, and what is not deployed.
    for (const { stack, mode, deployments } of await run.admin().list('listApps'))
      if (mode === 'job' || deployments.length === 0) kinds.delete(stack);
    for (const { stack, status } of await run.admin().list('listDatabases'))
      if (status === 'removed') kinds.delete(stack);
    // A first deploy that was undone leaves its stored changes, but no source.
    for (const [stack, { source }] of Object.entries<{ source?: object }>(parse(text).stacks ?? {}))
      if (source && !['files', 'git', 'template'].some((key) => key in source)) kinds.delete(firstNameOf(stack));
    run.exported = { text, kinds };
  }
}

export function runnerOf({ world }: Run, api: Api): Runner {
  async function wait(
    read: () => Promise<{ state: string; detail?: string; problem?: { detail: string } } | undefined>,
  ) {
    for (;;) {
      const { state = 'queued', detail, problem } = (await read()) ?? {};
      if (state === 'succeeded') return;
      if (!['running', 'queued', 'building', 'deploying'].includes(state))
        throw usageError(`${state}: ${problem?.detail ?? detail}`);
      await world.sleep(POLL_MS);
    }
  }
  return {
    follow: async ({ operationId: operation }) =>
      operation === undefined
        ? undefined
        : wait(async () => (await api.find('getOperation', { params: { operation } })).item),
    followPush: (stack, { id }) =>
      wait(async () => (await api.call('getStack', { params: { stack } })).deploys?.find((push) => push.id === id)),
    accept: async (_, { risks }) => risks?.map(({ id }) => id),
  };
}

/** An app can outlive its service, and mount a volume that the source has created. In another mesh, that app creates the volume. */
const withoutMountedVolumes = (found: string, wanted: string): string =>
  found
    .replace(/^ {6}(\S+-peer-\w+): \{\}\n/gm, (entry, name) =>
      wanted.includes(name) && !wanted.includes(entry) ? '' : entry,
    )
    .replace(/^ {4}volumes:\n(?! {6})/gm, '');

/** A renamed stack keeps its first namespace. In another mesh it is a new stack, whose first build claims that of its name. */
function withoutNewNamespaces(found: string, wanted: string): string {
  const { stacks = {}, namespaces = {} } = parse(wanted);
  return found.replace(/^namespaces:\n( .*\n)*/m, (section) =>
    section.replace(/^ {2}(\S+-renamed):\n {4}team: (\S+)\n/gm, (entry, name, team) =>
      stacks[name]?.team === team && !(name in namespaces) ? '' : entry,
    ),
  );
}

/** Checks that a mesh with only users and images has the same export after it has applied one. */
export async function checkEmptyMesh(run: Run, { text, kinds }: NonNullable<Run['exported']>): Promise<void> {
  const { journal } = run;
  const api = apiOf(run, 'admin');
  const examples = resourceKinds.flatMap(({ fields }) => Object.entries(fields));
  const exampleFor = (variable: string) =>
    examples.find(([name, { isSecret }]) => isSecret && variable.replaceAll('_', '').endsWith(name.toUpperCase()))?.[1]
      .example;
  const env = Object.fromEntries(
    (text.match(/MESH_\w+/g) ?? []).map((name) => [name, String(exampleFor(name) ?? SECRET_MARK)]),
  );
  let doing = 'plan';
  try {
    for (const step of (await planOf(api, text, env, { skipUnknown: true })).steps) {
      doing = step.kind.noun;
      await step.run(runnerOf(run, api));
    }
  } catch (error) {
    journal.trace(`the empty mesh refuses: ${textOf(error)}`);
    const [excuse] = EXCUSES.exec(textOf(error)) ?? [];
    if (excuse) return journal.count(`export not reproducible: ${doing}, ${excuse.replace(/^image .*/i, 'image')}`);
    return journal.fail(INVARIANT, `an empty mesh refuses ${doing}`, `${textOf(error)}\n${text}`);
  }
  const exported = await exportOf(api, true);
  // The hosts that were lost or removed are there again, and the labels of their zones with them.
  // A user exists only after accepting an invitation.
  // A repository exists only once it has an image, and `--skip-unknown` skips its settings. The empty mesh has only `base/`.
  const [wanted, found] = [text, withoutMountedVolumes(withoutNewNamespaces(exported, text), text)].map((each) =>
    each
      .replace(/^hosts:\n( .*\n)*/m, '')
      .replace(`  ${PASSING_USER}: member\n`, '')
      .replace(/^ {2}(?!base\/)[\w.-]+\/.*\n( {4}.*\n)*/gm, '')
      .replace(/^repositories:\n(?! )/m, ''),
  );
  if (wanted !== found)
    journal.fail(INVARIANT, 'an empty mesh has another export', createPatch('export', wanted ?? '', found ?? ''));
  journal.count('export reproduced');
  await run.world.sleep(SPREAD_MS);
  const created = kindsByStack(run, run.admin().host);
  for (const stack of Object.keys(parse(text).stacks ?? {}).map(firstNameOf))
    checkCells(run, 'export', kinds.get(stack), created.get(stack));
}
