import { useItem } from '../../../store/resource.ts';
import { route, setQuery } from '../../../store/router.ts';
import { apiReferenceText } from '../../../text/api-reference-text.ts';
import { t } from '../../../text/text.ts';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { SearchField } from '../../../ui/search-field.tsx';
import { ApiOperationView } from './api-operation-view.tsx';
import { type ApiDocument, apiOperations } from './api-operations.ts';

/** Shows the API reference, from this host's OpenAPI document. */
export function ApiTab() {
  const search = route.value.query.get('q') ?? '';
  return (
    <ResourceView of={useItem('getOpenApi', {})}>
      {(document) => {
        const found = apiOperations(document as ApiDocument, location.origin).filter((one) =>
          `${one.summary} ${one.route} ${one.tags}`.toLowerCase().includes(search.toLowerCase()),
        );
        return (
          <Panel
            title="HTTP API"
            actions={<SearchField label={apiReferenceText('search')} value={search} onText={(q) => setQuery({ q })} />}
          >
            <p>{apiReferenceText('help')}</p>
            {found.length === 0 && <Empty title={t('filter.noResults')} />}
            {[...Map.groupBy(found, ({ tags }) => tags?.[0])].map(([tag, operations]) => (
              <section key={tag} class="api-group" lang="en">
                <h3>{tag}</h3>
                {operations.map((one) => (
                  <ApiOperationView key={one.route} operation={one} api={document as ApiDocument} />
                ))}
              </section>
            ))}
          </Panel>
        );
      }}
    </ResourceView>
  );
}
