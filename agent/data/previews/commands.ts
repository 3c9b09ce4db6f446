import { msg } from '../../../protocol/messages/message.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import type { Resource } from '../../foundation/catalog/core/permission.ts';
import type { CatalogView, DecideContext, Verdict } from '../../foundation/catalog/core/verdict.ts';
import { gitStackRecords } from '../../stacks/deploys/git-records.ts';
import { TEAMS_STEWARD_KEY } from '../../tenancy/teams/records.ts';
import { ingressSettingsRecord } from '../../traffic/ingress/records.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import { secretRecords } from '../../workloads/secrets/records.ts';
import { approve, refreshPreviews, refuseParent, setForge, setPreviews } from './core/settings.ts';
import { createStack, releaseStack } from './core/stacks.ts';
import { forgeRecords, previewRecords } from './records.ts';

interface InStack {
  readonly stack: string;
}

const resource = ({ stack }: InStack): Resource => ({ type: 'stack', stack });

const onParent = <C extends InStack>(decide: (command: C, view: CatalogView, context: DecideContext) => Verdict) => ({
  resource,
  stewardKey: ({ stack }: C) => previewRecords.key(stack),
  references: ({ stack }: C) => [previewRecords.key(stack), gitStackRecords.key(stack), ingressSettingsRecord.key()],
  decide: (command: C, view: CatalogView, context: DecideContext) =>
    refuseParent(view, command.stack) ?? decide(command, view, context),
});

/** Only the controller sends these. They go to the steward that decides who owns a name. */
const onNames = {
  resource,
  stewardKey: () => TEAMS_STEWARD_KEY,
  references: ({ stack }: InStack) => [stackRecords.key(stack)],
};

export const previewCommands = [
  defineCommand('stack-forge.set', {
    ...onParent(setForge),
    references: ({ stack, tokenSecret }) => [
      forgeRecords.key(stack),
      gitStackRecords.key(stack),
      ...(tokenSecret ? [secretRecords.key(stack, tokenSecret)] : []),
    ],
    event: ({ stack }) => ({ kind: 'stack-forge.set', message: msg('forges.event-set', { stack }), stack }),
  }),
  defineCommand('previews.set', {
    ...onParent(setPreviews),
    event: ({ stack }) => ({ kind: 'previews.set', message: msg('previews.event-set', { stack }), stack }),
  }),
  defineCommand('previews.refresh', {
    ...onParent(refreshPreviews),
    event: ({ stack }) => ({
      kind: 'previews.refresh',
      message: msg('previews.event-refresh', { stack }),
      stack,
    }),
  }),
  defineCommand('preview.approve', {
    ...onParent(approve),
    event: ({ stack, number, commit }) => ({
      kind: 'preview.approved',
      message: msg('previews.event-approved', { number: String(number), commit }),
      stack,
    }),
  }),
  defineCommand('preview.create', {
    ...onNames,
    decide: createStack,
    event: ({ stack, number }) => ({
      kind: 'preview.created',
      message: msg('previews.event-created', { stack, number: String(number) }),
      stack,
    }),
  }),
  defineCommand('preview.release', {
    ...onNames,
    decide: releaseStack,
    event: ({ stack }) => ({
      kind: 'preview.removed',
      message: msg('previews.event-removed', { stack }),
      stack,
    }),
  }),
];
