import type { FieldChange } from '../../../../protocol/schemas/stacks/stack-review.ts';
import { stackText } from '../../../text/stack-text.ts';

/** Lists changes under the names of their apps. */
export const ChangesByApp = ({ changes }: { readonly changes: readonly FieldChange[] }) => (
  <>
    {[...Map.groupBy(changes, ({ app }) => app)].map(([app, own]) => (
      <div key={app}>
        <strong>{app ?? stackText('one')}</strong>
        <FieldChanges changes={own} />
      </div>
    ))}
  </>
);

/** Lists changes with `+` for added, `-` for removed and `~` for changed. */
export const FieldChanges = ({ changes }: { readonly changes: readonly FieldChange[] }) => (
  <div class="diff wrap">
    {changes.map(({ field, from, to }) =>
      from === undefined ? (
        <p key={field} class="added">{`+ ${field}: ${to}`}</p>
      ) : to === undefined ? (
        <p key={field} class="removed">{`- ${field}: ${from}`}</p>
      ) : (
        <p key={field}>{`~ ${field}: ${from} → ${to}`}</p>
      ),
    )}
  </div>
);
