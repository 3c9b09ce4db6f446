import { actionOf } from '../../../../protocol/foundation/actions.ts';
import type { ResourceKind, ResourceTypes } from '../../../../protocol/resources/resource.ts';
import { can } from '../../../store/permissions.ts';
import { useItem } from '../../../store/resource.ts';
import { DialogButton } from '../users/parts.tsx';
import { EditDialog } from './item-dialogs.tsx';

/** A button that edits a setting which always exists, for users who may change it. */
export function SettingButton({ kind, label }: { readonly kind: ResourceKind; readonly label: string }) {
  const settings: Readonly<Record<string, ResourceTypes['item'] | undefined>> =
    useItem('getSettings', { topics: ['hosts'] }).value ?? {};
  const item = settings[kind.name];
  if (item === undefined || !can(actionOf(kind, 'put'))) return null;
  return (
    <DialogButton label={label}>
      <EditDialog kind={kind} item={item} />
    </DialogButton>
  );
}
