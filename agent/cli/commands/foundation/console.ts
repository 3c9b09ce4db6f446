import { type CommandModule, positionals } from '../../command-module.ts';
import type { Session } from '../../session.ts';
import { printable } from '../../view/format.ts';

export const consoleCommands: CommandModule = {
  parent: 'mesh',
  add(parent, handle) {
    const group = parent.command('console').description('Manage the DNS name of the console, API and registry');
    handle(group.command('show').description('Print the name'), showName);
    handle(
      group
        .command('set')
        .description('Serve this name, with an uploaded or ACME certificate if there is one')
        .argument('<name>'),
      (session, _flags: object, args) => setName(session, { name: positionals(args)[0].toLowerCase() }),
    );
    handle(group.command('rm').description('Remove the name'), (session) => setName(session, {}));
  },
};

async function showName(session: Session): Promise<void> {
  const settings = await (await session.api()).call('getConsole');
  if (session.options.json === true) session.json(settings);
  else if (settings.name === undefined)
    session.info('the console has no name; to set one: shoal mesh console set NAME');
  else session.print(printable(settings.name));
}

async function setName(session: Session, body: { readonly name?: string }): Promise<void> {
  const settings = await (await session.api()).call('setConsole', { body });
  if (body.name === undefined) return session.done('console name removed', settings);
  session.done(`console name set; point ${body.name} at one or more hosts`, settings);
  session.suggest('shoal cert ls');
}
