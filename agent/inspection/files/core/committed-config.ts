type Config = Readonly<Record<string, unknown>>;

/** The environment is the image's, because the container's has its secrets, and passwords that were set as plain variables. */
const FROM_IMAGE = ['Env', 'ExposedPorts', 'Volumes', 'Healthcheck', 'Shell'];
const FROM_CONTAINER = ['Entrypoint', 'Cmd', 'User', 'WorkingDir', 'StopSignal'];
/** Shoal's own labels, and those that would say that the image was built from a git commit. */
const DROPPED_LABEL = /^shoal\.|^org\.opencontainers\.image\.(revision|created|base\..*)$/;

const pick = (config: Config, keys: readonly string[]) =>
  Object.fromEntries(keys.filter((key) => config[key]).map((key) => [key, config[key]]));

/** Builds the OCI config of a committed container, without its layers, from Docker's `Config` of the container and its image. */
export function committedConfig(source: Readonly<Record<'platform' | 'imageConfig' | 'containerConfig', Config>>) {
  const { platform, imageConfig, containerConfig } = source;
  const labels = Object.entries(imageConfig.Labels ?? {}).filter(([key]) => !DROPPED_LABEL.test(key));
  const config = { ...pick(imageConfig, FROM_IMAGE), ...pick(containerConfig, FROM_CONTAINER) };
  return { ...platform, config: { ...config, Labels: Object.fromEntries(labels) } };
}
