import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { extrasOf } from '../../../../protocol/workloads/extra-containers.ts';
import { isDefaultCapability } from '../../../workloads/apps/core/capabilities.ts';

/** Network sysctls, except the common ones that only tune sockets. */
const ROUTING_SYSCTL = /^net(?!\.core\.somaxconn|\.ipv4\.(tcp_|ip_local_|ip_unprivileged_|ping_))/;

/** Checks whether a replica might be able to send from other addresses than its own. All others lack NET_RAW and NET_ADMIN. */
export const canForge = (spec: VersionSpec): boolean =>
  [spec, ...extrasOf(spec)].some(
    ({ privileged, capAdd = [], securityOpt = [], sysctls = [] }) =>
      privileged ||
      !capAdd.every(isDefaultCapability) ||
      securityOpt.some((option) => !option.startsWith('no-new-privileges')) ||
      sysctls.some((entry) => ROUTING_SYSCTL.test(entry)),
  );
