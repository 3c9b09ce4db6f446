import type { RouteName } from '../../../protocol/api-client.ts';
import type { Client, Reply } from '../client.ts';
import { kindOf } from '../client.ts';
import type { Journal } from '../journal.ts';
import type { Run } from '../run.ts';
import { SECRET_MARK, stacks, VALUE_MARK } from '../test-app.ts';

interface Exchange {
  readonly name: RouteName;
  readonly path: string;
  readonly text: string;
  readonly reply: Reply;
  /** Whether the mesh was healthy from the request to the response. */
  readonly wasHealthy: boolean;
}

const MARKED_SECRET = new RegExp(`${SECRET_MARK}|${btoa(SECRET_MARK).slice(0, -4)}`);
const MARKED_VALUE = new RegExp(VALUE_MARK);
/** Only these show a secret, to those who may read it. */
const SHOWS_SECRETS: readonly RouteName[] = ['getDatabaseConnection'];

const around = (text: string, mark: RegExp) => text.slice(Math.max(0, text.search(mark) - 150)).slice(0, 200);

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
  if (MARKED_SECRET.test(text) && !SHOWS_SECRETS.includes(name))
    journal.fail('no leak', `secret in ${name}`, around(text, MARKED_SECRET));
  if (user === 'eve' && MARKED_VALUE.test(text))
    journal.fail('no leak', `variable of another team in ${name}`, around(text, MARKED_VALUE));
}

/** Checks an entry of an agent's log. Controllers log an exception at a low level and retry, so every level is searched for bugs. */
export function checkLog(journal: Journal, host: string, level: string, text: string): void {
  if (level !== 'debug') journal.trace(`${host} ${level}: ${text.slice(0, 400)}`);
  if (MARKED_SECRET.test(text) || MARKED_VALUE.test(text)) journal.fail('no leak', 'in a log', text);
  const [bug] = /\b(Type|Range|Reference|Assertion)Error\b[^"\\]{0,60}/.exec(text) ?? [];
  if (bug !== undefined) journal.fail('no defect', bug, `${host}: ${text}`);
}

/** Reads what could leak: the events as the mesh admin, and everything about a stack as a user of another team. */
export async function browseAsOutsider(run: Run): Promise<void> {
  const admin = run.admin();
  await admin.get('listEvents', { query: { limit: 50 } });
  if (!run.tokens.has('eve')) return;
  const eve = run.client('eve', admin.host);
  const dice = run.dice.of(`browse ${run.journal.elapsedMs()}`);
  const params = { stack: dice.pick('stack', stacks), app: dice.pick('app', ['web', 'api']), number: 1 };
  for (const name of ['getStack', 'getStackSource', 'getStackValues', 'getVersion', 'listVersions'] as const)
    await eve.send(name, { params });
  for (const name of ['listApps', 'listContainers', 'listOperations', 'listEvents', 'listBuilds'] as const) {
    // Her team has no stack.
    const seen = (await eve.get(name))?.items.find((item) => 'stack' in item);
    if (seen !== undefined) run.journal.fail('no leak', `stack of another team in ${name}`, JSON.stringify(seen));
  }
}
