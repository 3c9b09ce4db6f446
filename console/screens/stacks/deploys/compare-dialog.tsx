import { useState } from 'preact/hooks';
import { isDeployedFromSource } from '../../../../protocol/stacks/stack-parts.ts';
import { useStacks } from '../../../store/lists.ts';
import { useItem } from '../../../store/resource.ts';
import { stackText } from '../../../text/stack-text.ts';
import { t } from '../../../text/text.ts';
import { closeDialog } from '../../../ui/dialog.tsx';
import { Field } from '../../../ui/field.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { ChangesByApp } from './field-changes.tsx';

/** Compares a stack with another one. */
export function CompareDialog({ name }: { readonly name: string }) {
  const stacks = useStacks();
  const others = (stacks.value ?? [])
    .filter(isDeployedFromSource)
    .map((stack) => stack.name)
    .filter((each) => each !== name);
  const [to = others[0], setTo] = useState<string>();
  return (
    <form>
      <h2 id="dialog-title">{stackText('compareTitle', { name })}</h2>
      <ResourceView of={stacks}>
        {() =>
          to === undefined ? (
            <p>{stackText('compareNone')}</p>
          ) : (
            <Field label={stackText('compareWith')} hint={stackText('compareHint', { from: name, to })}>
              {(input) => (
                <select {...input} value={to} onChange={({ currentTarget }) => setTo(currentTarget.value)}>
                  {others.map((other) => (
                    <option key={other}>{other}</option>
                  ))}
                </select>
              )}
            </Field>
          )
        }
      </ResourceView>
      {to !== undefined && <Differences stack={name} to={to} />}
      <footer>
        <button type="button" onClick={closeDialog}>
          {t('action.close')}
        </button>
      </footer>
    </form>
  );
}

function Differences({ stack, to }: { readonly stack: string; readonly to: string }) {
  return (
    <ResourceView of={useItem('diffStacks', { params: { stack }, query: { to }, topics: ['apps'] })}>
      {({ changes }) => (changes.length === 0 ? <p>{stackText('compareSame')}</p> : <ChangesByApp changes={changes} />)}
    </ResourceView>
  );
}
