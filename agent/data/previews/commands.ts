import { msg } from '../../../protocol/messages/message.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import type { Resource } from '../../foundation/catalog/core/permission.ts';
import type { CatalogView, DecideContext, Verdict } from '../../foundation/catalog/core/verdict.ts';
import { gitStackRecords } from '../../stacks/deploys/git-records.ts';
import { TEAMS_STEWARD_KEY } from '../../tenancy/teams/records.ts';
import { ingressSettingsRecord } from '../../traffic/ingress/records.ts';
import { groupRecords } from '../../workloads/apps/records.ts';
import { secretRecords } from '../../workloads/secrets/records.ts';
import { createGroup, releaseGroup } from './core/groups.ts';
import { approve, refreshPreviews, refuseParent, setForge, setPreviews } from './core/settings.ts';
import { forgeRecords, previewRecords } from './records.ts';

interface InGroup {
  readonly group: string;
}

const resource = ({ group }: InGroup): Resource => ({ type: 'group', group });

const onParent = <C extends InGroup>(decide: (command: C, view: CatalogView, context: DecideContext) => Verdict) => ({
  resource,
  stewardKey: ({ group }: C) => previewRecords.key(group),
  references: ({ group }: C) => [previewRecords.key(group), gitStackRecords.key(group), ingressSettingsRecord.key()],
  decide: (command: C, view: CatalogView, context: DecideContext) =>
    refuseParent(view, command.group) ?? decide(command, view, context),
});

/** Only the controller sends these. They go to the steward that decides who owns a name. */
const onNames = {
  resource,
  stewardKey: () => TEAMS_STEWARD_KEY,
  references: ({ group }: InGroup) => [groupRecords.key(group)],
};

export const previewCommands = [
  defineCommand('stack-forge.set', {
    ...onParent(setForge),
    action: 'stack-forge.set',
    references: ({ group, tokenSecret }) => [
      forgeRecords.key(group),
      gitStackRecords.key(group),
      ...(tokenSecret ? [secretRecords.key(group, tokenSecret)] : []),
    ],
    event: ({ group }) => ({ kind: 'stack-forge.set', message: msg('forges.event-set', { stack: group }), group }),
  }),
  defineCommand('previews.set', {
    ...onParent(setPreviews),
    action: 'previews.set',
    event: ({ group }) => ({ kind: 'previews.set', message: msg('previews.event-set', { stack: group }), group }),
  }),
  defineCommand('previews.refresh', {
    ...onParent(refreshPreviews),
    action: 'previews.refresh',
    event: ({ group }) => ({
      kind: 'previews.refresh',
      message: msg('previews.event-refresh', { stack: group }),
      group,
    }),
  }),
  defineCommand('preview.approve', {
    ...onParent(approve),
    action: 'preview.approve',
    event: ({ group, number, commit }) => ({
      kind: 'preview.approved',
      message: msg('previews.event-approved', { number: String(number), commit }),
      group,
    }),
  }),
  defineCommand('preview.create', {
    ...onNames,
    action: 'preview.create',
    decide: createGroup,
    event: ({ group, number }) => ({
      kind: 'preview.created',
      message: msg('previews.event-created', { stack: group, number: String(number) }),
      group,
    }),
  }),
  defineCommand('preview.release', {
    ...onNames,
    action: 'preview.release',
    decide: releaseGroup,
    event: ({ group }) => ({
      kind: 'preview.removed',
      message: msg('previews.event-removed', { stack: group }),
      group,
    }),
  }),
];
