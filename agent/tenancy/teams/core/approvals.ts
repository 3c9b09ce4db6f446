import { APPROVAL_FIELD } from '../../../../protocol/foundation/approvals.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { Approval, ApprovalRevocation } from '../../../../protocol/schemas/tenancy/team-requests.ts';
import { includesPrivilege, isPrivilege } from '../../../../protocol/tenancy/team-values.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import { ownerRecords } from '../../../foundation/access/records.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import { type CatalogView, type Refused, refuse, type Write } from '../../../foundation/catalog/core/verdict.ts';
import { forkOf, readStack } from '../../../workloads/apps/core/stacks.ts';
import { stackRecords } from '../../../workloads/apps/records.ts';
import { approvalRecords } from '../records.ts';
import type { Change } from './gains.ts';

/** How many needs of one stack a question names. The next one names the rest. */
const NEEDS_ASKED_MAX = 32;

/** A partition can bring back the record of an approval that was given to another team, or to an earlier stack with that name. */
const isValid = (view: CatalogView, { stack, team, stackCreatedAt }: Approval): boolean =>
  ownerOf(view, 'stack', stack) === team && readStack(view, stack)?.createdAt === stackCreatedAt;

/** Lists the approvals of one stack, or of all. */
export const approvalsOf = (view: CatalogView, stack?: string): Approval[] =>
  view
    .listReadable(stack === undefined ? approvalRecords.prefix() : approvalRecords.prefix(stack))
    .flatMap(({ value }) => (isValid(view, value) ? value : []));

/** Lists the needs that are approved for a stack. A fork or a drill may also run the images that are approved for its source. */
export function approvedNeedsOf(view: CatalogView, stack: string): string[] {
  const source = forkOf(view, stack)?.source;
  const inherited = (source === undefined ? [] : approvalsOf(view, source)).filter(
    ({ need, team }) => need.startsWith('image=') && team === ownerOf(view, 'stack', stack),
  );
  return [...approvalsOf(view, stack), ...inherited].map(({ need }) => need);
}

export const approvalWrite = (approval: Approval): Write => ({
  key: approvalRecords.key(approval.stack, approval.need),
  value: approval,
});

const deletionOf = ({ stack, need }: Approval): Write => ({ key: approvalRecords.key(stack, need), value: undefined });

/** Says what a need is, and why the team may not have it. */
function describeNeed({ need, grant }: Pick<Approval, 'need' | 'grant'>): Message {
  if (grant !== undefined) return msg('needs.field-ungranted', { need, grant });
  return need.startsWith('docker-network=')
    ? msg('needs.field-docker-network', { need })
    : msg('needs.field-foreign', { need });
}

/** Returns what a plan says about a need that its deploy will ask for. */
export const warningOf = (approval: Approval): Message =>
  msg('needs.to-approve', { team: approval.team, need: describeNeed(approval) });

/** Returns the refusal that asks a mesh admin to approve needs, if there are any. */
export function askForApproval(wanted: readonly Approval[]): Refused | undefined {
  const [first] = wanted;
  if (first === undefined) return undefined;
  const { stack, team } = first;
  const asked = wanted.filter((each) => each.stack === stack).slice(0, NEEDS_ASKED_MAX);
  const fieldErrors = asked.map((each) => ({ pointer: `/${APPROVAL_FIELD}`, detail: describeNeed(each) }));
  const needs = asked.map(({ need }) => need);
  return refuse('approval-required', msg('needs.approval-required', { stack, team, needs }), fieldErrors);
}

/** Lists the approvals that the draft of a plan has assumed, and that its actor has not given. */
export const assumedApprovals = ({ before, after }: Change, { approvedNeeds = [] }: Actor): Approval[] =>
  after
    .listReadable(approvalRecords.prefix())
    .flatMap(({ key, value }) =>
      before.get(key)?.approvedAt === value.approvedAt || approvedNeeds.includes(value.need) ? [] : value,
    );

/** Returns the writes that delete the approvals of the stacks that a batch transfers. */
export const endTransferredApprovals = ({ before, after }: Change, writes: readonly Write[]): Write[] =>
  writes.flatMap(({ key }) => {
    const { kind, name } = (ownerRecords.owns(key) && before.get(key)) || {};
    if (kind !== 'stack' || name === undefined) return [];
    return approvalsOf(before, name).flatMap((each) => (isValid(after, each) ? [] : deletionOf(each)));
  });

/** Returns the writes that delete the approvals of the stacks that a batch deletes. */
export const endDeletedApprovals = (view: CatalogView, writes: readonly Write[]): Write[] =>
  writes.flatMap(({ key, value }) => {
    const stack = value === undefined && stackRecords.owns(key) ? view.get(key) : undefined;
    return stack ? view.list(approvalRecords.prefix(stack.name)).map((each) => deletionOf(each.value)) : [];
  });

/** Returns the writes that end a team's approvals of these needs, and of the needs that these privileges would allow. */
export function revokeApprovals(view: CatalogView, team: string, revoked: readonly ApprovalRevocation[]): Write[] {
  const covers = ({ need, stack }: ApprovalRevocation, approval: Approval) =>
    (stack ?? approval.stack) === approval.stack &&
    (need === approval.need || (isPrivilege(need) && approval.grant && includesPrivilege([need], approval.grant)));
  return approvalsOf(view)
    .filter((approval) => approval.team === team && revoked.some((each) => covers(each, approval)))
    .map(deletionOf);
}
