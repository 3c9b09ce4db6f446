import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import {
  type ForgeRecord,
  type PreviewSettingsRecord,
  type PreviewsRecord,
  type PullRequestsRecord,
  previewDefaults,
  previewLimits,
} from '../../../../protocol/schemas/data/preview.ts';
import { may, ownerOf } from '../../../foundation/access/core/access.ts';
import {
  accept,
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  refuseField,
  type Verdict,
  type Write,
} from '../../../foundation/catalog/core/verdict.ts';
import { parseGitUrl } from '../../../stacks/builds/core/git-url.ts';
import { refuseSecrets } from '../../../stacks/builds/core/rights.ts';
import { type GitStackRecord, gitStackRecords } from '../../../stacks/deploys/git-records.ts';
import { ingressSettingsRecord } from '../../../traffic/ingress/records.ts';
import { forgeRecords, previewRecords, pullRequestRecords } from '../records.ts';

export const readDomain = (view: CatalogView): string | undefined => view.get(ingressSettingsRecord.key())?.domain;

/** Returns a stack that follows a branch. */
export function readParent(view: CatalogView, stack: string): GitStackRecord | undefined {
  const gitStack = view.get(gitStackRecords.key(stack));
  return gitStack?.pin === undefined ? gitStack : undefined;
}

const readSettings = (view: CatalogView, stack: string): PreviewSettingsRecord =>
  view.get(previewRecords.key(stack)) ?? {
    stack,
    isEnabled: false,
    ...previewDefaults,
    variables: {},
    removedVariables: [],
    variablesVersion: 0,
    refreshes: 0,
  };

export const readPullRequests = (view: CatalogView, stack: string): PullRequestsRecord =>
  view.get(pullRequestRecords.key(stack)) ?? { stack, pullRequests: [] };

export const readPreviews = (view: CatalogView, stack: string): PreviewsRecord => ({
  ...readSettings(view, stack),
  ...readPullRequests(view, stack),
});

/** Returns a stack's forge settings. They lapse when its repository moves to another server. */
export function readForge(view: CatalogView, { stack, settings }: GitStackRecord): ForgeRecord {
  const stored = view.get(forgeRecords.key(stack));
  const server = parseGitUrl(settings.url).host;
  return stored?.server === server ? stored : { stack, server };
}

export function refuseParent(view: CatalogView, stack: string): Refused | undefined {
  const gitStack = view.get(gitStackRecords.key(stack));
  if (gitStack === undefined) return refuse('not-found', msg('pushes.not-connected', { stack }));
  if (gitStack.pin) return refuse('conflict', msg('previews.is-a-preview', { stack, parent: gitStack.pin.parent }));
  return undefined;
}

const withoutNulls = <T>(values: Readonly<Record<string, T | null>>): Record<string, T> =>
  Object.fromEntries(Object.entries(values).flatMap(([name, value]) => (value === null ? [] : [[name, value]])));

/** Makes the controller read the pull requests again. It never overrides a change of the settings. */
function refreshWrite(view: CatalogView, stack: string): Write {
  const settings = readSettings(view, stack);
  return {
    key: previewRecords.key(stack),
    value: { ...settings, refreshes: settings.refreshes + 1 },
    isFollowUp: true,
  };
}

export function setForge({ kind: _, ...change }: CommandOf<'stack-forge.set'>, view: CatalogView): Verdict {
  const key = forgeRecords.key(change.stack);
  const stack = readParent(view, change.stack);
  return (
    refuseSecrets(view, change.stack, change.tokenSecret ? [change.tokenSecret] : [], '/tokenSecret') ??
    accept({}, { key, value: withoutNulls<unknown>({ ...(stack && readForge(view, stack)), ...change }) })
  );
}

export function setPreviews(
  { kind: _, encrypted, ...change }: CommandOf<'previews.set'>,
  view: CatalogView,
  { actor }: DecideContext,
): Verdict {
  if (change.isEnabled && readDomain(view) === undefined) return refuse('conflict', msg('previews.no-domain'));
  const before = readSettings(view, change.stack);
  // Anyone who can push a branch then runs code on production's data, even without being a member.
  const mayCopy = may(actor, 'team.put', { type: 'team', team: ownerOf(view, 'stack', change.stack) }, view).ok;
  if (change.copiesData && !before.copiesData && !mayCopy)
    return refuseField('forbidden', '/copiesData', msg('previews.copy-needs-admin'));
  const names = Object.keys(encrypted);
  const removed = names.filter((name) => encrypted[name] === null);
  const name = removed.find((each) => !Object.hasOwn(before.variables, each));
  if (name !== undefined) return refuseField('not-found', '/variables', msg('previews.no-variable', { name }));
  const variables = withoutNulls({ ...before.variables, ...encrypted });
  const { variables: max, variablesLength } = previewLimits;
  if (Object.keys(variables).length > max || JSON.stringify(variables).length > variablesLength)
    return refuseField('too-large', '/variables', msg('previews.too-many-variables', { max }));
  const value: PreviewSettingsRecord = {
    ...before,
    ...change,
    variables,
    removedVariables: [...before.removedVariables.filter((each) => !names.includes(each)), ...removed].slice(-max),
    variablesVersion: before.variablesVersion + Number(names.length > 0),
    refreshes: before.refreshes + 1,
  };
  return accept({}, { key: previewRecords.key(change.stack), value });
}

const turnedOff = (stack: string): Refused => refuse('conflict', msg('previews.turned-off', { stack }));

export function refreshPreviews({ stack }: CommandOf<'previews.refresh'>, view: CatalogView): Verdict {
  return readSettings(view, stack).isEnabled ? accept({}, refreshWrite(view, stack)) : turnedOff(stack);
}

/** Lets one commit of a fork be built. A pull request that a partial list lacks is built only after the forge has confirmed it. */
export function approve(
  { stack, number, commit }: CommandOf<'preview.approve'>,
  view: CatalogView,
  { actor }: DecideContext,
): Verdict {
  if (!readSettings(view, stack).isEnabled) return turnedOff(stack);
  const record = readPullRequests(view, stack);
  const known = record.pullRequests.find((each) => each.number === number);
  const params = { stack, number: String(number) };
  if (known === undefined && !record.isPartial) return refuse('not-found', msg('previews.no-pull-request', params));
  if (known !== undefined && known.commit !== commit)
    return refuseField('conflict', '/commit', msg('previews.other-commit', { ...params, commit: known.commit }));
  const others = record.pullRequests.filter((each) => each !== known);
  if (!known?.approval && others.filter((each) => each.approval).length >= previewLimits.previews * 2)
    return refuse('quota-exceeded', msg('previews.too-many-approved'));
  const entry = known ?? { number, title: '', author: '', commit: '0'.repeat(40), isFork: true };
  const pullRequests = [...others, { ...entry, approval: { commit, by: actor.id } }].sort(
    (a, b) => a.number - b.number,
  );
  return accept(
    {},
    { key: pullRequestRecords.key(stack), value: { ...record, pullRequests } },
    refreshWrite(view, stack),
  );
}
