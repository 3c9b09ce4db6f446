import type {
  AppOperation,
  BackupOperation,
  DatabaseOperation,
  ImageOperation,
  MoveOperation,
  Operation,
  StackDataOperation,
  StackOperation,
  VolumeOperation,
} from '../../../../protocol/schemas/foundation/operation.ts';
import { linkTo } from '../../../store/link.ts';
import { useApps, useStacks } from '../../../store/lists.ts';
import { t } from '../../../text/text.ts';

const imageKinds: ReadonlySet<string> = new Set<ImageOperation['kind']>(['preheat', 'verify', 'collect']);
const moveKinds: ReadonlySet<string> = new Set<MoveOperation['kind']>(['drain', 'rebalance']);

export const isImageOperation = (operation: Operation): operation is ImageOperation => imageKinds.has(operation.kind);
export const isMoveOperation = (operation: Operation): operation is MoveOperation => moveKinds.has(operation.kind);
export const isVolumeOperation = (operation: Operation): operation is VolumeOperation =>
  operation.kind.startsWith('volume-');
export const isStackOperation = (operation: Operation): operation is StackOperation =>
  operation.kind.startsWith('stack-');
export const isDatabaseOperation = (operation: Operation): operation is DatabaseOperation =>
  operation.kind.startsWith('database-');
export const isStackDataOperation = (operation: Operation): operation is StackDataOperation => 'parts' in operation;
export const isBackupOperation = (operation: Operation): operation is BackupOperation =>
  ['backup-run', 'backup-prune', 'backup-check'].includes(operation.kind);
export const isAppOperation = (operation: Operation): operation is AppOperation =>
  operation.kind !== 'mesh-upgrade' &&
  operation.kind !== 'reboot' &&
  !isImageOperation(operation) &&
  !isMoveOperation(operation) &&
  !isVolumeOperation(operation) &&
  !isDatabaseOperation(operation) &&
  !isBackupOperation(operation) &&
  !isStackDataOperation(operation) &&
  !isStackOperation(operation);

/** Shows the app, stack, image, volumes or host that an operation targets. */
export function Subject({ operation }: { readonly operation: Operation }) {
  if (isAppOperation(operation)) {
    return <AppSubject operation={operation} />;
  }
  if (operation.kind === 'mesh-upgrade') return <span class="wrap">{operation.release}</span>;
  if (operation.kind === 'reboot')
    return <span>{operation.steps.length === 1 ? operation.steps[0]?.hostName : t('operation.allHosts')}</span>;
  if (isStackOperation(operation) || isStackDataOperation(operation)) return <StackSubject name={operation.stack} />;
  if (isBackupOperation(operation)) return <a href={linkTo(['settings'], { tab: 'backups' })}>{operation.target}</a>;
  if (isDatabaseOperation(operation))
    return (
      <a
        href={linkTo(['databases', operation.stack, operation.database])}
      >{`${operation.stack}/${operation.database}`}</a>
    );
  if (isImageOperation(operation))
    return <span class="wrap">{operation.image?.reference ?? t('operation.allImages')}</span>;
  if (isVolumeOperation(operation)) {
    const { stack, volumes } = operation;
    return (
      <span class="row">
        {volumes.map((name) => (
          <a key={name} href={linkTo(['volumes', stack, name])}>{`${stack}/${name}`}</a>
        ))}
      </span>
    );
  }
  const { hostId, hostName } = operation;
  return hostId === undefined ? (
    <span>{t('operation.allHosts')}</span>
  ) : (
    <a href={linkTo(['hosts', hostId])}>{hostName ?? hostId}</a>
  );
}

/** Links to the stack, unless it was removed. */
function StackSubject({ name }: { readonly name: string }) {
  const isThere = useStacks().value?.some((one) => one.name === name) !== false;
  return isThere ? <a href={linkTo(['stacks', name])}>{name}</a> : <span>{name}</span>;
}

/** Links to the app, unless it was deleted or its first deployment failed. */
function AppSubject({ operation: { stack, app, cluster, version } }: { readonly operation: AppOperation }) {
  const { value: apps } = useApps();
  const name = `${stack}/${app}`;
  const isThere = apps?.some((one) => one.stack === stack && one.name === app) !== false;
  return (
    <span>
      {isThere ? <a href={linkTo(['apps', stack, app])}>{name}</a> : name}
      <span class="muted small">
        {version !== undefined && ` v${version}`}
        {cluster !== undefined && cluster !== 'default' && ` · ${cluster}`}
      </span>
    </span>
  );
}
