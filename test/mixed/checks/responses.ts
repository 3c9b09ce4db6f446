import type { RouteName } from '../../../protocol/api-client.ts';
import type { Client, Reply } from '../client.ts';
import { isAccepted, isRefused, kindOf } from '../client.ts';
import type { Journal } from '../journal.ts';
import type { Run } from '../run.ts';
import { stacks, VALUE_MARK } from '../test-app.ts';

interface Exchange {
  readonly name: RouteName;
  readonly path: string;
  readonly text: string;
  readonly reply: Reply;
  /** Whether the mesh was healthy from the request to the response. */
  readonly wasHealthy: boolean;
}

/** Only these show a secret, to those who may read it. */
const SHOWS_SECRETS: readonly RouteName[] = ['getDatabaseConnection'];

const around = (text: string, mark: string) => text.slice(Math.max(0, text.indexOf(mark) - 150)).slice(0, 200);
const secretIn = (text: string, { secrets }: Journal) => secrets.values().find((secret) => text.includes(secret));

/** Checks that a response is no server error, and leaks nothing. */
export function checkResponse(journal: Journal, { user, host }: Client, exchange: Exchange): void {
  const { name, path, text, reply, wasHealthy } = exchange;
  const { status, problem } = reply;
  if (status === 500 || (wasHealthy && (status === 0 || status > 500)))
    journal.fail(
      'no server error',
      `${name} ${problem === undefined ? 'no response' : kindOf(problem)}`,
      `${host} responds to ${path} with ${status} ${problem?.detail ?? ''}`,
    );
  // The checks take a list that fails for an empty one.
  if (user === 'admin' && name.startsWith('list') && isRefused(reply) && status !== 404)
    journal.fail('no defect', `${name} is refused`, `${path}: ${problem?.detail}`);
  const secret = SHOWS_SECRETS.includes(name) ? undefined : secretIn(text, journal);
  if (secret !== undefined) journal.fail('no leak', `secret in ${name}`, around(text, secret));
  checkInternals(journal, exchange);
  if (user === 'eve' && text.includes(VALUE_MARK))
    journal.fail('no leak', `variable of another team in ${name}`, around(text, VALUE_MARK));
}

const INTERNAL_NAME = /[a-z0-9](?<!--skip)-release-command\b|-(drill|table|trial)-[0-9a-f]{8}/;
/** Not the tag of an image or of a commit. */
const APP_VERSION = /(?<![\w:/.@"-]|tag |tags )v\d+\b(?![.-]\w)|\bVersion \d+ crashed/;
const RUN_ID = /\brn_\w+/;
/** These record exactly what was done. */
const SHOWS_INTERNALS = /Audit|Shell/;

type Fields = Readonly<Record<string, unknown>>;

/** Checks whether an object is about a Compose stack. What a user does to one app, such as `rollback --to`, keeps its versions. */
const isOfStack = (item: Fields): boolean =>
  'stackOperationId' in item ||
  'hasSource' in item ||
  (/^(stack[.-]|push|drill|table-restore|deploy\.)/.test(String(item.kind)) && item.app === undefined) ||
  (item.app === 'web' && /^rollout\./.test(String(item.kind)));

/** Lists the English messages in a response, and says of each whether it is about a Compose stack. */
function* textsOf(value: unknown, isInStack = false): Generator<{ text: string; isInStack: boolean }> {
  if (typeof value !== 'object' || value === null) return;
  const isInside = isInStack || isOfStack(value as Fields);
  for (const [key, part] of Object.entries(value)) {
    if (typeof part !== 'string') yield* textsOf(part, isInside);
    else if (['detail', 'message', 'why'].includes(key)) yield { text: part, isInStack: isInside };
  }
}

/** Checks that no message and no list shows an app's version in a stack, a release command's job or run, or a temporary stack. */
function checkInternals(journal: Journal, { name, path, text, reply }: Exchange): void {
  // The checks ask for such containers by name.
  if (INTERNAL_NAME.test(path) || SHOWS_INTERNALS.test(name)) return;
  const fail = (what: string, where: string, found: string) =>
    journal.fail('no leak', `${what} in ${name}`, around(where, found));
  for (const message of textsOf(reply.body ?? reply.problem)) {
    const [internal] = INTERNAL_NAME.exec(message.text) ?? [];
    if (internal) fail('internal name', message.text, internal);
    if (!message.isInStack) continue;
    const [version] = APP_VERSION.exec(message.text) ?? [];
    if (version) fail('version of an app', message.text, version);
    const [run] = (message.text.includes('release command') && RUN_ID.exec(message.text)) || [];
    if (run) fail('run of a release command', message.text, run);
  }
  // Clients do not show the name by which an operation finds its step again.
  const shown = text.replaceAll(/"name":"[a-z-]+ [^"]*"/g, '');
  const [listed] = (/^list|^getStack$/.test(name) && INTERNAL_NAME.exec(shown)) || [];
  if (listed) fail('internal item', shown, listed);
}

/** Checks an entry of an agent's log. Controllers log an exception at a low level and retry, so every level is searched for bugs. */
export function checkLog(journal: Journal, host: string, level: string, text: string): void {
  if (level !== 'debug') journal.trace(`${host} ${level}: ${text.slice(0, 400)}`);
  if (secretIn(text, journal) || text.includes(VALUE_MARK)) journal.fail('no leak', 'in a log', text);
  const [bug] = /\b(Type|Range|Reference|Assertion)Error\b[^"\\]{0,60}/.exec(text) ?? [];
  if (bug !== undefined) journal.fail('no defect', bug.replace(/\s+at .*/, ''), `${host}: ${text}`);
}

/** Reads what a guest may. Each response is searched for the value that variables, labels and commands have. */
export async function browseAsGuest(run: Run): Promise<void> {
  if (!run.tokens.has('gus')) return;
  const gus = run.client('gus', run.admin().host);
  const dice = run.dice.of(`guest ${run.journal.elapsedMs()}`);
  const params = { stack: dice.pick('stack', stacks), app: dice.pick('app', ['web', 'api']), from: 1, to: 2 };
  // Other steps change his roles, and can make him a developer.
  const me = await gus.get('getMe');
  if (me === undefined || me.actions.includes('config.read')) return;
  const ofMesh = ['listStacks', 'listContainers', 'listOperations', 'listEvents', 'listRuns'] as const;
  for (const name of [
    'listVersions',
    'listBuilds',
    dice.pick('read', ['getStack', 'diffVersions', ...ofMesh]),
  ] as const) {
    const text = JSON.stringify(await gus.send(name, { params }));
    if (text.includes(VALUE_MARK) && (await gus.get('getMe'))?.actions.includes('config.read') === false)
      run.journal.fail('no leak', `a guest reads a value in ${name}`, around(text, VALUE_MARK));
  }
}

/** Reads the events as the mesh admin. As a user of another team, it tries to read and to delete a stack. */
export async function browseAsOutsider(run: Run): Promise<void> {
  const admin = run.admin();
  await admin.get('listEvents', { query: { limit: 50 } });
  await admin.get('listOperations', { query: { limit: 20 } });
  if (!run.tokens.has('eve')) return;
  const eve = run.client('eve', admin.host);
  const dice = run.dice.of(`browse ${run.journal.elapsedMs()}`);
  const params = {
    stack: dice.pick('stack', stacks),
    app: dice.pick('app', ['web', 'api']),
    number: 1,
    cluster: 'default',
  };
  const reads = ['getStack', 'getStackSource', 'getStackValues', 'getVersion', 'listVersions'] as const;
  for (const name of [...reads, dice.pick('write', ['deleteStack', 'deleteApp', 'undeploy'])])
    if (isAccepted(await eve.send(name, { params })))
      run.journal.fail('no leak', `another team may ${name}`, `${params.stack}/${params.app}`);
  for (const name of [
    'listApps',
    'listContainers',
    'listOperations',
    'listEvents',
    'listBuilds',
    'listBackups',
  ] as const) {
    // Her team has no stack.
    const seen = (await eve.get(name))?.items.find((item) => 'stack' in item);
    if (seen !== undefined) run.journal.fail('no leak', `stack of another team in ${name}`, JSON.stringify(seen));
  }
}
