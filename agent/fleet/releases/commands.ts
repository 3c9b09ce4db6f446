import { msg } from '../../../protocol/messages/message.ts';
import { Operation } from '../../../protocol/schemas/foundation/operation.ts';
import { NoRequest } from '../../../protocol/schemas/foundation/request.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import { meshResource } from '../../foundation/catalog/core/permission.ts';
import { operationRecords } from '../../foundation/catalog/records.ts';
import { addArchive, controlUpgrade, STEWARD_KEY, startUpgrade } from './core/decisions.ts';
import { recordSigner } from './core/trust.ts';
import { archiveRecords } from './records.ts';

const controlEvents = {
  pause: 'releases.event-pause',
  resume: 'releases.event-resume',
} as const;
const common = { resource: meshResource, stewardKey: () => STEWARD_KEY, references: () => [] };

export const releaseCommands = [
  defineCommand('release.add', {
    ...common,
    decide: addArchive,
    event: ({ archive: { id, platform } }) => ({
      kind: 'release.added',
      message: msg('releases.event-added', { release: id, platform }),
    }),
  }),
  defineCommand('release.verify', {
    ...common,
    references: ({ archives }) => archives.map((sha256) => archiveRecords.key(sha256)),
    decide: recordSigner,
    event: ({ signedBy }) => ({ kind: 'release.verified', message: msg('releases.event-verified', { key: signedBy }) }),
  }),
  defineCommand('mesh-upgrade.start', {
    ...common,
    decide: startUpgrade,
    event: ({ release, unverified }) => ({
      kind: 'mesh-upgrade.started',
      message: msg(unverified === undefined ? 'releases.event-started' : 'releases.event-started-unverified', {
        release,
      }),
    }),
  }),
  defineCommand('mesh-upgrade.control', {
    ...common,
    route: {
      id: 'controlMeshUpgrade',
      at: 'POST /v1/upgrades/:operationId/:action',
      on: 'mesh',
      tag: 'members',
      summary: 'Pause or resume a mesh upgrade',
      description: 'With `pause`, a host that is restarting finishes first. `resume` tries a failed host again.',
      body: NoRequest,
      returns: { 202: Operation },
    },
    references: ({ operationId }) => [operationRecords.key(operationId)],
    decide: controlUpgrade,
    event: ({ action }) => ({ kind: `mesh-upgrade.${action}`, message: msg(controlEvents[action]) }),
  }),
];
