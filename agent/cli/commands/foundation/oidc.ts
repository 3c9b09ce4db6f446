import type { Command } from 'commander';
import { type CommandModule, type Handle, positionals } from '../../command-module.ts';
import { readText } from '../../local-file.ts';
import type { Session } from '../../session.ts';

interface SetFlags {
  readonly clientId: string;
  readonly clientSecretFile: string;
  readonly domains: string;
}

const SECRET_MAX_BYTES = 2_048;

export const oidcCommands: CommandModule = { parent: 'user', add: addOidc };

function addOidc(parent: Command, handle: Handle): void {
  const oidc = parent.command('oidc').description('Manage single sign-on with OpenID Connect');
  handle(
    oidc
      .command('set')
      .description('Set the provider')
      .argument('<issuer>', 'Issuer URL, such as https://accounts.google.com')
      .requiredOption('--client-id <id>', 'Client ID')
      .requiredOption('--client-secret-file <file>', "File that contains the client secret ('-' for stdin)")
      .requiredOption(
        '--domains <list>',
        "Comma-separated e-mail domains that may sign in, or '*' for all users of the provider",
      ),
    setProvider,
  );
  handle(oidc.command('show').description('Show the provider'), showProvider);
  handle(oidc.command('rm').description('Turn off single sign-on'), turnOff);
}

async function setProvider(session: Session, flags: SetFlags, args: readonly string[]): Promise<void> {
  const [issuer] = positionals(args);
  const clientSecret = (await readText(session.io.in, flags.clientSecretFile, SECRET_MAX_BYTES)).trim();
  const body = { issuer, clientId: flags.clientId, clientSecret, domains: flags.domains.toLowerCase().split(',') };
  const api = await session.api();
  session.done(`users can now sign in through ${issuer}`, await api.call('setOidc', { body }));
}

async function showProvider(session: Session): Promise<void> {
  const api = await session.api();
  const { provider } = await api.call('getOidc');
  if (session.options.json === true) session.json({ provider });
  else if (provider === undefined) session.info('single sign-on is off');
  else
    session.lines([
      `issuer:    ${provider.issuer}`,
      `client ID: ${provider.clientId}`,
      `domains:   ${provider.domains.join(', ')}`,
    ]);
}

async function turnOff(session: Session): Promise<void> {
  const api = await session.api();
  await api.call('deleteOidc');
  session.done('single sign-on is off');
}
