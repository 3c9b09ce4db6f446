import { type Command, Option } from 'commander';
import { ShoalError } from '../../../../protocol/errors.ts';
import { limits } from '../../../../protocol/limits.ts';
import type { ForgeType, Previews } from '../../../../protocol/schemas/data/preview.ts';
import { formatDuration } from '../../../../protocol/units.ts';
import { usageError } from '../../cli-error.ts';
import { type Handle, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { option, repeatable } from '../../flags/option.ts';
import { readText } from '../../local-file.ts';
import { parseEnv } from '../../parse/container.ts';
import { parseDuration, parseName, wholeNumber } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { fieldLines, tableLines } from '../../view/table.ts';

interface SettingFlags extends ConfirmFlags {
  readonly enable?: boolean;
  readonly disable?: boolean;
  readonly max?: number;
  readonly ttl?: number;
  readonly data?: 'copy' | 'empty';
  readonly env?: readonly string[];
  readonly envFile?: readonly string[];
  readonly unset?: readonly string[];
}

interface ForgeFlags {
  readonly type?: ForgeType;
  readonly forgeUrl?: string;
  readonly tokenSecret?: string;
  readonly statuses?: 'on' | 'off';
  readonly reset?: boolean;
}

const parseTtl = (text: string): number => (text === 'none' ? 0 : parseDuration(text));

/** An abbreviation is not enough, because the author can make another commit that starts with the same digits. */
function parseCommit(text: string): string {
  if (/^([0-9a-f]{40}|[0-9a-f]{64})$/.test(text)) return text;
  throw usageError(`'${text}' is not a full commit ID`);
}

const withSettingFlags = (command: Command): Command =>
  command
    .option('--enable', 'Turn previews on')
    .addOption(new Option('--disable', 'Turn previews off, and remove them with their volumes').conflicts('enable'))
    .addOption(
      option('--max <count>', 'How many previews may exist at once (initially 5)', wholeNumber('count', 1, 25)),
    )
    .addOption(
      option('--ttl <duration>', "Remove a preview this long after its last push, or 'none' (initially 7d)", parseTtl),
    )
    .addOption(
      new Option('--data <kind>', "Whether new previews get a copy of the stack's data (initially empty)").choices([
        'copy',
        'empty',
      ]),
    )
    .addOption(
      repeatable(
        '-e, --env <variable>',
        'Set a variable of previews: KEY=VALUE, or KEY to use your own value',
        parseEnv,
      ),
    )
    .addOption(repeatable('--env-file <file>', "Set the variables of this file ('-' for stdin)"))
    .addOption(repeatable('--unset <name>', 'Remove a variable'));

/** Adds `shoal stack preview` and `shoal stack forge`. */
export function addPreviewCommands(stack: Command, handle: Handle): void {
  const preview = stack.command('preview').description('Give each pull request its own copy of a git stack');
  const named = (name: string, description: string) =>
    preview.command(name).description(description).argument('<stack>');
  const set = named(
    'set',
    'Turn previews on or off, or change their settings; without flags, read the pull requests now',
  );
  handle(withConfirmFlags(withSettingFlags(set)), change);
  handle(named('show', 'Show the settings, and the preview of each open pull request'), show);
  handle(
    named('approve', 'Let one commit of a fork be built and deployed')
      .argument('<number>', 'Number of the pull request')
      .addOption(
        option('--commit <id>', 'Full ID of the commit that you have reviewed', parseCommit).makeOptionMandatory(),
      ),
    approve,
  );
  handle(
    stack
      .command('forge')
      .description('Show or change how a git stack calls GitHub, GitLab or Gitea')
      .argument('<stack>')
      .addOption(new Option('--type <type>', 'Default: ask the server').choices(['github', 'gitlab', 'gitea']))
      .option('--forge-url <url>', "The forge's web address (default: the repository's server)")
      .option('--token-secret <name>', 'Secret with an API token (default: the token that reads the repository)')
      .addOption(new Option('--statuses <switch>', 'Whether to send commit statuses').choices(['on', 'off']))
      .option('--reset', 'Return the other settings to their defaults'),
    forge,
  );
}

const paramsOf = (args: readonly string[]) => ({ stack: parseName(positionals(args)[0], 'stack') });

/** Reads an env file as Compose does. That loader is large, so it is imported on demand. */
async function readVariables(io: Session['io'], path: string): Promise<[string, string][]> {
  const { parseVariables } = await import('../../../../protocol/compose/source/settings.ts');
  try {
    return Object.entries(parseVariables(await readText(io.in, path, limits.fileBytes)));
  } catch (error) {
    throw error instanceof ShoalError ? usageError(`${path}: ${error.message}`) : error;
  }
}

async function variablesOf({ io }: Session, { env = [], envFile = [], unset = [] }: SettingFlags) {
  const fromFiles = await Promise.all(envFile.map((path) => readVariables(io, path)));
  const set = [...fromFiles.flat(), ...env.map((text) => parseEnv(text, io.env))];
  const both = unset.find((name) => set.some(([key]) => key === name));
  if (both !== undefined) throw usageError(`the variable ${both} is both set and removed`);
  return Object.fromEntries<string | null>([...set, ...unset.map((name) => [name, null] as const)]);
}

async function change(session: Session, flags: SettingFlags, args: readonly string[]): Promise<void> {
  const params = paramsOf(args);
  const api = await session.api();
  const variables = await variablesOf(session, flags);
  const body = {
    isEnabled: flags.disable ? false : flags.enable,
    maxPreviews: flags.max,
    ttlMs: flags.ttl,
    copiesData: flags.data && flags.data === 'copy',
    variables: Object.keys(variables).length > 0 ? variables : undefined,
  };
  if (flags.disable) {
    const stacks = (await api.call('getPreviews', { params })).items.flatMap(({ stack }) => stack ?? []);
    if (stacks.length > 0 || flags.confirm !== undefined)
      await confirm(session, flags, params.stack, `This removes ${stacks.join(', ')} and deletes their volumes.`);
  }
  const previews = await api.call('setPreviews', { params, body });
  const saved = `settings saved; previews of stack ${params.stack} are ${previews.isEnabled ? 'on' : 'off'}`;
  session.done(
    Object.values(body).some((value) => value !== undefined) ? saved : 'reading the pull requests',
    previews,
  );
  if (!flags.disable) session.suggest(`shoal stack preview show ${params.stack}`);
}

function previewLines({ paint }: Session, { items }: Previews): string[] {
  const table = tableLines(
    [
      { title: 'PR', cell: ({ number }) => number, isNumber: true },
      { title: 'STATE', cell: ({ state }) => state, isState: true },
      { title: 'STACK', cell: ({ stack }) => stack },
      { title: 'URL', cell: ({ url }) => url },
      { title: 'COMMIT', cell: ({ commit }) => commit.slice(0, 7) },
      { title: 'AUTHOR', cell: ({ author, isFork }) => (isFork ? `${author} (fork)` : author) },
      { title: 'TITLE', cell: ({ title }) => title },
    ],
    items,
    paint,
  );
  const details = items.flatMap(({ number, detail }) => (detail ? `#${number}: ${detail}` : []));
  return ['', ...table, ...(details.length > 0 ? ['', ...details] : [])];
}

async function show(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const params = paramsOf(args);
  const api = await session.api();
  const previews = await api.call('getPreviews', { params });
  if (session.options.json === true) return session.json(previews);
  const { isEnabled, maxPreviews, ttlMs, variables, problem, items } = previews;
  const fields = {
    previews: isEnabled ? `on, at most ${maxPreviews}` : 'off',
    expire: ttlMs === 0 ? 'never' : `${formatDuration(ttlMs)} after the last push`,
    data: previews.copiesData ? 'a copy, except for pull requests from forked repositories' : 'empty',
    variables: variables.join(', ') || undefined,
    problem: problem?.detail,
    statuses: previews.forge.problem?.detail,
  };
  session.lines(fieldLines(Object.entries(fields), session.paint));
  if (items.length > 0) session.lines(previewLines(session, previews));
  else if (!isEnabled) session.suggest(`shoal stack preview set ${params.stack} --enable`);
  else if (problem === undefined) session.info('no open pull requests');
}

async function approve(
  session: Session,
  { commit }: { readonly commit: string },
  args: readonly string[],
): Promise<void> {
  const number = String(wholeNumber('pull request number', 1, 999_999_999)(args[1] ?? ''));
  const params = { ...paramsOf(args), number };
  const previews = await (await session.api()).call('approvePreview', { params, body: { commit } });
  session.done(`commit ${commit.slice(0, 7)} of pull request #${number} approved`, previews);
  session.suggest(`shoal stack preview show ${params.stack}`);
}

async function forge(session: Session, flags: ForgeFlags, args: readonly string[]): Promise<void> {
  const params = paramsOf(args);
  const api = await session.api();
  const omitted = flags.reset ? null : undefined;
  const { type = omitted, forgeUrl: url = omitted, tokenSecret = omitted } = flags;
  const body = { type, url, tokenSecret, statuses: flags.statuses ? flags.statuses === 'on' : flags.reset };
  if (Object.values(body).some((value) => value !== undefined))
    return session.done(
      `forge settings of stack ${params.stack} saved`,
      await api.call('setStackForge', { params, body }),
    );
  const { forge: settings } = await api.call('getPreviews', { params });
  if (session.options.json === true) return session.json(settings);
  const fields = {
    type: settings.type ?? 'automatic',
    url: settings.url ?? "the repository's server",
    token: settings.tokenSecret ? `secret ${settings.tokenSecret}` : "the repository's",
    statuses: settings.statuses === false ? 'off' : 'on',
    problem: settings.problem?.detail,
  };
  session.lines(fieldLines(Object.entries(fields), session.paint));
}
