import { closestName } from '../../foundation/closest-name.ts';
import { msg } from '../../messages/message.ts';
import { isEmpty } from './compact.ts';
import type { Field } from './field.ts';
import { keyTable } from './key-table.ts';

/** Reports every key at or below a field that is unknown, refused or ignored. */
export function checkKeys(field: Field, section = ''): void {
  if (keyTable.has(`${section}.*`)) for (const entry of field.entries()) checkKeys(entry, `${section}.*`);
  const rules = keyTable.get(section);
  if (rules === undefined) return;
  for (const entry of field.items().flatMap((item) => (item.isMapping ? item.entries() : []))) {
    const rule = rules.find(({ keys }) => keys.includes(entry.key));
    if (rule === undefined)
      reportUnknown(
        entry,
        rules.flatMap(({ keys }) => keys),
      );
    else if (rule.support === 'supported') checkKeys(entry, section === '' ? entry.key : `${section}.${entry.key}`);
    else if (isEmpty(entry.value) || entry.value === false || entry.value === '') continue;
    else if (rule.support === 'ignored') entry.ignore(rule.reason);
    else entry.refuse(rule.reason);
  }
}

function reportUnknown(entry: Field, known: readonly string[]): void {
  const key = entry.key.slice(0, 32).toLowerCase();
  if (key === 'x-shoal') entry.error(msg('mapping.extension-misplaced'));
  if (key.startsWith('x-')) return;
  const nearest = closestName(key, known);
  entry.error(nearest ? msg('mapping.misspelled-key', { key: nearest }) : msg('mapping.unknown-key'));
}
