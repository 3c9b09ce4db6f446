import type { HostId } from '../../../protocol/ids.ts';
import { AdoptedProject, AdoptionHost } from '../../../protocol/schemas/fleet/adoption.ts';
import { defineRecordKind } from '../../foundation/catalog/core/record-kind.ts';

export const adoptedProjectRecords = defineRecordKind({
  name: 'adoptedprojects',
  schema: AdoptedProject,
  path: (stack: string) => stack,
  idOf: ({ stack }) => [stack],
  isPerStack: true,
  isDroppedByRestore: true,
});

export const adoptionHostRecords = defineRecordKind({
  name: 'adoptionhosts',
  schema: AdoptionHost,
  path: (hostId: HostId) => hostId,
  isDroppedByRestore: true,
});
