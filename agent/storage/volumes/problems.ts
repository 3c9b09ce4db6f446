import { optionalMessage } from '../../../protocol/messages/message.ts';
import type { Volume } from '../../../protocol/schemas/storage/volume.ts';
import type { CheckedState, Finding } from '../../foundation/hosts/extension-points.ts';
import { causeAmong } from '../../foundation/hosts/problems.ts';

/** Finds the volumes whose data is missing or cannot be reached. */
export function* findVolumeProblems({ view }: CheckedState, volumes: readonly Volume[]): Generator<Finding> {
  for (const volume of volumes) {
    const [{ stack, name, status, hostId, users }, message] = [volume, optionalMessage(volume)];
    if (message === undefined) continue;
    const cause = status === 'missing' ? {} : causeAmong(view, [hostId]);
    yield {
      kind: 'volume.unavailable',
      subject: `${stack}/${name}`,
      stack,
      message,
      affects: users.map(({ app }) => app),
      hostId,
      isPlanned: cause.isPlanned === true || status === 'busy',
      isIncluded: cause.hostId !== undefined,
    };
  }
}
