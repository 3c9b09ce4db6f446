import { privileges } from '../../../../protocol/tenancy/team-values.ts';
import type { Need } from '../../../api/approval-question.ts';
import { teamText } from '../../../text/team-text.ts';
import { Icon } from '../../../ui/icon.tsx';
import '../../../style/needs.css';

/** Characters that are invisible, look like a space, or change the direction or the lines of a text. */
const HIDDEN = /(?! )[\p{C}\p{Z}\p{Default_Ignorable_Code_Point}]/gu;

/** Writes each hidden character as an escape such as `\u{202e}`, so that a reader sees all of an untrusted name. */
const revealHidden = (text: string): string =>
  text.replace(HIDDEN, (character) => `\\u{${character.codePointAt(0)?.toString(16)}}`);

function reasonOf({ need, grant }: Need): string {
  if (grant === undefined) return teamText(need.startsWith('docker-network=') ? 'need.dockerNetwork' : 'need.foreign');
  const privilege = privileges.find((each) => each === grant);
  return privilege === undefined
    ? teamText('need.ungrantedName', { grant: revealHidden(grant) })
    : teamText('need.ungranted', { grant, meaning: teamText(`privilege.${privilege}`) });
}

/** Shows a need, and why its team may not have it. A developer may have chosen the name, so it must not pass for the console's own text. */
export const NeedText = ({ of }: { readonly of: Need }) => (
  <span class="need">
    <code>{revealHidden(of.need)}</code> <span class="muted small">{reasonOf(of)}</span>
  </span>
);

/** Lists the needs whose approval a plan has assumed, if there are any. */
export function AssumedNeeds({ needs }: { readonly needs: readonly Need[] }) {
  if (needs.length === 0) return null;
  return (
    <div class="problem is-warning" role="status">
      <Icon name="warning" />
      <div class="grow column-tight">
        <p>{teamText('need.assumed')}</p>
        {needs.map((each) => (
          <NeedText key={each.need} of={each} />
        ))}
      </div>
    </div>
  );
}
