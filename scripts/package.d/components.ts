import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeJson } from './files.ts';

/** Third-party software in an archive. */
export interface Component {
  readonly name: string;
  readonly version: string;
  readonly purl: string;
  /** An SPDX expression, if the package declares one. */
  readonly license?: string | undefined;
  /** The copyright and licence texts. */
  readonly notice: string;
}

interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly license?: string;
  readonly licenses?: readonly { readonly type: string }[];
  readonly author?: string | { readonly name: string };
  readonly dependencies?: Record<string, string>;
}

export const SBOM_FILE = 'sbom.cdx.json';

export const readManifest = (directory: string): Manifest =>
  JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8'));

/** Describes the npm package in a directory. */
export function npmComponent(directory: string): Component {
  const {
    name,
    version,
    author,
    licenses,
    license = licenses?.map(({ type }) => type).join(' OR '),
  } = readManifest(directory);
  const texts = readdirSync(directory, { withFileTypes: true })
    .filter((entry) => entry.isFile() && /^(licen[cs]e|copying|notice)/i.test(entry.name))
    .map((entry) => readFileSync(join(directory, entry.name), 'utf8'))
    .sort();
  if (license === undefined && texts.length === 0) throw new Error(`${name} has no licence, so it cannot be released`);
  const owner = (typeof author === 'object' ? author.name : author) || `the authors of ${name}`;
  const notice =
    texts.join('\n') || `By ${owner}. The package declares the licence ${license}, and has no licence file.`;
  return { name, version, purl: `pkg:npm/${name.replace('@', '%40')}@${version}`, license, notice };
}

/** Describes the npm packages to which a bundle's source files belong. */
export function bundledComponents(files: readonly string[]): Component[] {
  const directories = files.flatMap((file) => file.match(/^\/.*node_modules\/(?:@[^/]+\/)?[^/]+/) ?? []);
  return [...new Set(directories)].map(npmComponent);
}

/** Writes the licence notices and a CycloneDX SBOM. The SBOM has no time or serial number, so it is reproducible. */
export function describeContents(
  directory: string,
  product: { name: string; version: string },
  all: readonly Component[],
): void {
  const components = [...new Map(all.map((each) => [each.purl, each])).values()].sort((a, b) =>
    a.purl < b.purl ? -1 : 1,
  );
  const notices = components.map(({ name, version, notice }) => `===== ${name} ${version} =====\n\n${notice.trim()}\n`);
  writeFileSync(join(directory, 'THIRD-PARTY-NOTICES'), notices.join('\n'));
  writeJson(join(directory, SBOM_FILE), {
    bomFormat: 'CycloneDX',
    specVersion: '1.6',
    version: 1,
    metadata: { component: { type: 'application', ...product, licenses: [{ expression: 'Apache-2.0' }] } },
    components: components.map(({ name, version, purl, license }) => ({
      type: 'library',
      'bom-ref': purl,
      name,
      version,
      purl,
      licenses: license === undefined ? undefined : [{ expression: license }],
    })),
  });
}
