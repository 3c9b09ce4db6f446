import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { apiReferenceText } from '../../../text/api-reference-text.ts';
import { type ApiDocument, type ApiField, type ApiOperation, fieldsOf, typeOf } from './api-operations.ts';
import '../../../style/api-reference.css';

/** Shows one operation of the API reference: its example, parameters, request body and responses. */
export function ApiOperationView({ operation, api }: { readonly operation: ApiOperation; readonly api: ApiDocument }) {
  const { summary, route, description, command, parameters = [], body = {}, responses } = operation;
  const sections = [
    ['parameters', parameters.map((one) => ({ ...one, name: `${one.name} (${one.in})` }))],
    ['body', fieldsOf(body, api)],
    [
      'responses',
      Object.entries(responses).map(([status, { description, content = {} }]) => ({
        name: [status, ...Object.keys(content)].join(' '),
        description,
        schema: Object.values(content)[0]?.schema ?? {},
      })),
    ],
  ] as const;
  return (
    <Expandable
      summary={
        <>
          {summary} <code class="muted">{route}</code>
        </>
      }
    >
      <div class="column-tight api-operation">
        {description && <p>{description}</p>}
        <pre>{command}</pre>
        {sections.map(
          ([title, fields]) =>
            fields.length > 0 && (
              <div key={title}>
                <strong>{apiReferenceText(title)}</strong>
                <Fields fields={fields} api={api} />
              </div>
            ),
        )}
      </div>
    </Expandable>
  );
}

function Fields({ fields, api }: { readonly fields: readonly ApiField[]; readonly api: ApiDocument }) {
  return (
    <ul class="api-fields">
      {fields.map(({ name, required, description, schema }) => {
        const nested = fieldsOf(schema, api);
        const line = (
          <>
            <code>{name}</code> <code class="muted">{typeOf(schema)}</code>{' '}
            {required && <em>{apiReferenceText('required')}</em>} {description}
          </>
        );
        return (
          <li key={name}>
            {nested.length === 0 ? (
              line
            ) : (
              <Expandable summary={line}>
                <Fields fields={nested} api={api} />
              </Expandable>
            )}
          </li>
        );
      })}
    </ul>
  );
}

/** Renders its children only while it is open, because schemas are large and can be recursive. */
function Expandable({
  summary,
  children,
}: {
  readonly summary: ComponentChildren;
  readonly children: ComponentChildren;
}) {
  const [isOpen, setOpen] = useState(false);
  return (
    <details class="api-entry" onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>{summary}</summary>
      {isOpen && children}
    </details>
  );
}
