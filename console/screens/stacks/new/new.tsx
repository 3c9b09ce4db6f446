import { can, me } from '../../../store/permissions.ts';
import { route } from '../../../store/router.ts';
import { newText } from '../../../text/new-text.ts';
import { Empty, PageHead } from '../../../ui/panel.tsx';
import { NewStackForm } from '../deploys/stack-form.tsx';
import { TemplateGallery, TemplateScreens } from '../deploys/templates/templates.tsx';
import { DatabaseForm } from './database-form.tsx';
import { ImageForm } from './image-form.tsx';
import { allowedKinds, NewChoices } from './new-choices.tsx';

/** Shows `#/new`, which offers what the user may create, and the form of `#/new/KIND`. */
export function NewScreen() {
  const [, chosen, library, name] = route.value.parts;
  const allowed = allowedKinds();
  const { kind } = allowed.find((each) => each.kind === chosen) ?? {};
  if (me.value === undefined) return null;
  if (kind === 'git' || kind === 'compose') return <NewStackForm kind={kind} />;
  if (kind === 'template') return <TemplateScreens library={library} name={name} />;
  if (kind === 'database') return <DatabaseForm />;
  if (kind === 'image') return <ImageForm />;
  return (
    <>
      <PageHead title={newText('title')} />
      {allowed.length === 0 && (
        <Empty icon="lock" title={newText('notAllowed')}>
          {newText('notAllowedHint')}
        </Empty>
      )}
      <NewChoices />
      {can('stack.deploy') && <TemplateGallery shownMax={12} />}
    </>
  );
}
