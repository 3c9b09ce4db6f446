import { type Command, Option } from 'commander';
import { exitCodes } from '../../../../protocol/errors.ts';
import {
  type AppOperation,
  isAppOperation,
  type Operation,
} from '../../../../protocol/schemas/foundation/operation.ts';
import { CliError } from '../../cli-error.ts';
import type { Api } from '../../client/api.ts';
import { type CommandModule, type Handle, positionals } from '../../command-module.ts';
import { parseApp } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { decisionLines, hostNames } from '../../view/decision.ts';
import { formatAge, printable, printableLine } from '../../view/format.ts';
import { operationFrame, operationTitle } from '../../view/operation-frame.ts';
import { operationError, watchOperation } from '../../watch.ts';

const PREEMPTIONS_SHOWN = 10;
const STATES: readonly Operation['state'][] = ['running', 'succeeded', 'failed', 'cancelled'];

interface ListFlags {
  readonly app?: string;
  /** The API validates the kind. */
  readonly kind?: Operation['kind'];
  readonly state?: Operation['state'];
  readonly all?: boolean;
}

export const operationCommands: CommandModule = {
  add: addOperation,
  listings: [{ command: 'op ls --all', collections: ['operations'], completes: ['operation'] }],
};

function addOperation(program: Command, handle: Handle): void {
  const op = program.command('op').description('Manage operations (deploys, drains and other long-running changes)');
  const list = op.command('ls').description('List running operations, newest first');
  handle(
    list
      .option('--app <stack/app>', 'Filter by app, including finished operations')
      .option('--kind <kind>', 'Filter by kind, such as deploy or preheat')
      .addOption(new Option('--state <state>', 'Filter by state').choices(STATES))
      .option('-a, --all', 'Include finished operations'),
    listOperations,
  );
  handle(op.command('show').description('Show an operation and its steps').argument('<operation>'), showOperation);
  handle(
    op.command('watch').description('Follow an operation until it finishes').argument('<operation>'),
    async (session, _, args) => {
      await watchOperation(session, positionals(args)[0]);
    },
  );
  handle(
    op
      .command('cancel')
      .description('Cancel an operation; placements are reverted, but pulled images are kept')
      .argument('<operation>'),
    cancelOperation,
  );
  const why = op
    .command('why')
    .description('Explain where replicas were placed, why hosts refused them, and what was displaced');
  handle(why.argument('<operation>', "An operation ID, or STACK/APP for the app's latest operation"), explain);
}

async function listOperations(session: Session, flags: ListFlags): Promise<void> {
  const api = await session.api();
  const app = flags.app === undefined ? {} : parseApp(flags.app);
  const state = flags.state ?? (flags.all === true || flags.app !== undefined ? undefined : 'running');
  const operations = await api.list('listOperations', { query: { ...app, kind: flags.kind, state } });
  const nowMs = Date.now();
  session.table(
    [
      { title: 'OPERATION', cell: (operation) => operation.id },
      { title: 'STATE', cell: (operation) => operation.state, isState: true },
      { title: 'DONE', cell: (operation) => `${operation.done}/${operation.total}`, isNumber: true },
      { title: 'AGE', cell: (operation) => formatAge(operation.createdAt, nowMs), isNumber: true },
      { title: 'DESCRIPTION', cell: operationTitle },
      { title: 'PROBLEM', cell: (operation) => operation.problem?.detail.slice(0, 100) },
    ],
    operations.sort((a, b) => b.id.localeCompare(a.id)),
    (operation) => operation.id,
    state === 'running' ? 'no running operations; to include finished ones: shoal op ls --all' : 'no operations',
  );
}

async function showOperation(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const api = await session.api();
  const operation = await api.call('getOperation', { params: { operation: positionals(args)[0] } });
  if (session.options.json === true) return session.json(operation);
  const frame = { nowMs: Date.now(), height: Number.POSITIVE_INFINITY, paint: session.paint, isUnicode: false };
  session.lines([...operationFrame(operation, frame), `state: ${operation.state}`]);
  if (operation.state === 'running') return session.suggest(`shoal op watch ${operation.id}`);
  if (operation.state === 'succeeded') return;
  const failure = operationError(session, operation);
  session.lines([printable(failure.message), ...failure.lines.map((line) => `  ${line}`)]);
  session.suggest(failure.next);
}

async function cancelOperation(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const [id] = positionals(args);
  const api = await session.api();
  const body = await api.call('cancelOperation', { params: { operation: id } });
  session.done(`operation ${id} is being cancelled`, body);
  session.suggest(`shoal op watch ${id}`);
}

async function explain(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const [text] = positionals(args);
  const api = await session.api();
  const isApp = text.includes('/');
  const operation = isApp ? await latestOf(api, text) : await api.call('getOperation', { params: { operation: text } });
  if (operation === undefined) {
    const lines = session.options.json === true ? [] : await preemptionLines(api, parseApp(text));
    if (lines.length > 0) return session.lines(lines);
    throw new CliError(exitCodes.notFound, `no recent operations found for ${text}`, { next: 'shoal app ls' });
  }
  if (!isAppOperation(operation)) {
    throw new CliError(exitCodes.usage, `${operationTitle(operation)} has no placement decisions`, {
      next: `shoal op show ${operation.id}`,
    });
  }
  if (session.options.json === true) return session.json(operation.decisions);
  session.print(`${operationTitle(operation)}  ${operation.id}  ${operation.state}`);
  if (operation.decisions.length === 0) session.print('no auction was held');
  const names = hostNames(operation);
  for (const decision of operation.decisions) session.lines(['', ...decisionLines(decision, names, session.paint)]);
  if (operation.problem !== undefined) session.lines(['', printable(operation.problem.detail)]);
  const { stack, app, id } = operation;
  const preemptions = await preemptionLines(api, { stack, app, ...(!isApp && { operation: id }) });
  if (preemptions.length > 0) session.lines(['', ...preemptions]);
}

/** Lists an app's latest preemptions, on either side. Most belong to no operation, so they are read from the events. */
async function preemptionLines(api: Api, of: { stack: string; app: string; operation?: string }): Promise<string[]> {
  const query = { ...of, kind: 'container.displac*', limit: PREEMPTIONS_SHOWN };
  const { items } = await api.call('listEvents', { query });
  return items.length === 0
    ? []
    : ['Preemptions', ...items.map(({ at, message }) => `  ${at}  ${printableLine(message)}`)];
}

/** Returns an app's newest operation that held an auction, or else its newest operation. */
async function latestOf(api: Api, text: string): Promise<AppOperation | undefined> {
  const operations = (await api.list('listOperations', { query: parseApp(text) })).filter(isAppOperation);
  const newestFirst = operations.sort((a, b) => b.id.localeCompare(a.id));
  return newestFirst.find(({ decisions }) => decisions.length > 0) ?? newestFirst[0];
}
