import type { Push } from '../../../../../protocol/schemas/stacks/git-stack.ts';
import { sourceText } from '../../../../text/source-text.ts';
import { DialogButton } from '../../builds/dialog-button.tsx';
import { reviewHead, reviewPush } from '../review.ts';
import { ReviewDialog } from '../review-dialog.tsx';

/** Deploys the head of a stack's branch. If the latest push waits for a member, it confirms that push instead. */
export const DeployHeadButton = ({ name, push }: { readonly name: string; readonly push: Push | undefined }) =>
  push?.state === 'waiting' ? (
    <DialogButton permission="git-stack.confirm" label={sourceText('reviewPush')} isPrimary>
      <ReviewDialog title={sourceText('reviewPush')} load={() => reviewPush(name, push.id)} />
    </DialogButton>
  ) : (
    <DialogButton permission="git-stack.put" label={sourceText('deployHead')} isPrimary>
      <ReviewDialog title={sourceText('deployHeadTitle', { name })} load={() => reviewHead(name, { head: true })} />
    </DialogButton>
  );
