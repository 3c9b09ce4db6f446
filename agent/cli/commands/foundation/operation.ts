import { type Command, Option } from 'commander';
import { exitCodes } from '../../../../protocol/errors.ts';
import { INTERRUPTIONS, isInterrupting } from '../../../../protocol/foundation/interruptions.ts';
import type { Detail } from '../../../../protocol/messages/message.ts';
import {
  type AppOperation,
  isAppOperation,
  type Operation,
} from '../../../../protocol/schemas/foundation/operation.ts';
import { CliError } from '../../cli-error.ts';
import type { Api } from '../../client/api.ts';
import { type CommandModule, type Handle, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import type { DetachFlag } from '../../flags/detach.ts';
import { followOperation, withDetachFlag } from '../../flags/detach.ts';
import { parseApp } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { decisionLines, hostNames } from '../../view/decision.ts';
import { formatAge, printable, printableLine } from '../../view/format.ts';
import { holdText, operationFrame, operationTitle } from '../../view/operation-frame.ts';
import { operationError, watchOperation } from '../../watch.ts';

const UPGRADE = 'mesh-upgrade';
const PREEMPTIONS_SHOWN = 10;
const STATES: readonly Operation['state'][] = ['running', 'succeeded', 'failed', 'cancelled', 'superseded'];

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
  const onOperation = (name: string, description: string) =>
    op
      .command(name)
      .description(description)
      .argument('<operation>', `An ID, or '${UPGRADE}' for the latest upgrade of Shoal`);
  handle(onOperation('show', 'Show an operation and its steps'), showOperation);
  handle(onOperation('watch', 'Follow an operation until it finishes'), async (session, _, args) => {
    await watchOperation(session, await idOf(session, args));
  });
  handle(onOperation('pause', 'Pause a rollout or a mesh upgrade; what has started finishes first'), pauseOperation);
  handle(
    withDetachFlag(onOperation('resume', 'Resume a rollout or a mesh upgrade; a failed host is tried again')),
    resumeOperation,
  );
  handle(onOperation('cancel', 'Cancel an operation, and undo its changes where possible'), cancelOperation);
  handle(
    withConfirmFlags(
      withDetachFlag(onOperation('retry', 'Try a failed or cancelled operation again, as a new operation')),
    ),
    retryOperation,
  );
  const why = op
    .command('why')
    .description('Explain where replicas were placed, why hosts refused them, and what was displaced');
  handle(why.argument('<operation>', "The ID of any operation, or STACK/APP for the app's latest operation"), explain);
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
      { title: 'WAITING', cell: ({ waiting }) => waiting && holdText(clipped(waiting), nowMs) },
      { title: 'PROBLEM', cell: (operation) => operation.problem && clipped(operation.problem).detail },
    ],
    operations.sort((a, b) => b.id.localeCompare(a.id)),
    (operation) => operation.id,
    state === 'running' ? 'no running operations; to include finished ones: shoal op ls --all' : 'no operations',
  );
}

const clipped = <T extends Detail>(text: T): T => ({ ...text, detail: text.detail.slice(0, 100) });

/** Returns the ID of the operation that a command line names. */
async function idOf(session: Session, [text = '']: readonly string[]): Promise<string> {
  if (text !== UPGRADE) return text;
  const [latest] = await (await session.api()).list('listOperations', { query: { kind: UPGRADE } });
  if (latest !== undefined) return latest.id;
  throw new CliError(exitCodes.notFound, 'there is no recent upgrade', { next: 'shoal mesh upgrade RELEASE' });
}

async function control(session: Session, args: readonly string[], action: 'pause' | 'resume') {
  const api = await session.api();
  const operation = await api.call('getOperation', { params: { operation: await idOf(session, args) } });
  const { id: operationId, kind } = operation;
  if (kind === UPGRADE) return api.send('controlMeshUpgrade', { params: { operationId, action } });
  if (!isAppOperation(operation))
    throw new CliError(exitCodes.conflict, 'only a rollout or a mesh upgrade can be paused and resumed', {
      next: `shoal op show ${operationId}`,
    });
  const { stack, app, cluster } = operation;
  return api.send('actOnRollout', { params: { stack, app, action }, body: { cluster, operationId } });
}

async function pauseOperation(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const { body } = await control(session, args, 'pause');
  session.done(`operation ${body.id} paused`, body);
  session.suggest(`shoal op resume ${body.id}`);
}

async function resumeOperation(session: Session, flags: DetachFlag, args: readonly string[]): Promise<void> {
  await followOperation(session, flags, await control(session, args, 'resume'), 'operation resumed');
}

async function showOperation(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const api = await session.api();
  const operation = await api.call('getOperation', { params: { operation: await idOf(session, args) } });
  if (session.options.json === true) return session.json(operation);
  const frame = { nowMs: Date.now(), height: Number.POSITIVE_INFINITY, paint: session.paint, isUnicode: false };
  session.lines([...operationFrame(operation, frame), `state: ${operation.state}`]);
  session.lines((operation.warnings ?? []).map(({ detail }) => `warning: ${printableLine(detail)}`));
  if (operation.kind === UPGRADE && operation.paused !== undefined) session.print(printable(operation.paused.detail));
  if (operation.state === 'running') return session.suggest(`shoal op watch ${operation.id}`);
  if (operation.state === 'succeeded') return;
  const failure = operationError(session, operation);
  session.lines([printable(failure.message), ...failure.lines.map((line) => `  ${line}`)]);
  session.suggest(failure.next);
}

async function cancelOperation(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const id = await idOf(session, args);
  const api = await session.api();
  const body = await api.call('cancelOperation', { params: { operation: id } });
  session.done(`operation ${id} is being cancelled`, body);
  session.suggest(`shoal op watch ${id}`);
}

async function retryOperation(
  session: Session,
  flags: DetachFlag & ConfirmFlags,
  args: readonly string[],
): Promise<void> {
  const api = await session.api();
  const params = { operation: await idOf(session, args) };
  const operation = await api.call('getOperation', { params });
  const interruption = operation.canRetry && isInterrupting(operation.kind) && INTERRUPTIONS[operation.kind];
  if (interruption) await confirm(session, flags, operation.id, `${operationTitle(operation)}: ${interruption}`);
  const response = await api.send('retryOperation', { params });
  await followOperation(session, flags, response, 'nothing was left to do');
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
  const decisions = await api.list('listDecisions', { params: { operation: operation.id } });
  if (session.options.json === true) return session.json(decisions);
  session.print(`${operationTitle(operation)}  ${operation.id}  ${operation.state}`);
  if (operation.waiting !== undefined) session.print(holdText(operation.waiting, Date.now()));
  if (decisions.length === 0) session.print('it has recorded no auction');
  const names = hostNames(decisions, operation.steps);
  const ofChildren: string[] = [];
  for (const [id, own] of Map.groupBy(decisions, ({ operationId }) => operationId)) {
    const { stack = '', app = '' } = own[0] ?? {};
    const isChild = id !== operation.id;
    if (isChild) session.lines(['', session.paint('strong', `${stack}/${app}  ${id}`)]);
    for (const decision of own) session.lines(['', ...decisionLines(decision, names, session.paint)]);
    // An auction that displaces a replica has a note.
    if (isChild && own.some(({ notes }) => notes?.length))
      ofChildren.push(...(await preemptionLines(api, { stack, app, operation: id })));
  }
  if (operation.problem !== undefined) session.lines(['', printable(operation.problem.detail)]);
  const preemptions = isAppOperation(operation)
    ? await preemptionLines(api, {
        stack: operation.stack,
        app: operation.app,
        ...(!isApp && { operation: operation.id }),
      })
    : ofChildren;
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
