import { useState } from 'preact/hooks';
import type { LogForward } from '../../../../protocol/schemas/inspection/log-forward.ts';
import { call } from '../../../api/client.ts';
import { changesOf } from '../../../api/edit.ts';
import { useApps, useStacks } from '../../../store/lists.ts';
import { refresh } from '../../../store/resource.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';
import { changeOf, draftOf, type ForwardDraft, hasHeaders, isEncrypted, validate } from './forward-draft.ts';

/** Creates or edits a log forward. The header value is write-only. */
export function ForwardDialog({ forward }: { readonly forward?: LogForward }) {
  const [draft, setDraft] = useState(() => draftOf(forward));
  const set =
    <Field extends keyof ForwardDraft>(field: Field) =>
    (value: ForwardDraft[Field]): void =>
      setDraft((before) => ({ ...before, [field]: value }));
  const errors = validate(draft, forward);
  /** An empty field shows no error. */
  const error = (field: 'name' | 'url' | 'headerName' | 'caPem', text: string): string | undefined =>
    draft[field] !== '' && errors.has(field) ? text : undefined;
  return (
    <ActionDialog
      title={forward?.name ?? t('forward.add')}
      action={t('action.save')}
      canSubmit={errors.size === 0}
      onSubmit={async () => {
        const typed = changeOf(draft, forward);
        const body = forward === undefined ? typed : changesOf(forward, typed);
        await call('putLogForward', { params: { forward: draft.name }, body });
        refresh('listLogForwards');
      }}
    >
      <TextField
        label={t('form.name')}
        error={error('name', t('deploy.nameError'))}
        value={draft.name}
        isReadOnly={forward !== undefined}
        onText={set('name')}
      />
      <TextField
        label={t('forward.to')}
        hint={t('forward.urlHint')}
        error={error('url', t('form.invalid'))}
        placeholder="syslog+tls://logs.example.com:6514"
        value={draft.url}
        onText={set('url')}
      />
      <ScopeField scope={draft.scope} onScope={set('scope')} />
      {hasHeaders(draft.url) && (
        <>
          <TextField
            label={t('forward.headerName')}
            hint={t('forward.headerHint')}
            error={errors.has('headerName') ? t('forward.headerError') : undefined}
            value={draft.headerName}
            onText={set('headerName')}
          />
          {(draft.headerName !== '' || draft.headerValue !== '') && (
            <TextField
              label={t('forward.headerValue')}
              hint={t(forward?.hasSecret ? 'forward.secretKept' : 'forward.secretHint')}
              isSecret
              value={draft.headerValue}
              onText={set('headerValue')}
            />
          )}
        </>
      )}
      {isEncrypted(draft.url) && (
        <>
          <ChoiceField
            label={t('forward.certificate')}
            value={draft.isVerified ? 'yes' : 'no'}
            choices={[
              { value: 'yes', label: t('forward.verified') },
              { value: 'no', label: t('forward.unverified') },
            ]}
            onChoice={(value) => set('isVerified')(value === 'yes')}
          />
          <TextField
            label={t('forward.ca')}
            hint={t('forward.caHint')}
            error={error('caPem', t('forward.pemError'))}
            rows={3}
            value={draft.caPem}
            onText={set('caPem')}
          />
        </>
      )}
    </ActionDialog>
  );
}

/** Selects all apps, a stack or one app. A deleted stack or app stays selected until the user changes it. */
function ScopeField({ scope, onScope }: { readonly scope: string; readonly onScope: (scope: string) => void }) {
  const { value: stacks = [] } = useStacks();
  const { value: apps = [] } = useApps();
  const known = [...stacks.map(({ name }) => name), ...apps.map(({ stack, name }) => `${stack}/${name}`)].sort();
  const all = scope === '' || known.includes(scope) ? known : [scope, ...known];
  return (
    <ChoiceField
      label={t('forward.logs')}
      value={scope}
      choices={[
        { value: '', label: t('forward.all') },
        ...all.map((value) => ({ value, label: value.includes('/') ? value : t('forward.allOf', { stack: value }) })),
      ]}
      onChoice={onScope}
    />
  );
}
