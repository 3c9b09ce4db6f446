import { SshHostKeyRecord } from '../../../protocol/schemas/inspection/ssh.ts';
import { defineRecordKind } from '../../foundation/catalog/core/record-kind.ts';

/** The host key that every member presents. */
export const hostKeyRecord = defineRecordKind({
  name: 'sshhostkey',
  schema: SshHostKeyRecord,
  path: () => 'current',
  topics: ['members'],
});
