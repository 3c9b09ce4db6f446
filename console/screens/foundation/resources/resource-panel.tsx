import type { ComponentChildren } from 'preact';
import { actionOf } from '../../../../protocol/foundation/actions.ts';
import { routeOf } from '../../../../protocol/resources/client.ts';
import { listColumnsOf } from '../../../../protocol/resources/columns.ts';
import type { ResourceKind, ResourceTypes, TypeOf } from '../../../../protocol/resources/resource.ts';
import { pathOf } from '../../../../protocol/resources/resource.ts';
import { linkTo } from '../../../store/link.ts';
import { can } from '../../../store/permissions.ts';
import { useResource } from '../../../store/resource.ts';
import { route } from '../../../store/router.ts';
import { commonTexts } from '../../../text/resource-text.ts';
import { t } from '../../../text/text.ts';
import { MessageText } from '../../../ui/message-text.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { DialogButton } from '../users/parts.tsx';
import { ItemDetails, tableColumns, textOf, titleOf } from './cells.tsx';
import type { Controls } from './field-controls.tsx';
import { AddDialog, addLabelOf, EditDialog, ItemButtons, resources } from './item-dialogs.tsx';

type Item = ResourceTypes['item'];

interface ResourcePanelProps<K extends ResourceKind = ResourceKind> {
  readonly kind: K;
  /** Reloads at this interval, for a status that has no change notifications. */
  readonly pollMs?: number;
  readonly badge?: ComponentChildren;
  readonly controls?: Controls;
  /** Renders handmade buttons for an item. */
  buttons?(item: TypeOf<K, 'item'>): ComponentChildren;
}

/** Shows a collection or a setting, and lets its owners change it. */
export function ResourcePanel<K extends ResourceKind>(props: ResourcePanelProps<K>) {
  const { kind, pollMs } = props;
  const result = useResource<readonly Item[]>(
    `${routeOf(kind, 'list')} resource ${kind.name}`,
    { topics: ['hosts'], ...(pollMs !== undefined && { pollMs }) },
    () => resources.list(kind),
  );
  return (
    <ResourceView of={result}>
      {(items) => (kind.collection ? <Collection {...props} items={items} /> : <Setting {...props} item={items[0]} />)}
    </ResourceView>
  );
}

function Setting({ kind, item, badge, controls, buttons }: ResourcePanelProps & { readonly item: Item | undefined }) {
  const setUp = can(actionOf(kind, 'put')) && (
    <DialogButton label={textOf(kind, commonTexts.setUp)}>
      <EditDialog kind={kind} controls={controls} />
    </DialogButton>
  );
  const actions = item && (
    <>
      {buttons?.(item)}
      <ItemButtons kind={kind} item={item} controls={controls} />
    </>
  );
  return (
    <Panel title={titleOf(kind)} badge={badge} isFlush={item !== undefined} actions={actions ?? setUp}>
      {item === undefined ? (
        <p>
          <MessageText of={{ detail: textOf(kind, kind.purpose) }} />
        </p>
      ) : (
        <ItemDetails kind={kind} item={item} />
      )}
    </Panel>
  );
}

/** Lists items. If they have details, it shows those of the one that the URL selects. */
function Collection({
  kind,
  items,
  badge,
  controls,
  buttons,
}: ResourcePanelProps & { readonly items: readonly Item[] }) {
  const { parts, query } = route.value;
  const chosen = kind.tables && (items.find((item) => pathOf(item) === query.get(kind.name)) ?? items[0]);
  const linkOf = (item: Item) => linkTo(parts, { ...Object.fromEntries(query), [kind.name]: pathOf(item) });
  const nameLabel = kind.collection?.name?.label;
  const owner: Column<Item> = {
    label: textOf(kind, commonTexts.owner),
    cell: ({ team }) => team ?? textOf(kind, commonTexts.meshAdmins),
  };
  const columns: Column<Item>[] = [
    {
      label: nameLabel === undefined ? t('form.name') : textOf(kind, nameLabel),
      cell: (item) =>
        chosen === undefined ? (
          item.name
        ) : (
          <a href={linkOf(item)} aria-current={item === chosen || undefined}>
            {item.name}
          </a>
        ),
    },
    ...(kind.collection?.max.team === undefined ? [] : [owner]),
    ...tableColumns(kind, listColumnsOf(kind), items),
    {
      label: t('column.actions'),
      isActions: true,
      cell: (item) => (
        <>
          {buttons?.(item)}
          <ItemButtons kind={kind} item={item} controls={controls} />
        </>
      ),
    },
  ];
  const add = can(actionOf(kind, 'put')) && (
    <DialogButton label={addLabelOf(kind)}>
      <AddDialog kind={kind} controls={controls} others={items} />
    </DialogButton>
  );
  return (
    <>
      <Panel title={titleOf(kind)} badge={badge} isFlush actions={add}>
        {items.length === 0 ? (
          <Empty title={textOf(kind, commonTexts.none)}>
            <MessageText of={{ detail: textOf(kind, kind.purpose) }} />
          </Empty>
        ) : (
          <Table caption={titleOf(kind)} columns={columns} items={items} keyOf={pathOf} />
        )}
      </Panel>
      {chosen !== undefined && (
        <Panel title={pathOf(chosen)} isFlush>
          <ItemDetails kind={kind} item={chosen} />
        </Panel>
      )}
    </>
  );
}
