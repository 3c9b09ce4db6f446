import Type from 'typebox';
import { appCommands } from './app.ts';
import { auditCommands } from './audit.ts';
import { autoscaleCommands } from './autoscale.ts';
import { backupCommands } from './backup.ts';
import { buildCommands } from './build.ts';
import { buildDefinitionCommands } from './build-definition.ts';
import { buildWebhookCommands } from './build-trigger.ts';
import { certificateCommands } from './certificate.ts';
import { clusterCommands } from './cluster.ts';
import { credentialCommands } from './credential.ts';
import { egressCommands } from './egress.ts';
import { groupCommands } from './group.ts';
import { hostCommands } from './host.ts';
import { imageCommands } from './image-requests.ts';
import { joinTokenCommands } from './join-token.ts';
import { logForwardCommands } from './log-forward.ts';
import { memberCommands } from './member.ts';
import { meshKeyCommands } from './mesh-key.ts';
import { moveCommands } from './move.ts';
import { networkCommands } from './network.ts';
import { notificationCommands } from './notification.ts';
import { quotaCommands } from './quota.ts';
import { shellCommands } from './recording.ts';
import { releaseCommands } from './release.ts';
import { routeCommands } from './route.ts';
import { runCommands } from './run-request.ts';
import { secondFactorCommands } from './second-factor.ts';
import { secretCommands } from './secret.ts';
import { snapshotCommands } from './snapshot.ts';
import { sshCommands } from './ssh.ts';
import { stackCommands } from './stack.ts';
import { teamCommands } from './team-requests.ts';
import { userCommands } from './user.ts';
import { volumeCommands } from './volume.ts';

/** A change to the desired state. The API turns each write request into one command, and the record's steward accepts or refuses it. */
export const Command = Type.Union([
  ...groupCommands,
  ...appCommands,
  ...secretCommands,
  ...volumeCommands,
  ...snapshotCommands,
  ...stackCommands,
  ...runCommands,
  ...buildDefinitionCommands,
  ...buildCommands,
  ...buildWebhookCommands,
  ...clusterCommands,
  ...teamCommands,
  ...hostCommands,
  ...moveCommands,
  ...memberCommands,
  ...joinTokenCommands,
  ...credentialCommands,
  ...userCommands,
  ...secondFactorCommands,
  ...imageCommands,
  ...networkCommands,
  ...egressCommands,
  ...certificateCommands,
  ...releaseCommands,
  ...meshKeyCommands,
  ...backupCommands,
  ...routeCommands,
  ...logForwardCommands,
  ...notificationCommands,
  ...shellCommands,
  ...sshCommands,
  ...auditCommands,
  ...quotaCommands,
  ...autoscaleCommands,
]);
export type Command = Type.Static<typeof Command>;
export type CommandKind = Command['kind'];
export const commandKinds: readonly CommandKind[] = Command.anyOf.map(({ properties }) => properties.kind.const);
export type CommandOf<K extends CommandKind> = Extract<Command, { kind: K }>;
