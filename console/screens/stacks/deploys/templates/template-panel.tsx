import type { InstalledTemplate } from '../../../../../protocol/schemas/stacks/template.ts';
import { linkTo } from '../../../../store/link.ts';
import { useList } from '../../../../store/resource.ts';
import { templateText } from '../../../../text/template-text.ts';
import { FeatureLabel } from '../../../../ui/feature-label.tsx';
import { IfAllowed } from '../../../../ui/if-allowed.tsx';
import { Panel } from '../../../../ui/panel.tsx';
import { useSource } from '../source/use-stack-edits.ts';

/** Names the template of a stack, if it has one, and offers its current version. */
export function TemplatePanel({ stack }: { readonly stack: string }) {
  const template = useSource(stack).value?.template;
  return template === undefined ? null : <Installed stack={stack} template={template} />;
}

function Installed({ stack, template }: { readonly stack: string; readonly template: InstalledTemplate }) {
  const { value } = useList('listTemplates', {
    query: { search: template.id },
    topics: ['apps'],
    keyOf: ({ id }) => id,
  });
  const current = value?.find(({ id }) => id === template.id);
  const hasUpdate = current !== undefined && current.digest !== template.digest;
  const actions = (
    <IfAllowed permission="stack.deploy">
      <div class="row">
        <a href={linkTo(['stacks', stack, 'variables'])}>{templateText('showValues')}</a>
        {hasUpdate && (
          <a class="button" href={linkTo(['templates', current.library, current.name], { stack })}>
            {templateText('reviewUpdate')}
          </a>
        )}
      </div>
    </IfAllowed>
  );
  return (
    <Panel title={templateText('template')} badge={<FeatureLabel of="templates" />} actions={actions}>
      <p class="wrap">
        <code>{template.id}</code>{' '}
        {value && templateText(hasUpdate ? 'hasUpdate' : current ? 'isCurrent' : 'isUnlisted')}
      </p>
    </Panel>
  );
}
