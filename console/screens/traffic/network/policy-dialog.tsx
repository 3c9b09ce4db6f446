import type { ComponentChildren } from 'preact';
import { useId } from 'preact/hooks';
import type { Route } from '../../../../protocol/schemas/traffic/route.ts';
import type { RoutePolicy } from '../../../../protocol/schemas/traffic/route-policy.ts';
import { policyText } from '../../../text/policy-text.ts';
import { t } from '../../../text/text.ts';
import { ConfirmDialog } from '../../../ui/confirm-dialog.tsx';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { TextField } from '../../../ui/text-field.tsx';
import { controlOf, draftOf, type PolicyDraft, policyOf, type Rule, rules } from './policy-draft.ts';
import { RuleFields } from './rule-fields.tsx';
import { savePolicy } from './save-route.ts';
import { type Form, useForm } from './use-form.ts';
import '../../../style/policies.css';

interface PolicyDialogProps {
  readonly route: Route;
  /** The policy to edit. */
  readonly policy?: RoutePolicy;
  /** The only rule to show. It joins the policy that its path already has. */
  readonly rule?: Rule;
}

/** Adds a policy to a route, or edits one. */
export function PolicyDialog({ route, policy: before, rule: only }: PolicyDialogProps) {
  const form = useForm<PolicyDraft>({ ...draftOf(before ?? {}, route.stack), ...(only && { enabled: [only] }) });
  const { draft, errors } = form;
  const { policies = [] } = route.options ?? {};
  const { path } = policyOf(draft, { stack: route.stack, before, others: [] }).value;
  const joined = only && policies.find((each) => each.path === path?.toLowerCase() && each[only] === undefined);
  const context = { stack: route.stack, before, others: policies.filter((each) => each !== (before ?? joined)) };
  const fieldsOf = (rule: Rule) => <RuleFields rule={rule} form={form} route={route} context={context} />;
  return (
    <ActionDialog
      title={policyText(only ?? (before ? 'edit' : 'add'))}
      action={before ? t('action.save') : policyText('add')}
      onSubmit={() =>
        form.submit(
          policyOf(draft, context),
          (after) => savePolicy(route, before ?? joined, { ...joined, ...after }),
          ({ pointer, codedDetail }) => controlOf(pointer, codedDetail?.params.name, draft),
        )
      }
    >
      {only && <p class="muted">{policyText(`${only}Hint`)}</p>}
      <TextField
        label={policyText('path')}
        hint={policyText('pathHint', { example: `${route.path ?? ''}/admin` })}
        placeholder={policyText('wholeRoute')}
        {...form.bind('path')}
      />
      {errors.has('enabled') && (
        <p class="problem" role="alert">
          {errors.get('enabled')}
        </p>
      )}
      {only ? (
        <>
          {errors.has(`enabled/${only}`) && (
            <p class="problem" role="alert">
              {errors.get(`enabled/${only}`)}
            </p>
          )}
          <div class="form-grid">{fieldsOf(only)}</div>
        </>
      ) : (
        <div class="policy-rules">
          {rules.map((rule) => (
            <RuleSection key={rule} rule={rule} form={form}>
              {fieldsOf(rule)}
            </RuleSection>
          ))}
        </div>
      )}
      {before && (
        <div>
          <button
            type="button"
            class="danger"
            onClick={() => openDialog(() => <DeletePolicy route={route} policy={before} />)}
          >
            {policyText('delete')}
          </button>
        </div>
      )}
    </ActionDialog>
  );
}

/** Confirms the deletion of a policy. */
export const DeletePolicy = ({ route, policy }: { readonly route: Route; readonly policy: RoutePolicy }) => (
  <ConfirmDialog
    title={policy.path === undefined ? policyText('deleteWhole') : policyText('deleteTitle', { path: policy.path })}
    action={t('action.delete')}
    description={policyText('deleteDescription')}
    onSubmit={() => savePolicy(route, policy)}
  />
);

interface RuleSectionProps {
  readonly rule: Rule;
  readonly form: Form<PolicyDraft>;
  readonly children: ComponentChildren;
}

/** A checkbox that turns a rule on, above the rule's fields. */
function RuleSection({ rule, form: { draft, errors, change }, children }: RuleSectionProps) {
  const id = useId();
  const isOn = draft.enabled.includes(rule);
  const error = errors.get(`enabled/${rule}`);
  return (
    <fieldset aria-labelledby={`${id}-label`}>
      <input
        id={id}
        type="checkbox"
        checked={isOn}
        aria-invalid={error !== undefined}
        aria-describedby={`${id}-text`}
        onChange={() =>
          change({ enabled: isOn ? draft.enabled.filter((each) => each !== rule) : [...draft.enabled, rule] })
        }
      />
      <div class="field">
        <label id={`${id}-label`} for={id}>
          {policyText(rule)}
        </label>
        <span id={`${id}-text`}>
          {error !== undefined && <span class="error">{error}</span>}
          <span class="hint">{policyText(`${rule}Hint`)}</span>
        </span>
      </div>
      {isOn && <div class="form-grid">{children}</div>}
    </fieldset>
  );
}
