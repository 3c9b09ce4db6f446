import { type Command, Option } from 'commander';
import { refName } from '../../../protocol/build-summary.ts';
import type { BuildWebhook } from '../../../protocol/schemas/stacks/build-trigger.ts';
import type { Session } from '../session.ts';
import { formatAge } from '../view/format.ts';
import { fieldLines } from '../view/table.ts';

export interface WebhookFlags {
  readonly enable?: boolean;
  readonly disable?: boolean;
}

export const withWebhookFlags = (command: Command): Command =>
  command
    .option('--enable', 'Generate and print a secret; an earlier secret stops working')
    .addOption(new Option('--disable', 'Refuse all deliveries').conflicts('enable'));

/** Prints a webhook with its new secret, or else with its deliveries. `command` is the one that manages it. */
export function printWebhook(session: Session, hook: BuildWebhook, origin: string, command: string) {
  const url = `${origin}${hook.path}`;
  if (session.options.json === true) return session.json({ ...hook, url });
  const fields = {
    webhook: hook.isEnabled ? 'enabled' : 'disabled',
    url,
    secret: hook.secret,
    'last poll': hook.pollProblem?.detail,
  };
  session.lines([...fieldLines(Object.entries(fields), session.paint), '']);
  if (!hook.isEnabled) return session.suggest(`${command} --enable`);
  if (hook.secret !== undefined)
    return session.info('the secret is shown only once; in the URL, use any host that the git server can reach');
  session.table(
    [
      { title: 'DELIVERY', cell: ({ id }) => id },
      { title: 'REFS', cell: ({ refs }) => refs.map(refName).join(' ') },
      { title: 'RESULT', cell: ({ state }) => state, isState: true },
      { title: 'AGE', cell: ({ receivedAt }) => formatAge(receivedAt, Date.now()), isNumber: true },
      { title: 'DETAIL', cell: ({ detail }) => detail },
    ],
    hook.deliveries,
    ({ id }) => id,
    'no deliveries yet',
  );
}
