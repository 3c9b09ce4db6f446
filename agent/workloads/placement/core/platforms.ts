import { type Message, msg } from '../../../../protocol/messages/message.ts';

/** The other architectures that a CPU runs natively. Node.js reports ppc64le as `ppc64`. */
const ALSO_NATIVE: ReadonlyMap<string, string> = new Map([
  ['amd64', '386'],
  ['arm64', 'arm'],
  ['ppc64', 'ppc64le'],
]);

/**
 * Explains why a host cannot run an image. Returns undefined if it can, or if either platform is unknown. The host's `emulates`
 * label lists the architectures that it runs through QEMU, separated by commas. Variants such as `v7` are not compared.
 *
 * @param platforms the image's platforms, such as `linux/arm/v7`
 */
export function platformMismatch(
  { os, arch, emulates = '' }: Readonly<Record<string, string>>,
  platforms: readonly string[] = [],
): Message | undefined {
  if (os === undefined || arch === undefined || platforms.length === 0) return undefined;
  const architectures = [arch, ALSO_NATIVE.get(arch) ?? arch, ...emulates.split(',').map((each) => each.trim())];
  const canRun = (platform: string) => architectures.some((each) => `${platform}/`.startsWith(`${os}/${each}/`));
  return platforms.some(canRun) ? undefined : msg('placement.platform', { platforms, host: `${os}/${arch}` });
}

/** Like {@link platformMismatch}, for the images of sidecars and init containers. The message names the container. */
export function extraPlatformMismatch(
  labels: Parameters<typeof platformMismatch>[0],
  platformsByName: Readonly<Record<string, readonly string[]>>,
): Message | undefined {
  for (const [label, platforms] of Object.entries(platformsByName)) {
    const text = platformMismatch(labels, platforms);
    if (text !== undefined) return msg('common.labelled', { label, text });
  }
  return undefined;
}
