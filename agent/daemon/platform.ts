import type { AccessApi } from '../access/api.ts';
import type { AppsApi } from '../apps/api.ts';
import type { AuditApi } from '../audit/api.ts';
import type { AutoscalingApi } from '../autoscaling/api.ts';
import type { BackupsApi } from '../backups/api.ts';
import type { BootstrapApi } from '../bootstrap/api.ts';
import type { BuildsApi } from '../builds/api.ts';
import type { BuildTriggersApi } from '../builds/triggers/api.ts';
import type { CatalogApi } from '../catalog/api.ts';
import type { CertificatesApi } from '../certificates/api.ts';
import type { EventsApi } from '../events/api.ts';
import type { FilesApi } from '../files/api.ts';
import type { HostsApi } from '../hosts/api.ts';
import type { ImagesApi } from '../images/api.ts';
import type { IngressApi } from '../ingress/api.ts';
import type { IntegrityApi } from '../integrity/api.ts';
import type { JobsApi } from '../jobs/api.ts';
import type { KeysApi } from '../keys/api.ts';
import type { LogsApi } from '../logs/api.ts';
import type { MetricsApi } from '../metrics/api.ts';
import type { NetworkApi } from '../network/api.ts';
import type { NotificationsApi } from '../notifications/api.ts';
import type { OperationsApi } from '../operations/api.ts';
import type { QuotasApi } from '../quotas/api.ts';
import type { ReleasesApi } from '../releases/api.ts';
import type { SecretsApi } from '../secrets/api.ts';
import type { SnapshotsApi } from '../snapshots/api.ts';
import type { SshApi } from '../ssh/api.ts';
import type { StacksApi } from '../stacks/api.ts';
import type { TeamsApi } from '../teams/api.ts';
import type { TerminalApi } from '../terminal/api.ts';
import type { UsersApi } from '../users/api.ts';
import type { VolumesApi } from '../volumes/api.ts';

/** Everything that the HTTP API serves: the APIs of all modules, merged into one object. */
export interface Platform
  extends CatalogApi,
    AccessApi,
    UsersApi,
    EventsApi,
    HostsApi,
    BootstrapApi,
    OperationsApi,
    KeysApi,
    BackupsApi,
    AuditApi,
    AppsApi,
    SecretsApi,
    ImagesApi,
    StacksApi,
    BuildsApi,
    BuildTriggersApi,
    IntegrityApi,
    TeamsApi,
    VolumesApi,
    SnapshotsApi,
    ReleasesApi,
    NetworkApi,
    CertificatesApi,
    IngressApi,
    LogsApi,
    JobsApi,
    TerminalApi,
    FilesApi,
    SshApi,
    QuotasApi,
    NotificationsApi,
    MetricsApi,
    AutoscalingApi {}
