import { upstreams } from '../../../../protocol/schemas/images/upstream.ts';
import { ResourcePanel } from '../resources/resource-panel.tsx';

/** Lists the upstream registries that have a custom URL or a login. */
export const RegistriesTab = () => <ResourcePanel kind={upstreams} />;
