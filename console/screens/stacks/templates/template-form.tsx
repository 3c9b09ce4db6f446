import { useState } from 'preact/hooks';
import { isName } from '../../../../protocol/names.ts';
import { isDnsName } from '../../../../protocol/route-syntax.ts';
import type { StackRequest } from '../../../../protocol/schemas/stack.ts';
import type { Template, TemplateSite, TemplateVariable } from '../../../../protocol/schemas/template.ts';
import { mainSitesOf } from '../../../../protocol/templates/main-sites.ts';
import { linkTo } from '../../../store/link.ts';
import { useStacks } from '../../../store/lists.ts';
import { useOnce } from '../../../store/resource.ts';
import { stackText } from '../../../text/stack-text.ts';
import { templateText } from '../../../text/template-text.ts';
import { t } from '../../../text/text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Facts, PageHead, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { TextField } from '../../../ui/text-field.tsx';
import { reviewSource } from '../review.ts';
import { ReviewDialog } from '../review-dialog.tsx';

interface TemplateFormProps {
  readonly catalog: string;
  readonly template: string;
  /** The stack to update. It is empty for a new one. */
  readonly stack: string;
}

type Texts = ReadonlyMap<string, string>;

const titleOf = (id: string, name: string) => templateText(name === '' ? 'install' : 'update', { id, name });
const routeOf = ({ service, port }: TemplateSite, host: string): string => `${service}=${host}:${port}`;

/** Asks for the name, the host names and the variables of a template, and deploys it after the user has seen its plan. */
export function TemplateForm({ catalog, template, stack }: TemplateFormProps) {
  const result = useOnce('getTemplate', { params: { catalog, template } });
  return (
    <>
      <PageHead
        crumbs={<a href={linkTo(['templates'])}>{templateText('templates')}</a>}
        title={titleOf(`${catalog}/${template}`, stack)}
      />
      <ResourceView of={result}>{(loaded) => <Form template={loaded} stack={stack} />}</ResourceView>
    </>
  );
}

function Form({ template, stack }: { readonly template: Template; readonly stack: string }) {
  const { id, text, variables } = template;
  const [name, setName] = useState(stack || template.name.replace(/[._]/g, '-'));
  const [hosts, setHosts] = useState<Texts>(new Map());
  const [values, setValues] = useState<Texts>(new Map());
  const [options, setOptions] = useState({ autoPorts: false, prune: false });
  const isTaken = useStacks().value?.some((each) => each.name === name) ?? false;
  const sites = mainSitesOf(template.sites);
  const ofKind = (kind: TemplateVariable['kind']) => variables.filter((each) => each.kind === kind);
  const isValidHost = (host = '') => host === '' || isDnsName(host);
  const isComplete = isTaken || ofKind('required').every((each) => values.get(each.name));

  const review = (event: Event): void => {
    event.preventDefault();
    const routes = sites.flatMap((site) => (hosts.get(site.name) ? routeOf(site, hosts.get(site.name) ?? '') : []));
    const set = Object.fromEntries([...values].filter(([, value]) => value !== ''));
    const body: StackRequest = { template: { id, text }, compose: { routes, set }, ...options };
    openDialog(() => <ReviewDialog title={titleOf(id, stack)} load={() => reviewSource(name, body)} />);
  };
  const fieldOf = (variable: TemplateVariable) => {
    const state = isTaken ? templateText('kept') : variable.kind === 'required' && templateText('required');
    return (
      <TextField
        key={variable.name}
        label={variable.name}
        hint={[state, variable.description].filter(Boolean).join(' ') || undefined}
        placeholder={isTaken ? '' : (variable.default ?? '')}
        isSecret={/pass|secret|token/i.test(variable.name)}
        value={values.get(variable.name) ?? ''}
        onText={(value) => setValues(new Map(values).set(variable.name, value))}
      />
    );
  };
  const [optional, generated] = [ofKind('optional'), ofKind('generated').map((each) => each.name)];
  return (
    <form class="deploy" onSubmit={review}>
      <div class="stack">
        <Panel title={stackText('one')}>
          <div class="stack">
            <TextField
              label={t('form.name')}
              error={name === '' || isName(name) ? undefined : t('deploy.nameError')}
              isReadOnly={stack !== ''}
              value={name}
              onText={setName}
            />
            {stack === '' && isTaken && <p class="note">{templateText('nameTaken')}</p>}
            {sites.map((site) => (
              <TextField
                key={site.name}
                label={templateText('hostName', { service: site.service, port: String(site.port) })}
                hint={templateText(isTaken ? 'hostNameKept' : 'hostNameHint')}
                error={isValidHost(hosts.get(site.name)) ? undefined : templateText('hostNameError')}
                value={hosts.get(site.name) ?? ''}
                onText={(host) => setHosts(new Map(hosts).set(site.name, host.trim().toLowerCase()))}
              />
            ))}
            {ofKind('required').map(fieldOf)}
            {generated.length > 0 && (
              <p class="muted wrap">{templateText('generated', { names: generated.join(', ') })}</p>
            )}
            {(isTaken ? (['autoPorts', 'prune'] as const) : (['autoPorts'] as const)).map((option) => (
              <CheckField
                key={option}
                label={stackText(option)}
                isChecked={options[option]}
                onCheck={(isChecked) => setOptions({ ...options, [option]: isChecked })}
              />
            ))}
          </div>
        </Panel>
        {optional.length > 0 && (
          <Panel title={templateText('optional')}>
            <div class="stack">{optional.map(fieldOf)}</div>
          </Panel>
        )}
      </div>
      <aside class="stack">
        <About template={template} />
        <IfAllowed permission="stack.deploy">
          <button
            type="submit"
            class="primary"
            disabled={!isName(name) || !isComplete || ![...hosts.values()].every(isValidHost)}
          >
            {stackText('plan')}
          </button>
        </IfAllowed>
      </aside>
    </form>
  );
}

const About = ({ template: { description, documentation, services, text } }: { readonly template: Template }) => (
  <Panel
    title={templateText('template')}
    actions={
      documentation && (
        <a href={documentation} target="_blank" rel="noopener noreferrer">
          {templateText('documentation')}
        </a>
      )
    }
  >
    <div class="stack-tight">
      <p class="wrap">{description}</p>
      <Facts facts={services.map(({ name, image }) => [name, image])} />
      <details>
        <summary>{templateText('file')}</summary>
        <pre class="source-file">{text}</pre>
      </details>
    </div>
  </Panel>
);
