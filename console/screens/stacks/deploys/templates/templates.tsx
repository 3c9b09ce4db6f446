import { useState } from 'preact/hooks';
import { databaseEngines, findEngine } from '../../../../../protocol/data/database-engines.ts';
import type { Problem } from '../../../../../protocol/schemas/foundation/common.ts';
import type { TemplateSummary } from '../../../../../protocol/schemas/stacks/template.ts';
import { templateLibraries } from '../../../../../protocol/schemas/stacks/template.ts';
import { matchesSearch } from '../../../../../protocol/templates/matches-search.ts';
import { problemOf } from '../../../../api/problem.ts';
import { linkTo } from '../../../../store/link.ts';
import { refresh, useItem, useList } from '../../../../store/resource.ts';
import { route, setQuery } from '../../../../store/router.ts';
import { templateText } from '../../../../text/template-text.ts';
import { t } from '../../../../text/text.ts';
import { ActionDialog } from '../../../../ui/dialog.tsx';
import { FeatureLabel } from '../../../../ui/feature-label.tsx';
import { IfAllowed } from '../../../../ui/if-allowed.tsx';
import { Empty } from '../../../../ui/panel.tsx';
import { ProblemBox } from '../../../../ui/problem-box.tsx';
import { ResourceView } from '../../../../ui/resource-view.tsx';
import { SearchChoice, SearchField } from '../../../../ui/search-field.tsx';
import { resources } from '../../../foundation/resources/item-dialogs.tsx';
import { ResourcePanel } from '../../../foundation/resources/resource-panel.tsx';
import { DialogButton } from '../../builds/dialog-button.tsx';
import { NewHead } from '../../new/new-parts.tsx';
import { TemplateForm } from './template-form.tsx';
import '../../../../style/stacks.css';

/** Shows the list of templates, or the form of one. */
export function TemplateScreens({ library, name }: Readonly<Record<'library' | 'name', string | undefined>>) {
  if (library !== undefined && name !== undefined)
    return <TemplateForm library={library} template={name} stack={route.value.query.get('stack') ?? ''} />;
  return (
    <>
      <NewHead title={templateText('fromTemplate')} />
      <div class="column">
        <TemplateGallery shownMax={99} />
        <IfAllowed permission="template-library.put">
          <ResourcePanel kind={templateLibraries} buttons={({ name }) => <UpdateButton name={name} />} />
        </IfAllowed>
      </div>
    </>
  );
}

const UpdateButton = ({ name }: { readonly name: string }) => (
  <DialogButton permission="template-library.put" label={templateText('updateLibrary')}>
    <ActionDialog
      title={templateText('updateTitle', { name })}
      action={templateText('updateLibrary')}
      onSubmit={() => resources.put(templateLibraries, { name }, {})}
    >
      <p>{templateText('updateHint')}</p>
    </ActionDialog>
  </DialogButton>
);

const COOLIFY = { name: 'coolify', url: 'https://github.com/coollabsio/coolify.git' };

/** Offers to add Coolify's catalog as a library, unless the mesh has it or a library of that name. */
function CoolifyOffer() {
  const libraries = useItem('listTemplateLibraries', { topics: ['apps'] }).value?.items;
  const [isBusy, setBusy] = useState(false);
  const [problem, setProblem] = useState<Problem>();
  if (libraries?.every(({ name, url }) => name !== COOLIFY.name && !url.includes('coollabsio/coolify')) !== true)
    return null;
  const add = async () => {
    setBusy(true);
    setProblem(undefined);
    try {
      await resources.put(templateLibraries, { name: COOLIFY.name }, { url: COOLIFY.url });
      refresh('listTemplateLibraries');
      refresh('listTemplates');
    } catch (error) {
      setProblem(problemOf(error));
    } finally {
      setBusy(false);
    }
  };
  return (
    <>
      <div class="note row spread">
        <span>{templateText('coolifyHint')}</span>
        <button type="button" disabled={isBusy} onClick={add}>
          {isBusy ? t('state.working') : templateText('addCoolify')}
        </button>
      </div>
      {problem && <ProblemBox problem={problem} />}
    </>
  );
}

/** Shows the templates that match a search, as links to their forms. */
export function TemplateGallery({ shownMax }: { readonly shownMax: number }) {
  const result = useList('listTemplates', { topics: ['apps'], keyOf: ({ id }) => id });
  const [search, category] = [route.value.query.get('q') ?? '', route.value.query.get('category') ?? ''];
  const categories = [...new Set(result.value?.flatMap((each) => each.category ?? []))].sort();
  const engine = findEngine(search);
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
    <section class="column gallery" aria-label={templateText('templates')}>
      <div class="row spread">
        <h2 class="section-title">{templateText('templates')}</h2>
        <FeatureLabel of="templates" />
        {filters}
      </div>
      <IfAllowed permission="template-library.put">
        <CoolifyOffer />
      </IfAllowed>
      {engine !== undefined && (
        <IfAllowed permission="database.create">
          <p class="note">
            <a href={linkTo(['new', 'database'], { engine })}>
              {templateText('createDatabase', { engine: databaseEngines[engine].label })}
            </a>
          </p>
        </IfAllowed>
      )}
      <ResourceView of={result}>
        {(all) => {
          const found = all.filter((each) => matchesSearch(each, search) && ['', each.category].includes(category));
          if (found.length === 0) return <Empty title={templateText('noMatch')}>{templateText('noMatchHint')}</Empty>;
          return (
            <>
              <ul class="card-grid">
                {found.slice(0, shownMax).map((template) => (
                  <TemplateCard key={template.id} {...template} />
                ))}
              </ul>
              {found.length > shownMax && (
                <p class="muted">{templateText('more', { count: found.length - shownMax })}</p>
              )}
            </>
          );
        }}
      </ResourceView>
    </section>
  );
}

const TemplateCard = ({ library, name, category, description }: TemplateSummary) => (
  <li class="card">
    <div class="card-head">
      <span class="icon-box" aria-hidden="true">
        {name.slice(0, 1)}
      </span>
      <a class="card-link truncate" href={linkTo(['new', 'template', library, name])}>
        {name}
      </a>
      <span class="muted small truncate">{[category, library].filter(Boolean).join(' · ')}</span>
    </div>
    <p class="muted">{description}</p>
  </li>
);
