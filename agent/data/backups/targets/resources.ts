import { msg, toDetail } from '../../../../protocol/messages/message.ts';
import { backupTargets } from '../../../../protocol/schemas/data/backup-target.ts';
import { BACKUP_DETAIL_MAX } from '../../../../protocol/schemas/data/backups/backup.ts';
import { IN_MESH } from '../../../../protocol/schemas/data/backups/stored-data.ts';
import { ifReadable } from '../../../foundation/catalog/core/reading.ts';
import type { ResourcesApi } from '../../../foundation/resources/api.ts';
import { type HooksOf, invalidField, serveResource } from '../../../foundation/resources/serve-resource.ts';
import { repositoryOf } from '../places/restic/target-keys.ts';
import { BACKUPS_STEWARD_KEY } from '../records.ts';
import type { TargetsApi } from './api.ts';
import { changeTarget } from './core/decisions.ts';
import { targetProblems, targetStateOf } from './core/target-state.ts';

type Platform = TargetsApi & ResourcesApi;

const NOT_OPENED = '0'.repeat(64);

const targetHooks: HooksOf<typeof backupTargets, Platform> = {
  topics: ['volumes'],
  stewardKey: BACKUPS_STEWARD_KEY,
  async prepare(values, { id: { name = '' }, before, isDryRun, platform, request, signal }) {
    if (name === IN_MESH) throw invalidField('name', msg('offsite.reserved-name'));
    // This comes first, so that the stored keys never go to another server.
    if (before !== undefined && values.address !== before.address)
      throw invalidField('address', msg('offsite.address-fixed', { name }));
    const isKnown = before && repositoryOf(platform.resources.cipher, before).passphrase === values.passphrase;
    if (!(isKnown ? values : Object(request.body)).isPassphraseStored)
      throw invalidField('isPassphraseStored', msg('offsite.store-passphrase'));
    const opened = isDryRun
      ? { repositoryId: before?.repositoryId ?? NOT_OPENED }
      : await platform.targets.open(values, before === undefined, signal);
    const isKept = before?.isNewRepository && before.repositoryId === opened.repositoryId;
    return { ...values, ...opened, ...(isKept && { isNewRepository: true }) };
  },
  decide: changeTarget,
  present(targets, { platform, request }) {
    // Guests of the mesh may not see where the backups are.
    request.authorize('backup-target.put', { type: 'mesh' });
    const { view } = platform.resources;
    const problems = targetProblems(view);
    return targets.map((target) => {
      const check = ifReadable(() => targetStateOf(view, target.name).check, undefined);
      return {
        ...target,
        ...(check?.failures === 0 && { checkedAt: check.at }),
        problems: problems
          .filter((problem) => problem.subject === target.name)
          .map(({ kind, message }) => ({ kind, ...toDetail(message, BACKUP_DETAIL_MAX) })),
      };
    });
  },
};

export const targetResource = serveResource(backupTargets, targetHooks);
