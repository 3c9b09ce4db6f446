import type { Database } from '../../../../protocol/schemas/data/database.ts';
import type { DatabaseLink } from '../../../../protocol/schemas/data/database-link.ts';
import { linkTo } from '../../../store/link.ts';
import { useStacks } from '../../../store/lists.ts';
import { databaseText } from '../../../text/database-text.ts';
import { t } from '../../../text/text.ts';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { DialogButton } from '../../stacks/builds/dialog-button.tsx';
import {
  DatabaseStatus,
  databaseHref,
  engineOf,
  linkKeyOf,
  nameOf,
  targetOf,
  useDatabases,
  useLinks,
} from './display.tsx';
import { LinkDialog, UnlinkDialog } from './link-dialogs.tsx';

const variableColumn = (): Column<DatabaseLink> => ({
  label: databaseText('variable'),
  cell: ({ env }) => <code>{env}</code>,
});

const actionsColumn = (): Column<DatabaseLink> => ({
  label: t('column.actions'),
  isActions: true,
  cell: (link) => (
    <DialogButton permission="database.unlink" label={databaseText('unlink')}>
      <UnlinkDialog link={link} />
    </DialogButton>
  ),
});

/** Lists the stacks and apps that are linked to a database. */
export function DatabaseLinksPanel({ database }: { readonly database: Database }) {
  const result = useLinks();
  const { value: stacks = [] } = useStacks();
  const targetCell = (link: DatabaseLink) => {
    const { stack, app } = link;
    if (app === undefined && stacks.every(({ name }) => name !== stack)) return stack;
    return <a href={linkTo(app ? ['apps', stack, app] : ['stacks', stack])}>{targetOf(link)}</a>;
  };
  const columns = [{ label: databaseText('target'), cell: targetCell }, variableColumn(), actionsColumn()];
  const add = (
    <DialogButton permission="database.link" label={databaseText('link')}>
      <LinkDialog databases={[database]} target={database.stack} suggestions={stacks.map(({ name }) => name)} />
    </DialogButton>
  );
  return (
    <Panel title={databaseText('links')} isFlush actions={add}>
      <ResourceView of={result}>
        {(all) => {
          const links = all.filter((link) => nameOf(link.database) === nameOf(database));
          if (links.length === 0)
            return <Empty title={databaseText('noLinks')}>{databaseText('noLinksDescription')}</Empty>;
          return <Table caption={databaseText('links')} columns={columns} items={links} keyOf={linkKeyOf} />;
        }}
      </ResourceView>
    </Panel>
  );
}

/** Lists the databases that are linked to a stack or its apps. It is hidden if the stack has none. */
export function StackDatabasesPanel({ stack, isPreview }: { readonly stack: string; readonly isPreview: boolean }) {
  const { value: links = [] } = useLinks(stack);
  return links.length === 0 ? null : <LinkedDatabases stack={stack} isPreview={isPreview} links={links} />;
}

function LinkedDatabases({
  stack,
  isPreview,
  links,
}: {
  readonly stack: string;
  readonly isPreview: boolean;
  readonly links: readonly DatabaseLink[];
}) {
  const { value: databases = [] } = useDatabases();
  const of = (link: DatabaseLink) => databases.filter((each) => nameOf(each) === nameOf(link.database));
  const columns: readonly Column<DatabaseLink>[] = [
    {
      label: databaseText('database'),
      cell: ({ database }) => <a href={databaseHref(database)}>{nameOf(database)}</a>,
    },
    {
      label: t('column.state'),
      cell: (link) => of(link).map((database) => <DatabaseStatus key={database.name} of={database} />),
    },
    { label: databaseText('engine'), cell: (link) => of(link).map(engineOf) },
    { label: databaseText('linkedTo'), cell: targetOf },
    variableColumn(),
    // A preview takes its links from its parent.
    ...(isPreview ? [] : [actionsColumn()]),
  ];
  const add = !isPreview && databases.length > 0 && (
    <DialogButton permission="database.link" label={databaseText('link')}>
      <LinkDialog databases={databases} target={stack} suggestions={[]} />
    </DialogButton>
  );
  return (
    <Panel title={databaseText('linked')} isFlush actions={add}>
      <Table caption={databaseText('linked')} columns={columns} items={links} keyOf={linkKeyOf} />
    </Panel>
  );
}

/** Says which linked databases outlive a stack. With `removesOthers`, its own databases and all its links are removed. */
export function KeptDatabases({ stack, removesOthers }: { readonly stack: string; readonly removesOthers: boolean }) {
  const kept = useLinks(stack).value?.filter(({ database }) => !removesOthers || database.stack !== stack);
  const names = [...new Set(kept?.map(({ database }) => nameOf(database)))].join(', ');
  return names === '' ? null : <p class="note">{databaseText(removesOthers ? 'keptUnlinked' : 'kept', { names })}</p>;
}
