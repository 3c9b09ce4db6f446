import type { Push } from '../../../../../protocol/schemas/stacks/git-stack.ts';
import { refName } from '../../../../../protocol/stacks/build-summary.ts';
import { deployResultOf } from '../../../../../protocol/stacks/deploy-history.ts';
import type { Tone } from '../../../../format/tone.ts';
import { sourceText } from '../../../../text/source-text.ts';
import { Badge, Status } from '../../../../ui/status.tsx';

const tones: Readonly<Record<ReturnType<typeof deployResultOf>, Tone>> = {
  queued: 'busy',
  building: 'busy',
  waiting: 'warn',
  deploying: 'busy',
  succeeded: 'ok',
  failed: 'bad',
  cancelled: 'idle',
  superseded: 'idle',
};

export function PushStatus({
  push,
  isBadge,
}: {
  readonly push: Pick<Push, 'state' | 'detail' | 'codedDetail'>;
  readonly isBadge?: boolean;
}) {
  const state = deployResultOf(push);
  const View = isBadge ? Badge : Status;
  return <View tone={tones[state]}>{sourceText(`push.${state}`)}</View>;
}

export const CommitId = ({ commit }: { readonly commit: string }) => <code title={commit}>{commit.slice(0, 7)}</code>;

export const Commit = ({ of: { ref, commit, subject } }: { readonly of: Pick<Push, 'ref' | 'commit' | 'subject'> }) => (
  <span class="wrap">
    {refName(ref)} <CommitId commit={commit} /> {subject}
  </span>
);
