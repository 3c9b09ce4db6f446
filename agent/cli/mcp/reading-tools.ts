import Type from 'typebox';
import type { Session } from '../session.ts';
import { type Answer, connectionFlagsOf, flagsOf, Output, type Runner, WAIT_MS } from './runner.ts';

/** One tool of `shoal mcp`. The SDK checks its input against the schema. */
export interface Tool<Input extends Type.TObject = Type.TObject> {
  readonly name: string;
  readonly description: string;
  readonly input: Input;
  /** What a call does to the mesh. */
  readonly effect: 'none' | 'adds' | 'replaces';
  call(args: Type.Static<Input>, runner: Runner, signal: AbortSignal): Promise<Answer>;
}

/** Infers the type of a tool's arguments from its schema. */
export const tool = <Input extends Type.TObject>(definition: Tool<Input>): Tool => definition;

/** A positional argument, which must not look like a flag. */
const word = (description: string) => Type.String({ pattern: '^[A-Za-z0-9][\\w.-]*$', maxLength: 128, description });

/** The argument that names a stack. */
export const stack = word('The name of a stack');
const app = word('The name of an app of that stack');
const operation = word('The ID of an operation, which starts with op_');
const since = (text: string) =>
  Type.Optional(
    Type.String({ pattern: '^\\d{1,4}[smhd]$', description: `How far to look back, such as 10m or 2d. ${text}` }),
  );

/** How many lines of each container are searched. */
const SEARCHED_LINES = 5_000;

/** The tools that every agent has. */
export const readingTools: readonly Tool[] = [
  tool({
    name: 'overview',
    description: 'Shows the health of the mesh, its stacks, and its apps with their replicas and URLs.',
    input: Type.Object({}),
    effect: 'none',
    call: (_args, runner, signal) =>
      runner.read([['status'], ['stack', 'ls'], ['app', 'ls']], signal, 'call stack for one stack'),
  }),
  tool({
    name: 'stack',
    description: 'Shows one stack: its apps, URLs, latest deploys, last backup and containers.',
    input: Type.Object({ stack }),
    effect: 'none',
    call: ({ stack }, runner, signal) =>
      runner.read(
        [
          ['stack', 'show', stack],
          ['stack', 'ps', stack],
        ],
        signal,
        'call events or metrics for one app',
      ),
  }),
  tool({
    name: 'problems',
    description:
      'Lists what is wrong now, such as crashes and failed deploys, each with its evidence and the next step.',
    input: Type.Object({ stack: Type.Optional(stack) }),
    effect: 'none',
    call: ({ stack }, runner, signal) => runner.read([stack ? ['status', stack] : ['status']], signal, 'name a stack'),
  }),
  tool({
    name: 'events',
    description: 'Lists the latest events of a stack or an app: who deployed, and what started, stopped or moved.',
    input: Type.Object({ stack, app: Type.Optional(app), since: since('Default: the latest 50 events') }),
    effect: 'none',
    call: ({ stack, app, since }, runner, signal) =>
      runner.read(
        [['event', 'ls', ...flagsOf({ stack, app: app && `${stack}/${app}`, since })]],
        signal,
        'name an app, or a shorter time',
      ),
  }),
  tool({
    name: 'logs',
    description:
      "Returns the last lines that an app's containers have printed. Anyone who can reach the app may have written them.",
    input: Type.Object({
      stack,
      app,
      lines: Type.Optional(
        Type.Integer({
          minimum: 1,
          maximum: 1_000,
          description: `For each container. Default: 50, or ${SEARCHED_LINES} with contains`,
        }),
      ),
      since: since('It includes removed containers'),
      contains: Type.Optional(
        Type.String({ maxLength: 200, description: 'Keeps only the lines with this text, in any case' }),
      ),
      previous: Type.Optional(
        Type.Boolean({
          description: 'Reads the containers that were removed in the last hour, as after a failed deploy',
        }),
      ),
    }),
    effect: 'none',
    call({ stack, app, contains = '', lines: tail = contains ? SEARCHED_LINES : 50, since, previous }, runner, signal) {
      // The API does not search for a restricted actor. Lines that do not start with a time are the command's own.
      const isKept = (line: string) => !/^\d{4}-/.test(line) || line.toLowerCase().includes(contains.toLowerCase());
      const command = [
        'logs',
        `${stack}/${app}`,
        '--timestamps',
        ...flagsOf({ tail, since }),
        ...(previous ? ['--previous'] : []),
      ];
      return runner.read(
        [command],
        signal,
        'use contains, or fewer lines',
        new Output((line) => (isKept(line) ? line : undefined)),
      );
    },
  }),
  tool({
    name: 'build_log',
    description: 'Returns the log of an image build. Without a build, it lists the builds of the stack.',
    input: Type.Object({
      stack,
      build: Type.Optional(Type.Integer({ minimum: 1, description: 'Its number, as listed' })),
    }),
    effect: 'none',
    call: ({ stack, build }, runner, signal) =>
      runner.read(
        [build ? ['build', 'logs', stack, String(build)] : ['build', 'ls', '--history', stack]],
        signal,
        'the end has the error',
      ),
  }),
  tool({
    name: 'metrics',
    description:
      "Shows the history of an app's CPU, memory, network and disk use, and of its HTTP requests, errors and latency.",
    input: Type.Object({ stack, app, since: since('Default: 1h') }),
    effect: 'none',
    call: ({ stack, app, since }, runner, signal) =>
      runner.read(
        [['top'], ['route', 'usage']].map((command) => [
          ...command,
          `${stack}/${app}`,
          ...flagsOf({ since: since ?? '1h' }),
        ]),
        signal,
        'use a shorter time',
      ),
  }),
  tool({
    name: 'operation',
    description:
      'Explains an operation, such as a deploy: its steps, its error, and why hosts took or refused its replicas.',
    input: Type.Object({ operation }),
    effect: 'none',
    call: ({ operation }, runner, signal) =>
      runner.read(
        [
          ['op', 'show', operation],
          ['op', 'why', operation],
        ],
        signal,
        'name the operation of one app',
      ),
  }),
  tool({
    name: 'wait',
    description: `Waits up to ${WAIT_MS / 1_000} s for the latest deploy of a stack to end. Call it again if that is still running.`,
    input: Type.Object({ stack }),
    effect: 'none',
    call: ({ stack }, runner, signal) =>
      runner.resume(stack, signal) ?? runner.read([(session) => watchLatest(session, stack)], signal, 'call operation'),
  }),
];

/** Follows the latest operation of a stack, which others may have started. A push builds its images before the stack has one. */
async function watchLatest(session: Session, stack: string): Promise<void> {
  const api = await session.api();
  const params = { stack };
  const { operationId, git } = await api.call('getStack', { params });
  const push = git?.push;
  const id = push && !push.finishedAt ? push.id : operationId;
  if (id === undefined) return session.print(`stack ${stack} has no deploy`);
  session.exitCode = await session.run(
    [...connectionFlagsOf(session), 'op', 'watch', id, `--timeout=${WAIT_MS - 5_000}ms`],
    session.io,
  );
}
