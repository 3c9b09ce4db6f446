import { COMPOSE_PARITY, CPU_RESERVATIONS } from '../../../protocol/features.ts';
import { withoutFeature } from '../../../protocol/features-used.ts';
import { msg, toDetail } from '../../../protocol/messages/message.ts';
import type { StackPlan } from '../../../protocol/schemas/stacks/stack.ts';
import { StackDocument } from '../../../protocol/schemas/stacks/stack-document.ts';
import { hasCode } from '../cli-error.ts';
import type { Session } from '../session.ts';

/** Plans a stack, and returns the document to deploy. An agent of 0.2.0 refuses the newer settings, so it is asked again without them. */
export async function planStack(
  session: Session,
  document: StackDocument,
  request: (document: StackDocument) => Promise<StackPlan>,
): Promise<{ document: StackDocument; planned: StackPlan }> {
  try {
    return { document, planned: await request(document) };
  } catch (error) {
    if (!hasCode(error, 'invalid-request')) throw error;
    const hosts = await (await session.api()).list('listHosts').catch(() => []);
    if (hosts.every(({ features }) => features?.includes(COMPOSE_PARITY))) throw error;
    const older = [COMPOSE_PARITY, CPU_RESERVATIONS].reduce(
      (left, feature) => withoutFeature(StackDocument, left, feature),
      document,
    );
    const planned = await request(older);
    planned.notices.push({ level: 'warning', ...toDetail(msg('stacks.parity-needs-upgrade'), 1_024) });
    return { document: older, planned };
  }
}
