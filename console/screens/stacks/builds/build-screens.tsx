import { route } from '../../../store/router.ts';
import { BuildScreen } from './build.tsx';
import { BuildsScreen } from './builds.tsx';
import { DefinitionScreen } from './definition.tsx';
import { DefinitionForm, EditScreen } from './definition-form.tsx';
import '../../../style/logs.css';

/** Selects the screen under `#/builds`: `/new`, `/STACK/NAME`, `/STACK/NAME/edit` or `/STACK/BUILD-ID`. */
export function BuildScreens() {
  const [, stack, name, section] = route.value.parts;
  if (stack === undefined || name === undefined) return stack === 'new' ? <DefinitionForm /> : <BuildsScreen />;
  if (name.startsWith('bd_')) return <BuildScreen stack={stack} build={name} />;
  return section === 'edit' ? (
    <EditScreen stack={stack} definition={name} />
  ) : (
    <DefinitionScreen stack={stack} definition={name} />
  );
}
