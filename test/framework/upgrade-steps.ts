import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isOlderVersion } from '../../protocol/fleet/is-older-version.ts';

/*
 * The API, the commands and `--json` may differ from those of a release only if the changelog gives the upgrade step.
 *
 * A difference is a sentence with its names in backticks, such as "`shoal host ls` has lost `--members`". Its step is one list item under
 * "Before you upgrade", in the section of a later version, that has each of those names in backticks.
 */

const CHANGELOG = join(import.meta.dirname, '../../CHANGELOG.md');

const namesIn = (text: string): string[] => text.match(/`[^`]+`/g) ?? [];

function upgradeStepsAfter(release: string, changelog: string): string[] {
  return changelog
    .split(/^## /m)
    .slice(1)
    .filter((section) => isOlderVersion(release, section.split(/\s/)[0] ?? ''))
    .flatMap((section) => section.split(/^### /m))
    .filter((subsection) => subsection.startsWith('Before you upgrade\n'))
    .flatMap((subsection) => subsection.split(/^- /m).slice(1));
}

/** Returns the differences from a release, such as `0.4.0`, for which the changelog gives no upgrade step. */
export function withoutUpgradeStep(
  differences: readonly string[],
  release: string,
  changelog: string = readFileSync(CHANGELOG, 'utf8'),
): string[] {
  const steps = upgradeStepsAfter(release, changelog).map(namesIn);
  return differences.filter((difference) => {
    const names = namesIn(difference);
    return names.length === 0 || !steps.some((step) => names.every((name) => step.includes(name)));
  });
}
