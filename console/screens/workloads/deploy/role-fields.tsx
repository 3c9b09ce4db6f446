import { limits } from '../../../../protocol/limits.ts';
import { roleCheckKinds } from '../../../../protocol/workloads/role-settings.ts';
import type { MessageKey } from '../../../text/messages.ts';
import { t } from '../../../text/text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { Collapsible } from '../../../ui/collapsible.tsx';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';
import { QuantityField } from '../fields/quantity-field.tsx';
import { errorAt, type FieldsProps } from './form-fields.tsx';
import { type RoleDraft, roleDraftOf } from './role-draft.ts';

/** Edits the role checks. */
export function RoleFields({ form: { roles }, errors, wasSubmitted, onChange }: FieldsProps) {
  const add = () =>
    onChange({ roles: [...roles, roleDraftOf({ name: roles.length === 0 ? 'primary' : '' }, `new-${Date.now()}`)] });
  return (
    <Collapsible
      title={t('replicaRole.many')}
      summary={roles.map(({ name }) => name).join(' · ') || t('extras.none')}
      hasError={wasSubmitted && errorAt(errors, '/spec/roles') !== undefined}
    >
      <div class="column">
        <p class="note wrap">{t('replicaRole.hint')}</p>
        {roles.map((draft, index) => (
          <OneRole
            key={draft.key}
            draft={draft}
            errorOf={(text, pointer) =>
              text === '' && !wasSubmitted ? undefined : errorAt(errors, `/spec/roles/${index}/${pointer}`)
            }
            onChange={(to) => onChange({ roles: roles.with(index, { ...draft, ...to }) })}
            onRemove={() => onChange({ roles: roles.toSpliced(index, 1) })}
          />
        ))}
        <div class="row">
          <button type="button" disabled={roles.length >= limits.roles} onClick={add}>
            {t('replicaRole.add')}
          </button>
        </div>
      </div>
    </Collapsible>
  );
}

interface OneRoleProps {
  readonly draft: RoleDraft;
  readonly errorOf: (text: string, pointer: string) => string | undefined;
  readonly onChange: (to: Partial<RoleDraft>) => void;
  readonly onRemove: () => void;
}

function OneRole({ draft, errorOf, onChange, onRemove }: OneRoleProps) {
  const { kind } = draft;
  const field = (name: 'name' | 'port' | 'path' | 'command', pointer: string, label: MessageKey, hint: MessageKey) => (
    <TextField
      label={t(label)}
      hint={t(hint)}
      error={errorOf(draft[name], pointer)}
      value={draft[name]}
      rows={name === 'command' ? 3 : 1}
      isWide={name === 'command'}
      onText={(text) => onChange({ [name]: text })}
    />
  );
  return (
    <fieldset class="file">
      <legend>{t('replicaRole.one')}</legend>
      <div class="form-grid">
        {field('name', 'name', 'form.name', 'replicaRole.nameHint')}
        <ChoiceField
          label={t('replicaRole.check')}
          value={kind}
          choices={roleCheckKinds.map((value) => ({ value, label: t(`deploy.health.${value}`) }))}
          onChoice={(value) => onChange({ kind: roleCheckKinds.find((each) => each === value) ?? kind })}
        />
        {kind !== 'command' && field('port', `${kind}/port`, 'deploy.healthPort', 'deploy.healthPortHint')}
        {kind === 'http' && field('path', 'http/path', 'deploy.healthPath', 'deploy.healthPathHint')}
        {kind === 'command' && field('command', 'command', 'deploy.healthCommand', 'replicaRole.commandHint')}
        <QuantityField
          unit="duration"
          label={t('deploy.healthInterval')}
          hint={t('replicaRole.intervalHint')}
          error={errorOf(draft.interval, 'intervalMs')}
          value={draft.interval}
          onText={(interval) => onChange({ interval })}
        />
      </div>
      <CheckField
        label={t('replicaRole.shared')}
        isChecked={draft.isShared}
        onCheck={(isShared) => onChange({ isShared })}
      />
      <CheckField
        label={t('replicaRole.default')}
        isChecked={draft.isDefault}
        onCheck={(isDefault) => onChange({ isDefault })}
      />
      <button type="button" class="quiet" onClick={onRemove}>
        {t('replicaRole.remove')}
      </button>
    </fieldset>
  );
}
