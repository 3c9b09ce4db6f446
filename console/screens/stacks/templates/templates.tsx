import type { TemplateSummary } from '../../../../protocol/schemas/template.ts';
import { matchesSearch } from '../../../../protocol/templates/matches-search.ts';
import { linkTo } from '../../../store/link.ts';
import { useList } from '../../../store/resource.ts';
import { route, setQuery } from '../../../store/router.ts';
import { templateText } from '../../../text/template-text.ts';
import { t } from '../../../text/text.ts';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Empty, PageHead, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { SearchChoice, SearchField } from '../../../ui/search-field.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { CatalogsPanel } from './catalogs-panel.tsx';
import { TemplateForm } from './template-form.tsx';
import '../../../style/stacks.css';

const SHOWN_MAX = 100;

/** Shows `#/templates`, or the form of `#/templates/CATALOG/NAME`. */
export function TemplateScreens() {
  const [, catalog, name] = route.value.parts;
  if (catalog !== undefined && name !== undefined)
    return <TemplateForm catalog={catalog} template={name} stack={route.value.query.get('stack') ?? ''} />;
  return (
    <>
      <PageHead crumbs={<a href={linkTo(['stacks'])}>{t('nav.stacks')}</a>} title={templateText('templates')} />
      <div class="stack">
        <Picker />
        <IfAllowed permission="template-catalog.put">
          <CatalogsPanel />
        </IfAllowed>
      </div>
    </>
  );
}

function Picker() {
  const result = useList('listTemplates', { topics: ['apps'], keyOf: ({ id }) => id });
  const [search, category] = [route.value.query.get('q') ?? '', route.value.query.get('category') ?? ''];
  const categories = [...new Set(result.value?.flatMap((each) => each.category ?? []))].sort();
  const columns: readonly Column<TemplateSummary>[] = [
    { label: t('form.name'), cell: ({ catalog, name }) => <a href={linkTo(['templates', catalog, name])}>{name}</a> },
    { label: templateText('description'), cell: ({ description }) => <span class="template-text">{description}</span> },
    { label: templateText('category'), cell: (each) => each.category },
    { label: templateText('catalog'), cell: ({ catalog }) => catalog },
  ];
  const filters = (
    <div class="row">
      <SearchField label={templateText('search')} value={search} onText={(q) => setQuery({ q })} />
      <SearchChoice
        label={templateText('category')}
        all={templateText('allCategories')}
        value={category}
        options={categories.map((each) => [each, each])}
        onChoice={(chosen) => setQuery({ category: chosen })}
      />
    </div>
  );
  return (
    <Panel title={templateText('fromTemplate')} actions={filters} isFlush>
      <ResourceView of={result}>
        {(all) => {
          const found = all.filter((each) => matchesSearch(each, search) && ['', each.category].includes(category));
          if (found.length === 0) return <Empty title={templateText('noMatch')}>{templateText('noMatchHint')}</Empty>;
          return (
            <>
              <Table
                caption={templateText('templates')}
                columns={columns}
                items={found.slice(0, SHOWN_MAX)}
                keyOf={({ id }) => id}
              />
              {found.length > SHOWN_MAX && (
                <p class="panel-body muted">{templateText('more', { count: found.length - SHOWN_MAX })}</p>
              )}
            </>
          );
        }}
      </ResourceView>
    </Panel>
  );
}
