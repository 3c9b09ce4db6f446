import { msg, toDetail } from '../../../../protocol/messages/message.ts';
import { BACKUP_DETAIL_MAX } from '../../../../protocol/schemas/data/backup-manifest.ts';
import { backupSchedule } from '../../../../protocol/schemas/data/backup-schedule.ts';
import { backupTargets } from '../../../../protocol/schemas/data/backup-target.ts';
import { timestamp } from '../../../foundation/catalog/core/verdict.ts';
import type { ResourcesApi } from '../../../foundation/resources/api.ts';
import { listRecords } from '../../../foundation/resources/core/items.ts';
import type { HooksOf } from '../../../foundation/resources/serve-resource.ts';
import { invalidField, serveResource } from '../../../foundation/resources/serve-resource.ts';
import type { OffsiteApi } from './api.ts';
import { changeSchedule, changeTarget } from './core/decisions.ts';
import { backupProblems, nextBackupMs, scheduleOf, stateOf } from './core/schedule.ts';
import { BACKUPS_STEWARD_KEY, backupScheduleRecord, targetRecords } from './records.ts';
import { repositoryOf } from './target-keys.ts';

type Platform = OffsiteApi & ResourcesApi;

const NOT_OPENED = '0'.repeat(64);

const targetHooks: HooksOf<typeof backupTargets, Platform> = {
  topics: ['volumes'],
  stewardKey: BACKUPS_STEWARD_KEY,
  references: [backupScheduleRecord.key()],
  async prepare(values, { id: { name = '' }, before, isDryRun, platform, request, signal }) {
    // This comes first, so that the stored keys never go to another server.
    if (before !== undefined && values.address !== before.address)
      throw invalidField('address', msg('offsite.address-fixed', { name }));
    const isKnown = before && repositoryOf(platform.resources.cipher, before).passphrase === values.passphrase;
    if (!(isKnown ? values : Object(request.body)).isPassphraseStored)
      throw invalidField('isPassphraseStored', msg('offsite.store-passphrase'));
    const opened = isDryRun
      ? { repositoryId: before?.repositoryId ?? NOT_OPENED }
      : await platform.offsite.openTarget(values, before === undefined, signal);
    const isKept = before?.isNewRepository && before.repositoryId === opened.repositoryId;
    return { ...values, ...opened, ...(isKept && { isNewRepository: true }) };
  },
  decide: changeTarget,
  present(targets, { platform, request }) {
    // Guests of the mesh may not see where the backups are.
    request.authorize('backup-target.put', { type: 'mesh' });
    const { view, clock } = platform.resources;
    const problems = backupProblems(view, clock.nowMs());
    return targets.map((target) => {
      const check = stateOf(view, target.name)['backup-check'];
      return {
        ...target,
        ...(check?.failures === 0 && { checkedAt: check.at }),
        problems: problems
          .filter((problem) => problem.target === target.name)
          .map(({ kind, message }) => ({ kind, ...toDetail(message, BACKUP_DETAIL_MAX) })),
      };
    });
  },
};

const scheduleHooks: HooksOf<typeof backupSchedule, Platform> = {
  topics: ['volumes'],
  stewardKey: BACKUPS_STEWARD_KEY,
  references: ({ target }) => (typeof target === 'string' ? [targetRecords.key({ name: target })] : []),
  prepare({ hostPaths = [], ...values }, { platform }) {
    const [only, second] = listRecords(platform.resources.view, backupTargets);
    const target = values.target ?? (second ? undefined : only?.name);
    if (target === undefined)
      throw invalidField('target', only ? msg('offsite.choose-target') : msg('offsite.no-targets'));
    const distinct = [...new Set(hostPaths.map((each) => each.replace(/\/$/, '')))];
    return { ...values, target, ...(distinct.length > 0 && { hostPaths: distinct }) };
  },
  decide: changeSchedule,
  present: (schedules, { platform }) =>
    schedules.map((schedule) => {
      const nextMs = nextBackupMs(platform.resources.view, scheduleOf(schedule));
      return {
        ...schedule,
        ...(nextMs < Infinity && { nextAt: timestamp({ nowMs: nextMs }) }),
        leftOut: platform.offsite.leftOut(),
      };
    }),
};

export const offsiteResources = [
  serveResource(backupTargets, targetHooks),
  serveResource(backupSchedule, scheduleHooks),
];
