import { withoutUndefined } from '../../../protocol/foundation/setting-reader.ts';
import type { StackSettings, StackVariable } from '../../../protocol/schemas/stacks/stack-source.ts';
import { formatVariable } from '../../../protocol/stacks/exported-files.ts';
import { headAwaitsVariables } from '../../../protocol/stacks/head-awaits-variables.ts';
import { ask, canAsk } from '../ask.ts';
import { usageError } from '../cli-error.ts';
import { repetitionCheck } from '../flags/repeated-flags.ts';
import { type ApplyFlags, readVariables, type ValuesFlag } from '../flags/stack.ts';
import { readText } from '../local-file.ts';
import { parsePair } from '../parse/values.ts';
import type { Session } from '../session.ts';
import { applyPlan, optionsOf, requestPlan } from './apply-request.ts';
import { deployHead } from './deploy-git.ts';
import { fetchSource, noSourceError } from './fetch-source.ts';

export interface EnvFlags extends ApplyFlags {
  readonly deploy: boolean;
  readonly envFile?: readonly string[];
  readonly fromFile?: readonly string[];
}

const VALUE_BYTES_MAX = 65_536;
const ORIGINS: Readonly<Record<StackVariable['origin'], string>> = {
  set: 'stack env set',
  deploy: 'environment of a deploy',
  file: 'env file',
  kept: 'earlier deploy',
  unset: 'not set',
};

function statusOf({ isPending, isUsed }: StackVariable): string {
  if (isPending) return 'not deployed';
  return isUsed ? 'used' : 'unused';
}

function shownValueOf({ value, isSecret }: StackVariable): string | undefined {
  if (isSecret) return '(secret)';
  return value === undefined ? undefined : formatVariable('', value).slice(1);
}

/** Runs `shoal stack env ls`. */
export async function listVariables(session: Session, flags: ValuesFlag, stack: string): Promise<void> {
  const { variables, files, deploy, template } = await fetchSource(session, stack, flags);
  if (deploy !== undefined && files.length + variables.length === 0) throw noSourceError(stack);
  const describedBy = ({ name }: StackVariable) => template?.variables.find((each) => each.name === name);
  const originOf = (variable: StackVariable) =>
    /generated|url/.test(describedBy(variable)?.kind ?? '') && variable.origin === 'set'
      ? 'template'
      : ORIGINS[variable.origin];
  session.table<StackVariable>(
    [
      { title: 'VARIABLE', cell: ({ name }) => name },
      { title: 'FROM', cell: originOf },
      { title: 'STATUS', cell: statusOf },
      ...(flags.withValues ? [{ title: 'VALUE', cell: shownValueOf }] : []),
      ...(template ? [{ title: 'DESCRIPTION', cell: (each: StackVariable) => describedBy(each)?.description }] : []),
    ],
    variables,
    ({ name }) => name,
    `stack ${stack} has no variables; to add one: shoal stack env set ${stack} NAME=VALUE`,
  );
}

/** Runs `shoal stack env set`. */
export async function setVariables(
  session: Session,
  flags: EnvFlags,
  stack: string,
  args: readonly string[],
): Promise<void> {
  const { envFile = [], fromFile = [] } = flags;
  if (args.length + envFile.length + fromFile.length === 0)
    throw usageError('no variable is given', `shoal stack env set ${stack} NAME=VALUE`);
  const files = fromFile.map((text) => parsePair(text, '--from-file'));
  const bare = args.filter((text) => !text.includes('='));
  const readers = [...envFile, ...files.map(([, path]) => path)].filter((path) => path === '-').length;
  if (readers + (canAsk(session) ? 0 : bare.length) > 1)
    throw usageError('stdin can give only one value or one env file', `shoal stack env set ${stack} --env-file -`);
  const pairs = args.filter((text) => !bare.includes(text)).map((text) => parsePair(text, 'variable'));
  for (const [name, path] of files) pairs.push([name, await readText(session.io.in, path, VALUE_BYTES_MAX)]);
  for (const name of bare) pairs.push([name, await readValue(session, name)]);
  const check = repetitionCheck();
  for (const pair of pairs) check(...pair);
  await changeVariables(session, flags, stack, {
    ...(await readVariables(session, envFile)),
    set: Object.fromEntries(pairs),
  });
}

async function readValue(session: Session, name: string): Promise<string> {
  const value = canAsk(session)
    ? await ask(session, `Value of ${name}: `, { isHidden: true })
    : (await readText(session.io.in, '-', VALUE_BYTES_MAX)).replace(/\r?\n$/, '');
  if (value === '') throw usageError(`no value is given for ${name}`, `to store an empty value, write ${name}=`);
  return value;
}

/** Deploys a change of variables, or only saves it. */
export async function changeVariables(
  session: Session,
  flags: EnvFlags,
  stack: string,
  settings: StackSettings,
): Promise<void> {
  if (flags.deploy) return deployVariables(session, flags, stack, settings);
  await (await session.api()).call('saveStackSettings', { params: { stack }, body: settings });
  if (session.options.json) session.json(await fetchSource(session, stack));
  session.info(`saved; the next deploy of stack ${stack} applies the change`);
}

/** For a stack that follows a repository, a new build argument needs a push, which builds. */
async function deployVariables(
  session: Session,
  flags: EnvFlags,
  stack: string,
  compose: StackSettings,
): Promise<void> {
  const { item: found } = await (await session.api()).find('getStack', { params: { stack } });
  const push = async (head: boolean) =>
    deployHead(session, flags, stack, { ...withoutUndefined(optionsOf(flags)), ...compose, head });
  if (found && headAwaitsVariables(found, compose)) return push(true);
  const plan = await requestPlan(session, flags, stack, { compose });
  if (found?.git && plan.builds?.length) return push(false);
  await applyPlan(session, flags, stack, plan, (send) => send({ compose }));
}
