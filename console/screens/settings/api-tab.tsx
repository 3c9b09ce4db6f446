import { useItem } from '../../store/resource.ts';
import { route, setQuery } from '../../store/router.ts';
import { apiReferenceText } from '../../text/api-reference-text.ts';
import { t } from '../../text/text.ts';
import { Empty, Facts, Panel } from '../../ui/panel.tsx';
import { ResourceView } from '../../ui/resource-view.tsx';
import { SearchField } from '../../ui/search-field.tsx';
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
            {found.map((one) => (
              <details key={one.route} class="fold" lang="en">
                <summary>
                  {one.summary} <code class="wrap small">{one.route}</code>
                </summary>
                <div class="stack">
                  {one.description && <p>{one.description}</p>}
                  <code class="wrap">{one.command}</code>
                  <Facts
                    facts={[
                      ...(one.parameters ?? []).map(
                        (field) => [`${field.name} (${field.in})`, field.description ?? field.schema.type] as const,
                      ),
                      ...Object.entries(one.schema?.properties ?? {}).map(
                        ([name, field]) =>
                          [
                            `${name} (${apiReferenceText('body')})`,
                            field.description ?? field.type ?? field.$ref?.split('/').at(-1),
                          ] as const,
                      ),
                    ]}
                  />
                </div>
              </details>
            ))}
          </Panel>
        );
      }}
    </ResourceView>
  );
}
