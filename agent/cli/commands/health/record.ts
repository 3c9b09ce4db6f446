import { type CommandModule, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import type { Session } from '../../session.ts';
import { printable } from '../../view/format.ts';
import { fieldLines } from '../../view/table.ts';

const KEY = ['<key>', 'The key that "shoal status" names, such as volumes/shop/data'] as const;

export const recordCommands: CommandModule = {
  parent: 'mesh',
  add(parent, handle) {
    const record = parent.command('record').description('Show or delete a record that Shoal cannot read');
    const show = record.command('show').description('Show an unreadable record, and what follows if you delete it');
    handle(show.argument(...KEY), showRecord);
    const remove = record.command('rm').description('Delete an unreadable record');
    handle(withConfirmFlags(remove.argument(...KEY)), removeRecord);
  },
};

async function showRecord(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const [key] = positionals(args);
  const record = await (await session.api()).call('getUnreadableRecord', { query: { key } });
  if (session.options.json === true) return session.json(record);
  const { cause, consequence, value, writtenAt, writtenBy } = record;
  const fields = [
    ['key', key],
    ['cause', cause.detail],
    ['written', writtenAt === undefined ? 'unknown' : `${writtenAt} by ${writtenBy}`],
    ['value', value ?? 'unknown'],
    ['if deleted', consequence.detail],
  ] as const;
  session.lines(
    fieldLines(
      fields.map(([name, text]) => [name, printable(text)]),
      session.paint,
    ),
  );
}

async function removeRecord(session: Session, flags: ConfirmFlags, args: readonly string[]): Promise<void> {
  const [key] = positionals(args);
  const api = await session.api();
  const { consequence } = await api.call('getUnreadableRecord', { query: { key } });
  await confirm(session, flags, key, printable(consequence.detail));
  await api.call('deleteUnreadableRecord', { query: { key, force: true } });
  session.done(`record ${key} deleted`);
}
