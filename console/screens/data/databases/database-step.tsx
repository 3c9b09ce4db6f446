import type { DatabaseOperation } from '../../../../protocol/schemas/foundation/operation.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { databaseText } from '../../../text/database-text.ts';
import { Empty } from '../../../ui/panel.tsx';

/** Says what an import, upgrade or removal of a database is doing, or what it has done. */
export function DatabaseStep({ operation: { state, phase, bytes, to } }: { readonly operation: DatabaseOperation }) {
  if (state === 'running') return <Empty title={databaseText(`phase.${phase}`, { size: formatBytes(bytes) })} />;
  return state === 'succeeded' && to ? (
    <Empty title={databaseText('switched', { image: to.image, volume: to.volume })} />
  ) : null;
}
