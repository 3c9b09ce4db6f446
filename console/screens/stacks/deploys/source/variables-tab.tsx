import type { Stack } from '../../../../../protocol/schemas/stacks/stack.ts';
import type { StackExport, StackVariable } from '../../../../../protocol/schemas/stacks/stack-source.ts';
import type { InstalledTemplate } from '../../../../../protocol/schemas/stacks/template.ts';
import { call } from '../../../../api/client.ts';
import { can } from '../../../../store/permissions.ts';
import { editText } from '../../../../text/edit-text.ts';
import { sourceText } from '../../../../text/source-text.ts';
import { stackText } from '../../../../text/stack-text.ts';
import { templateText } from '../../../../text/template-text.ts';
import { Panel } from '../../../../ui/panel.tsx';
import { ResourceView } from '../../../../ui/resource-view.tsx';
import { VariablesTable } from '../../changes/variables-table.tsx';
import { openReview } from './stack-changes-bar.tsx';
import { countOf } from './stack-edits.ts';
import { useSource, useStackEdits } from './use-stack-edits.ts';

/** Edits the variables of a stack. A user who may not deploy sees only their names. */
export function VariablesTab({ stack }: { readonly stack: Stack }) {
  return (
    <ResourceView of={useSource(stack.name)}>{(source) => <Variables stack={stack} source={source} />}</ResourceView>
  );
}

const describe = ({ origin, isUsed, isSecret, isPending }: StackVariable): string =>
  [
    isPending ? sourceText('pending') : origin === 'unset' ? [] : sourceText(`origin.${origin}`),
    isUsed || isPending ? [] : sourceText('unused'),
    isSecret ? sourceText('secretValue') : [],
  ]
    .flat()
    .join(' ');

function describeIn(template: InstalledTemplate | undefined, variable: StackVariable): string {
  const { kind, description } = template?.variables.find(({ name }) => name === variable.name) ?? {};
  const isFilled = (kind === 'generated' || kind === 'url') && variable.isUsed && !variable.isPending;
  return [description, isFilled ? templateText(`kind.${kind}`) : describe(variable)].filter(Boolean).join(' · ');
}

function Variables({ stack, source }: { readonly stack: Stack; readonly source: StackExport }) {
  const { name: stackName, git, hasSource } = stack;
  const { edits, setEdits } = useStackEdits(stackName, source);
  const canEdit = can('stack.deploy');
  const missing =
    git?.push?.missingVariables?.filter((name) => source.variables.every((each) => each.name !== name)) ?? [];
  const variables = [
    ...missing.map((name): StackVariable => ({ name, origin: 'unset', isUsed: true })),
    ...source.variables,
  ];
  const listed = variables.map((each) => ({
    name: each.name,
    hint: describeIn(source.template, each),
    isUnset: each.origin === 'unset',
    // The next push would bring back what a repository's env file has.
    isKept: git !== undefined && each.origin === 'file',
  }));
  // The values stay out of the resource cache: each read is audited, and they must not outlive this tab.
  const loadValues = async () =>
    new Map(
      (await call('getStackValues', { params: { stack: stackName } })).variables.map(({ name, value }) => [
        name,
        value,
      ]),
    );
  const hasSaved = variables.some(({ isPending }) => isPending);
  return (
    <Panel title={stackText('variables')}>
      <div class="column">
        {canEdit && hasSaved && countOf(edits) === 0 && (hasSource || git) && (
          <div class="note row">
            <span class="grow">{editText('saved')}</span>
            <button type="button" onClick={() => openReview(stack, edits)}>
              {editText('review')}
            </button>
          </div>
        )}
        <VariablesTable
          // Revealed values are outdated after a deploy or a save.
          key={JSON.stringify([source.deploy, source.variables])}
          listed={listed}
          edits={edits.variables}
          onChange={canEdit ? (next) => setEdits({ ...edits, variables: next }) : undefined}
          loadValues={canEdit ? loadValues : undefined}
        />
        {canEdit && <p class="muted small">{sourceText('variablesHint')}</p>}
      </div>
    </Panel>
  );
}
