import { connectionStringOf } from '../../../../protocol/data/database-engines.ts';
import type { Database } from '../../../../protocol/schemas/data/database.ts';
import type { DatabaseLink } from '../../../../protocol/schemas/data/database-link.ts';
import { linkTo } from '../../../store/link.ts';
import { useStack, useStacks } from '../../../store/lists.ts';
import { databaseText } from '../../../text/database-text.ts';
import { t } from '../../../text/text.ts';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ProblemBox } from '../../../ui/problem-box.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { type Column, Table, TwoLines } from '../../../ui/table.tsx';
import { DialogButton } from '../../stacks/builds/dialog-button.tsx';
import { databaseHref, linkKeyOf, nameOf, targetOf, useDatabases, useLinks } from './display.tsx';
import { LinkDialog, UnlinkDialog } from './link-dialogs.tsx';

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
  const columns: readonly Column<DatabaseLink>[] = [
    { label: databaseText('target'), cell: targetCell },
    { label: databaseText('variable'), cell: ({ env }) => <code>{env}</code> },
    actionsColumn(),
  ];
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

/** Links an existing database to a stack or to one of its apps. */
export function LinkButton({ stack }: { readonly stack: string }) {
  const { value: databases = [] } = useDatabases();
  return databases.length === 0 ? null : (
    <DialogButton permission="database.link" label={databaseText('link')}>
      <LinkDialog databases={databases} target={stack} suggestions={[]} />
    </DialogButton>
  );
}

/** The value of a link's variable. The password is never requested. */
const maskedValueOf = (database: Database, { forReads }: DatabaseLink): string =>
  connectionStringOf(database, '********', forReads === true && database.ha !== undefined);

/** Lists the variables that links give to a stack or to one app, if there are any. */
export function LinkedVariables({ stack, app }: { readonly stack: string; readonly app?: string }) {
  const { value = [], problem } = useLinks(stack);
  const { value: databases = [] } = useDatabases();
  const isPreview = useStack(stack).value?.preview !== undefined;
  const links = value.filter((link) => app === undefined || (link.app ?? app) === app);
  if (links.length === 0) return problem ? <ProblemBox problem={problem} /> : null;
  const columns: readonly Column<DatabaseLink>[] = [
    {
      label: databaseText('variable'),
      cell: (link) => {
        const database = databases.find((each) => nameOf(each) === nameOf(link.database));
        return (
          <TwoLines detail={database && <code class="wrap">{maskedValueOf(database, link)}</code>}>
            <code>{link.env}</code>
          </TwoLines>
        );
      },
    },
    {
      label: databaseText('database'),
      cell: ({ database }) => <a href={databaseHref(database)}>{nameOf(database)}</a>,
    },
    { label: databaseText('linkedTo'), cell: (link) => link.app ?? databaseText('wholeStack') },
    // A preview takes its links from its parent.
    ...(isPreview ? [] : [actionsColumn()]),
  ];
  return (
    <Panel title={databaseText('linkedVariables')} isFlush>
      <Table caption={databaseText('linkedVariables')} columns={columns} items={links} keyOf={linkKeyOf} />
    </Panel>
  );
}

/** Says which linked databases outlive a stack. With `removesOthers`, its own databases and all its links are removed. */
export function KeptDatabases({ stack, removesOthers }: { readonly stack: string; readonly removesOthers: boolean }) {
  const kept = useLinks(stack).value?.filter(({ database }) => !removesOthers || database.stack !== stack);
  const names = [...new Set(kept?.map(({ database }) => nameOf(database)))].join(', ');
  return names === '' ? null : <p class="note">{databaseText(removesOthers ? 'keptUnlinked' : 'kept', { names })}</p>;
}
