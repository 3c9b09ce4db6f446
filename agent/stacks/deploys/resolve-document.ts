import { createHmac } from 'node:crypto';
import { ShoalError } from '../../../protocol/errors.ts';
import { fromAllContainers } from '../../../protocol/extra-containers.ts';
import type { StackRequest } from '../../../protocol/schemas/stacks/stack.ts';
import type { StackDocument, StackNotice, StackService } from '../../../protocol/schemas/stacks/stack-document.ts';
import type { Version } from '../../../protocol/schemas/workloads/version.ts';
import { canonicalJson } from '../../foundation/lib/core/canonical-json.ts';
import { Limiter } from '../../foundation/lib/limiter.ts';
import type { ImageUser } from '../../workloads/apps/api.ts';
import { readApp } from '../../workloads/apps/core/apps.ts';
import { readVersion } from '../../workloads/apps/core/versions.ts';
import { resolveSpec } from '../../workloads/apps/routes/resolve-image.ts';
import { reviewBuiltImage } from './built-images.ts';
import type { PinnedDocument, PinnedService } from './core/change-set.ts';
import { adaptToRelease } from './core/compose-parity.ts';
import { errorsOf } from './core/draft.ts';
import { adaptToFork } from './core/fork-document.ts';
import { applyPins } from './core/image-pins.ts';
import { adaptToPreview } from './core/preview-document.ts';
import type { StacksDeps } from './deps.ts';
import { resolveRoutes } from './resolve-routes.ts';
import type { LoadedRequest } from './source/plan-request.ts';
import { deployedServices } from './stored-changes.ts';

/** Changes with the values of a service's secrets, so that a new value makes a new version. */
const SECRETS_LABEL = 'stack.shoal.secrets';
/** Changes with the dependencies that a service must restart with. */
const DEPENDENCIES_LABEL = 'stack.shoal.dependencies';
const RESOLVES_AT_ONCE = 8;

/** Hashes a value with a key, so that users cannot guess a secret in it. A rotated key would redeploy unchanged services. */
export const keyedHash = ({ cipher }: StacksDeps, value: unknown): string =>
  createHmac('sha256', cipher.firstKey ?? '')
    .update(canonicalJson(value))
    .digest('hex')
    .slice(0, 32);

export function deployedVersion({ records }: StacksDeps, stack: string, name: string) {
  const app = readApp(records, stack, name);
  return app?.deployments[0] && readVersion(records, app, app.deployments[0].version);
}

/**
 * Returns the deployed version if its digests should be kept. As in Docker Compose, an upstream tag is looked up again only on
 * request, while an image that was pushed to the mesh counts as local.
 */
function versionToKeep(version: Version | undefined) {
  return /^[^/@]*[.:]/.test(version?.resolvedImage ?? '') ? version : undefined;
}

function withSecretsLabel(
  deps: StacksDeps,
  stack: string,
  service: StackService,
  { secrets = [] }: StackDocument,
): StackService {
  const { spec } = service;
  const values = fromAllContainers(spec, (container) => container.secrets).flatMap(
    (used) => secrets.find(({ name }) => name === used.name)?.valueBase64 ?? [],
  );
  if (values.length === 0) return service;
  return {
    ...service,
    spec: { ...spec, labels: { ...spec.labels, [SECRETS_LABEL]: keyedHash(deps, [stack, values]) } },
  };
}

function withDependencyLabels(deps: StacksDeps, services: readonly PinnedService[]): PinnedService[] {
  const hashes = new Map(
    services.map(({ name, spec, images }) => [
      name,
      keyedHash(deps, [spec, images.resolvedImage ?? '', images.extraImages ?? {}]),
    ]),
  );
  return services.map((service) => {
    const { spec, dependsOn = [] } = service;
    const followed = dependsOn.flatMap((each) => (each.restart && hashes.get(each.service)) || []);
    if (followed.length === 0) return service;
    return {
      ...service,
      spec: { ...spec, labels: { ...spec.labels, [DEPENDENCIES_LABEL]: keyedHash(deps, followed) } },
    };
  });
}

/** Returns the document of a request with its images resolved and its passwords hashed. It is absent if the Compose files have errors. */
export async function resolveDocument(
  deps: StacksDeps,
  stack: string,
  { document: given, pins = [], unbuilt = [], ...request }: LoadedRequest & Pick<StackRequest, 'pull'>,
  { actor, signal }: ImageUser,
): Promise<{ document?: PinnedDocument; notices: StackNotice[] }> {
  const notices = [...request.notices];
  if (given === undefined) return { notices };
  const forked = adaptToFork(deps.records, stack, given);
  const confined = adaptToPreview(deps.records, stack, forked.document, (parent) => deployedServices(deps, parent));
  const { document, notices: ofRelease } = adaptToRelease(deps.records, stack, confined.document);
  const { services, notices: ofRoutes } = await resolveRoutes(deps, stack, document.services);
  notices.push(...forked.notices, ...confined.notices, ...ofRelease, ...ofRoutes);
  if (services === undefined) return { notices };
  const limiter = new Limiter(RESOLVES_AT_ONCE);
  const resolve = async (declared: StackService) => {
    if (request.withImages) return request.withImages(withSecretsLabel(deps, stack, declared, document));
    const deployed = deployedVersion(deps, stack, declared.name);
    const pinned = applyPins(declared, pins, deployed);
    const built = pinned ? undefined : reviewBuiltImage(deps, stack, declared, deployed);
    if (built) notices.push(built.notice);
    const service = pinned?.service ?? built?.kept ?? declared;
    if (fromAllContainers(service.spec, ({ image }) => [image]).some((image) => unbuilt.includes(image)))
      return { ...withSecretsLabel(deps, stack, service, document), images: {} };
    // By digest, because a rebuild that was not deployed may have moved the tag.
    const main = built?.kept && deployed?.resolvedImage ? { image: deployed.resolvedImage } : {};
    const kept = pinned ? deployed : request.pull || service.pull ? undefined : versionToKeep(deployed);
    const images = await limiter
      .run(() =>
        resolveSpec(deps.platform, { spec: pinned?.lookup ?? service.spec, ...main }, { actor, stack, signal }, kept),
      )
      .catch((error: unknown) => {
        if (!(error instanceof ShoalError)) throw error;
        notices.push(...errorsOf(error.codedMessage, error.fieldErrors, service));
        return {};
      });
    return { ...withSecretsLabel(deps, stack, service, document), images };
  };
  return {
    document: { ...document, services: withDependencyLabels(deps, await Promise.all(services.map(resolve))) },
    notices,
  };
}
