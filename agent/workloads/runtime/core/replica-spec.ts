import type { ResolvedSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { mapExtras } from '../../../../protocol/workloads/extra-containers.ts';
import {
  expandTemplates,
  type TemplateHost,
  templateValuesOf,
} from '../../../../protocol/workloads/swarm-templates.ts';
import type { ContainerIdentity } from './container.ts';
import { defaultHostname, fitHostname } from './hostname.ts';

/** Returns the spec of one replica: with its host name, the variables that identify it, and its templates expanded. */
export function replicaSpec(identity: ContainerIdentity, host: TemplateHost): ResolvedSpec {
  const { spec, stack, app, replica } = identity;
  const values = templateValuesOf(identity, host);
  const labels = new Map(Object.entries({ 'com.docker.stack.namespace': stack, ...spec.labels }));
  const variables = {
    SHOAL_STACK: stack,
    SHOAL_APP: app,
    SHOAL_REPLICA: String(replica),
    SHOAL_HOST: host.hostName,
    SHOAL_ZONE: host.labels.zone ?? '',
  };
  const expand = <Container extends Pick<ResolvedSpec, 'env' | 'binds'>>(container: Container): Container => {
    const { env = {}, binds } = container;
    const own = Object.entries(env).map(([name, value]) => [name, expandTemplates(value, values, labels)]);
    return {
      ...container,
      env: { ...variables, ...Object.fromEntries(own) },
      ...(binds && spec.compose && { binds: binds.map((bind) => expandTemplates(bind, values)) }),
    };
  };
  const expanded = { ...expand(spec), ...mapExtras(spec, expand) };
  if (spec.hostname !== undefined)
    return { ...expanded, hostname: fitHostname(expandTemplates(spec.hostname, values)) };
  // As in Docker, a container in host mode has the name of its host.
  return spec.networkMode === 'host' ? expanded : { ...expanded, hostname: defaultHostname(identity) };
}
