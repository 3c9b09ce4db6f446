import { type Command, Option } from 'commander';
import type { BuildWebhook } from '../../../../protocol/schemas/stacks/build-trigger.ts';
import { refName } from '../../../../protocol/stacks/build-summary.ts';
import { usageError } from '../../cli-error.ts';
import { publicUrl } from '../../client/public-url.ts';
import type { Handle, Handler } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { parseStackOrDefinition } from '../../parse/build-name.ts';
import { parseName } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { formatAge, printableLine } from '../../view/format.ts';
import { fieldLines } from '../../view/table.ts';

interface WebhookFlags {
  readonly enable?: boolean;
  readonly disable?: boolean;
  readonly register?: string | true;
}

/** Adds the subcommands of `shoal stack` that manage its connection to a git repository. */
export function addGitCommands(named: (name: string, description: string) => Command, handle: Handle): void {
  const register = new Option(
    '--register [api-url]',
    "Add the webhook to GitHub, GitLab or Gitea with the stack's token (default URL: this host's)",
  );
  handle(
    named('webhook', 'Show the webhook of a git stack, or of the build definition STACK/NAME')
      .option('--enable', 'Generate and print a secret; an earlier secret stops working')
      .addOption(new Option('--disable', 'Refuse all deliveries').conflicts('enable'))
      .addOption(register.conflicts(['enable', 'disable'])),
    webhook,
  );
  handle(withConfirmFlags(named('disconnect', 'Stop following a git repository; the apps keep running')), disconnect);
}

const webhook: Handler<WebhookFlags> = async (session, flags, [name = '']) => {
  const { stack, definition } = parseStackOrDefinition(name);
  if (definition && flags.register !== undefined)
    throw usageError('--register works only for a git stack', `shoal stack webhook ${name} --enable`);
  const params = { stack };
  const api = await session.api();
  const set = (isEnabled: boolean) => api.call('setWebhook', { params, body: { isEnabled, definition } });
  const get = () =>
    definition
      ? api.call('getBuildDefinition', { params: { stack, definition } })
      : api.call('getGitStack', { params });
  if (flags.disable) {
    await set(false);
    return session.done(`webhook of ${name} disabled`);
  }
  const origin = typeof flags.register === 'string' ? flags.register : ((await publicUrl(api)) ?? '');
  if (flags.register !== undefined) {
    const added = await api.call('addForgeWebhook', { params, body: { origin } });
    return session.done(printableLine(`the repository now sends its events to ${added.url}`), added);
  }
  printWebhook(session, flags.enable ? await set(true) : (await get()).webhook, origin, name);
};

/** Prints a webhook with its new secret, or else with its deliveries. */
function printWebhook(session: Session, hook: BuildWebhook, origin: string, name: string) {
  const url = `${origin}${hook.path}`;
  if (session.options.json === true) return session.json({ ...hook, url });
  const fields = {
    webhook: hook.isEnabled ? 'enabled' : 'disabled',
    url,
    secret: hook.secret,
    problem: hook.pollProblem?.detail,
  };
  session.lines([...fieldLines(Object.entries(fields), session.paint), '']);
  if (!hook.isEnabled) return session.suggest(`shoal stack webhook ${name} --enable`);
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

const disconnect: Handler<ConfirmFlags> = async (session, flags, [name = '']) => {
  const params = { stack: parseName(name, 'stack') };
  const api = await session.api();
  const { settings } = await api.call('getGitStack', { params });
  await confirm(
    session,
    flags,
    name,
    printableLine(
      `This stops deploying ${settings.url}, and deletes the stack's webhook secret, generated key and previews.`,
    ),
  );
  await api.call('disconnectStack', { params });
  session.done(`stack ${name} disconnected; its apps keep running`);
};
