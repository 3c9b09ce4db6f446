import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { Catalog } from '../../../foundation/catalog/catalog.ts';
import type { Unreadable } from '../../../foundation/catalog/core/reading.ts';
import type { Finding } from '../../../foundation/hosts/extension-points.ts';
import { consequenceOf } from './core/consequences.ts';

/** Further records share one problem. */
const NAMED_MAX = 20;

function findingOf({ key }: Unreadable, message: Message): Finding {
  return {
    kind: 'mesh.record-unreadable',
    subject: key,
    message,
    outcome: msg('records.outcome'),
    advice: msg('records.advice'),
    lastResort: {
      message: consequenceOf(key),
      action: { operation: 'deleteUnreadableRecord', query: { key, force: true } },
    },
  };
}

/** Finds the records that this member cannot read. The team of a stack sees those of its stack, which explain why it waits. */
export function* findUnreadableRecords(catalog: Pick<Catalog, 'unreadable' | 'stackNames'>): Generator<Finding> {
  const all = catalog.unreadable();
  for (const record of all.slice(0, NAMED_MAX)) {
    const { key, cause } = record;
    // The finding has no `stack`, because the problems of previews and stopped stacks are muted, and this one can stop clean-ups.
    const stack = catalog.stackNames.stackIn(key);
    yield {
      ...findingOf(record, msg('records.unreadable', { key, cause })),
      resource: stack === undefined ? undefined : { type: 'stack', stack },
    };
  }
  const next = all[NAMED_MAX];
  if (next !== undefined)
    yield findingOf(next, msg('records.more-unreadable', { count: all.length - NAMED_MAX, key: next.key }));
}
