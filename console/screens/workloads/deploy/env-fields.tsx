import { editText } from '../../../text/edit-text.ts';
import { t } from '../../../text/text.ts';
import { Panel } from '../../../ui/panel.tsx';
import { VariablesTable } from '../../stacks/changes/variables-table.tsx';
import { listedOf } from './env-draft.ts';
import { errorAt, type FieldsProps } from './form-fields.tsx';

/** Edits the environment variables of the main container. */
export function EnvFields({
  form: { env },
  errors,
  unparsed,
  wasSubmitted,
  onChange,
  isReadOnly,
}: FieldsProps & { readonly isReadOnly?: boolean }) {
  const isImporting = wasSubmitted && unparsed.has('env') && env.importText;
  const error = isImporting ? editText('finishImport') : errorAt(errors, '/spec/env');
  return (
    <Panel title={t('deploy.env')}>
      <div class="field">
        <VariablesTable
          listed={listedOf(env)}
          edits={env}
          onChange={isReadOnly ? undefined : (edits) => onChange({ env: { ...env, ...edits } })}
        />
        {error !== undefined && <span class="error">{error}</span>}
      </div>
    </Panel>
  );
}
