import type { Constraint } from '../../../../protocol/schemas/foundation/common.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import { platformMismatch } from '../../../workloads/placement/core/platforms.ts';

// A build makes an image for the architecture of its own host, and the app then runs only on such hosts. Among the architectures
// of the hosts that suit the app, these come first:
//
// 1. One that a host can build.
// 2. That of the hosts which run the app, and then that of its deployed image. For example, its volume may be on the only ARM host.
// 3. That of most hosts.
//
// An architecture that those hosts only emulate is used if none of their own can be built.

type Labels = Readonly<Record<string, string>>;

export interface ArchitectureFacts {
  /** The hosts that meet the app's rules. */
  readonly suitable: readonly {
    readonly labels: Labels;
    readonly runsApp: boolean;
    readonly takesContainers: boolean;
  }[];
  readonly constraints: readonly Constraint[];
  /** The platforms of the app's deployed image. */
  readonly platforms: readonly string[];
  /** The architectures of the hosts that may run the build. */
  readonly buildable: readonly string[];
}

/** Returns the architecture on which to build an app's image, or undefined if nothing says which hosts will run it. */
export function chooseArchitecture({
  suitable,
  constraints,
  platforms,
  buildable,
}: ArchitectureFacts): string | undefined {
  // A machine pool may add the first such host later.
  if (suitable.length === 0) return constraints.find(({ label, op }) => label === 'arch' && op === '==')?.values[0];
  const ranked = [...Map.groupBy(suitable, ({ labels }) => labels.arch ?? '')]
    .filter(([arch]) => arch !== '')
    .map(([arch, hosts]) => ({
      arch,
      canBuild: Number(buildable.includes(arch)),
      running: hosts.filter(({ runsApp }) => runsApp).length,
      isDeployed: Number(platforms.some((platform) => platform.split('/')[1] === arch)),
      open: hosts.filter(({ takesContainers }) => takesContainers).length,
    }))
    .sort(
      (a, b) =>
        b.canBuild - a.canBuild ||
        b.running - a.running ||
        b.isDeployed - a.isDeployed ||
        b.open - a.open ||
        compareText(a.arch, b.arch),
    );
  const [best] = ranked;
  if (best === undefined || best.canBuild === 1) return best?.arch;
  const isEmulated = (arch: string) => suitable.some(({ labels }) => !platformMismatch(labels, [`linux/${arch}`]));
  return buildable.toSorted(compareText).find(isEmulated) ?? best.arch;
}
