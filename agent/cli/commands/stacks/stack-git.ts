import { type Command, Option } from 'commander';
import { publicUrl } from '../../client/public-url.ts';
import type { Handle, Handler } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { printWebhook, type WebhookFlags, withWebhookFlags } from '../../flags/webhook.ts';
import { parseName } from '../../parse/values.ts';
import { printableLine } from '../../view/format.ts';

/** Adds the subcommands of `shoal stack` that manage its connection to a git repository. */
export function addGitCommands(named: (name: string, description: string) => Command, handle: Handle): void {
  const register = new Option(
    '--register [api-url]',
    "Add the webhook to GitHub, GitLab or Gitea with the stack's token (default URL: this host's)",
  );
  handle(
    withWebhookFlags(named('webhook', "Show a git stack's webhook and its latest deliveries")).addOption(
      register.conflicts(['enable', 'disable']),
    ),
    webhook,
  );
  handle(withConfirmFlags(named('disconnect', 'Stop following a git repository; the apps keep running')), disconnect);
}

const webhook: Handler<WebhookFlags & { readonly register?: string | true }> = async (session, flags, [name = '']) => {
  const params = { stack: parseName(name, 'stack') };
  const api = await session.api();
  if (flags.disable) {
    await api.call('setStackWebhook', { params, body: { isEnabled: false } });
    return session.done(`webhook of ${name} disabled`);
  }
  const origin = typeof flags.register === 'string' ? flags.register : ((await publicUrl(api)) ?? '');
  if (flags.register !== undefined) {
    const added = await api.call('addForgeWebhook', { params, body: { origin } });
    return session.done(printableLine(`the repository now sends its events to ${added.url}`), added);
  }
  const hook = flags.enable
    ? await api.call('setStackWebhook', { params, body: { isEnabled: true } })
    : (await api.call('getGitStack', { params })).webhook;
  printWebhook(session, hook, origin, `shoal stack webhook ${name}`);
};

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
