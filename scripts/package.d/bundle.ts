import { join, resolve } from 'node:path';
import { type BuildOptions, build, type Plugin } from 'esbuild';
import { build as buildPage } from 'vite';

export const ROOT = resolve(import.meta.dirname, '../..');

/** Packages with a native addon. They are not bundled: a release has them next to dist/. */
export const EXTERNAL = ['level'];
/** Native addons that ssh2, a dependency of dockerode, tries to load and can do without. They are neither bundled nor installed. */
const OPTIONAL_ADDONS = ['cpu-features', '*.node'];

/** Bundles the CLI, the agent and its services. Returns the source files that contributed code. */
export async function bundleAgent(outdir: string, overrides: BuildOptions = {}): Promise<string[]> {
  const { metafile } = await build({
    entryPoints: {
      shoal: join(ROOT, 'agent/cli/main.ts'),
      'shoal-network': join(ROOT, 'agent/traffic/network/service/main.ts'),
      'image-thread': join(ROOT, 'agent/images/registry/thread/image-thread.ts'),
    },
    outdir,
    // Paths become part of the bundle, so they must not depend on where the checkout or its node_modules is.
    absWorkingDir: ROOT,
    preserveSymlinks: true,
    bundle: true,
    splitting: true,
    chunkNames: 'chunks/[name]-[hash]',
    platform: 'node',
    target: 'node24',
    format: 'esm',
    // V8 keeps the source text in memory, so a smaller bundle saves memory. Identifiers are not minified, to keep stack traces readable.
    minifySyntax: true,
    minifyWhitespace: true,
    lineLimit: 200,
    legalComments: 'none',
    external: [...EXTERNAL, ...OPTIONAL_ADDONS],
    // Bundled CommonJS packages need `require` and `__dirname`.
    banner: {
      js: "import{createRequire as __createRequire}from'node:module';const require=__createRequire(import.meta.url);const __filename=import.meta.filename,__dirname=import.meta.dirname;",
    },
    logLevel: 'warning',
    ...overrides,
    metafile: true,
  });

  return Object.values(metafile.outputs)
    .flatMap(({ inputs }) => Object.entries(inputs))
    .filter(([, { bytesInOutput }]) => bytesInOutput > 0)
    .map(([path]) => resolve(ROOT, path));
}

/** Bundles the console. Returns the source files that contributed code. */
export async function bundlePage(outDir: string): Promise<string[]> {
  const result = await buildPage({
    configFile: join(ROOT, 'console/vite.config.ts'),
    configLoader: 'native', // The other loaders write into node_modules, which may be read-only.
    build: { outDir, emptyOutDir: true },
  });
  return [result]
    .flat()
    .flatMap((each) => ('output' in each ? each.output : []))
    .flatMap((file) => (file.type === 'chunk' ? file.moduleIds : []));
}

/** Returns a plugin that bundles other contents in place of a file of the checkout. */
export function replaceFile(file: string, contents: string): Plugin {
  const filter = new RegExp(`^${join(ROOT, file).replace(/[$()*+.?[\\\]^{|}]/g, '\\$&')}$`);
  return { name: file, setup: (bundler) => bundler.onLoad({ filter }, () => ({ contents, loader: 'default' })) };
}
