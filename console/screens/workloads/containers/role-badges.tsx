import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import { shownRolesOf } from '../../../../protocol/workloads/held-roles.ts';
import { t } from '../../../text/text.ts';
import { Badge } from '../../../ui/status.tsx';

/** Shows the roles of a container, and marks those that another replica had first. */
export function RoleBadges({ container }: { readonly container: Container }) {
  const roles = shownRolesOf(container);
  if (roles.length === 0) return null;
  return (
    <span class="labels">
      {roles.map(({ name, isOutranked }) => (
        <Badge key={name} tone={isOutranked ? 'bad' : 'ok'} title={t('replicaRole.one')}>
          {isOutranked ? t('replicaRole.conflict', { name }) : name}
        </Badge>
      ))}
    </span>
  );
}
