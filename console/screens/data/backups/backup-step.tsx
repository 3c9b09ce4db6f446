import type { BackupOperation } from '../../../../protocol/schemas/foundation/operation.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { offsiteText as text } from '../../../text/offsite-text.ts';
import { Empty } from '../../../ui/panel.tsx';

/** Says what a running backup, prune or check is doing. */
export function BackupStep({ operation: { state, phase, active } }: { readonly operation: BackupOperation }) {
  if (state !== 'running') return null;
  return (
    <Empty title={text(phase)}>
      {active.map(({ name, hostName, bytes }) => `${name} (${hostName}, ${formatBytes(bytes)})`).join(' · ')}
    </Empty>
  );
}
