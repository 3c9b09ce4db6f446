import { route } from '../../../store/router.ts';
import { BuildScreen } from './build.tsx';
import { BuildsScreen } from './builds.tsx';
import { DefinitionScreen } from './definition.tsx';
import { DefinitionForm, EditScreen } from './definition-form.tsx';
import '../../../style/logs.css';

/** Selects the screen under `#/builds`: `/new`, `/GROUP/NAME`, `/GROUP/NAME/edit` or `/GROUP/BUILD-ID`. */
export function BuildScreens() {
  const [, group, name, section] = route.value.parts;
  if (group === undefined || name === undefined) return group === 'new' ? <DefinitionForm /> : <BuildsScreen />;
  if (name.startsWith('bd_')) return <BuildScreen group={group} build={name} />;
  return section === 'edit' ? (
    <EditScreen group={group} definition={name} />
  ) : (
    <DefinitionScreen group={group} definition={name} />
  );
}
