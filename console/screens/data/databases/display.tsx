import { databaseEngines } from '../../../../protocol/data/database-engines.ts';
import type { Database } from '../../../../protocol/schemas/data/database.ts';
import type { DatabaseLink } from '../../../../protocol/schemas/data/database-link.ts';
import { linkTo } from '../../../store/link.ts';
import { useList } from '../../../store/resource.ts';
import { t } from '../../../text/text.ts';
import { HealthStatus } from '../../../ui/health.tsx';

export type DatabaseId = DatabaseLink['database'];

export const nameOf = ({ stack, name }: DatabaseId): string => `${stack}/${name}`;
export const paramsOf = ({ stack, name }: DatabaseId) => ({ stack, database: name });
export const targetOf = ({ stack, app }: DatabaseLink): string => (app ? `${stack}/${app}` : stack);
export const linkKeyOf = (link: DatabaseLink): string => `${targetOf(link)} ${link.env}`;
export const engineOf = ({ engine, version }: Database): string => `${databaseEngines[engine].label} ${version}`;
export const databaseHref = ({ stack, name }: DatabaseId): string => linkTo(['apps', stack, name]);

const databaseTopics = ['apps', 'containers', 'hosts', 'operations'] as const;
export const useDatabases = () => useList('listDatabases', { topics: databaseTopics, keyOf: nameOf });
/** Loads the links of one stack and its apps, or all links. */
export const useLinks = (stack?: string) =>
  useList('listDatabaseLinks', { query: { stack }, topics: ['apps'], keyOf: linkKeyOf });

export const DatabaseStatus = ({ of }: { readonly of: Database }) => (
  <HealthStatus of={of}>
    {of.status !== 'active' && <span class="badge">{t(`database.status.${of.status}`)}</span>}
  </HealthStatus>
);
