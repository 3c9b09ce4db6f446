import { isName } from '../../../../protocol/foundation/names.ts';
import type { Problem } from '../../../../protocol/schemas/foundation/common.ts';
import type { BuildDefinition } from '../../../../protocol/schemas/stacks/build-definition.ts';
import {
  type BuildSettings,
  hasNewToken,
  SETTING_EXAMPLES,
  settingAt,
  settingErrors,
  settingsOf,
  specOf,
  unreadableSettings,
} from '../../../../protocol/stacks/build-settings.ts';
import { type DefinitionName, queueName } from '../../../../protocol/stacks/build-summary.ts';
import { call } from '../../../api/client.ts';
import { unlessMissing } from '../../../api/problem.ts';
import { buildText } from '../../../text/build-text.ts';
import { detailText, t } from '../../../text/text.ts';

/** The values of the form. `token` is a new access token, which is stored as a secret. */
export type Draft = BuildSettings & DefinitionName & { readonly token: string };

export type DraftErrors = Partial<Record<keyof Draft, string>>;

/** A definition as it was when the form opened. */
export interface Original {
  readonly definition: BuildDefinition;
  readonly etag: string;
}

export const draftOf = (before?: BuildDefinition): Draft => ({
  ...settingsOf(before?.spec),
  stack: before?.stack ?? '',
  definition: before?.name ?? '',
  token: '',
});

export const tokenSecretName = ({ definition }: Draft): string => `${definition}-git-token`;

/** Finds the fields that cannot be parsed. */
export const parseErrors = (settings: Partial<BuildSettings>): DraftErrors =>
  Object.fromEntries(
    unreadableSettings(settings).map((name) => [name, buildText('example', { example: SETTING_EXAMPLES[name] })]),
  );

/** Finds the errors that need no request. */
export function checkDraft(draft: Draft): DraftErrors {
  const errors = parseErrors(draft);
  for (const name of ['stack', 'definition'] as const) if (!isName(draft[name])) errors[name] = t('deploy.nameError');
  if (draft.git === '') errors.git = buildText('required');
  if (draft.recipe === 'script' && draft.baseImage === '') errors.baseImage = buildText('required');
  if (hasNewToken(draft) && draft.token === '') errors.token = buildText('required');
  return errors;
}

/** Assigns the field errors of an API problem to the form's fields. */
export const errorsIn = (problem: Problem): DraftErrors =>
  Object.fromEntries(settingErrors(problem).map((error) => [settingAt(error.pointer), detailText(error)]));

/** Saves a valid draft. Returns false if a new definition's name is taken. @throws ApiProblem */
export async function saveDraft(draft: Draft, original?: Original): Promise<boolean> {
  const { stack, definition } = draft;
  const params = { stack, definition };
  if (original === undefined && (await unlessMissing(call('getBuildDefinition', { params })))) return false;
  const authSecret = hasNewToken(draft) ? tokenSecretName(draft) : draft.authSecret;
  if (hasNewToken(draft))
    await call('setSecret', { params: { stack, secret: authSecret }, body: { value: draft.token } });
  const body = specOf(
    { ...draft, authSecret, repository: draft.repository || queueName(params) },
    original?.definition.spec,
  );
  await call('putBuildDefinition', { params, body, headers: original ? { 'if-match': original.etag } : {} });
  return true;
}
