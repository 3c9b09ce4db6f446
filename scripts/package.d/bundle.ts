import { isAbsolute, join, resolve } from 'node:path';
import { transform } from 'esbuild';
import { build, type CodeSplittingGroup, type Plugin } from 'rolldown';
import { build as buildPage } from 'vite';
import { english } from '../../protocol/messages/english.ts';

export const ROOT = resolve(import.meta.dirname, '../..');

/** Packages with a native addon. They are not bundled: a release has them next to dist/. */
export const EXTERNAL = ['level'];
/** Native addons that ssh2, a dependency of dockerode, tries to load and can do without. They are neither bundled nor installed. */
const OPTIONAL_ADDONS = ['cpu-features', /\.node$/];

/**
 * Features of libraries that the agent never uses, as the file that requires one and what it requires. The libraries would load them
 * at every start, so the bundle has a function that throws in their place.
 */
const UNUSED = [
  ['docker-modem/lib/modem.js', './ssh'], // Docker over SSH
  ['dockerode/lib/docker.js', './session'], // builds, for which the agent has its own client
  ['dockerode/lib/docker.js', './buildkit'],
  ['dockerode/lib/util.js', 'tar-fs'],
  ['fastify/fastify.js', 'light-my-request'], // inject(), for tests
  ['fastify/lib/schema-controller.js', '@fastify/fast-json-stringify-compiler'],
] as const;

/** An `import` of a built-in module reads all its exports. For these, that loads fetch, WebSocket, the root certificates or streams. */
const COSTLY_BUILT_INS = /^node:(fs|http|process|tls)$/;

/** Bundles a CommonJS stand-in for the modules above. Those of built-in modules read an export only when it is used. */
const standIns: Plugin = {
  name: 'stand-ins',
  resolveId: {
    filter: { id: [COSTLY_BUILT_INS, ...UNUSED.map(([, path]) => new RegExp(`^${path}$`))] },
    handler(path, importer, { kind }) {
      const isUnused = UNUSED.some((each) => importer?.endsWith(each[0]) && path === each[1]);
      return isUnused || (COSTLY_BUILT_INS.test(path) && kind === 'import-statement') ? `\0stand-in:${path}` : null;
    },
  },
  load: {
    filter: { id: /^\0stand-in:/ },
    handler(id) {
      const path = id.replace(/^.*?:/, '');
      return COSTLY_BUILT_INS.test(path)
        ? `module.exports = process.getBuiltinModule('${path}');`
        : `module.exports = () => { throw new Error('${path} is not in the bundle'); };`;
    },
  },
};

/**
 * V8 keeps the source text in memory, so a smaller bundle saves memory. Identifiers are not minified, to keep stack traces readable.
 * Rolldown's own minifier cannot limit the length of lines, and Node.js prints the whole line of an uncaught error.
 */
const minify: Plugin = {
  name: 'minify',
  renderChunk: async (code) =>
    (
      await transform(code, {
        target: 'node26',
        minifySyntax: true,
        minifyWhitespace: true,
        lineLimit: 200,
        legalComments: 'none',
      })
    ).code,
};

/**
 * Most commands and the network service never need the 400 kB of English messages, so they are read on first use. The file is opened
 * at once, because a service can outlive its release.
 */
const messagesOnDemand: Plugin = {
  name: 'messages-on-demand',
  load: {
    filter: { id: join(ROOT, 'protocol/messages/english.ts') },
    handler() {
      const file = this.emitFile({ type: 'asset', fileName: 'messages.json', source: JSON.stringify(english) });
      return `import { closeSync, openSync, readFileSync } from 'node:fs';
        const descriptor = openSync(new URL(import.meta.ROLLUP_FILE_URL_${file}));
        let messages;
        function read() {
          if (messages === undefined) {
            messages = JSON.parse(readFileSync(descriptor, 'utf8'));
            closeSync(descriptor);
          }
          return messages;
        }
        export const english = new Proxy({}, {
          get: (_, code) => read()[code],
          getOwnPropertyDescriptor: (_, code) => Object.getOwnPropertyDescriptor(read(), code),
        });`;
    },
  },
};

/** Every command loads the first file. Most commands import what the second one does, which has `shoal ps`. */
const CLI_ROOTS = ['agent/cli/run.ts', 'agent/cli/commands/workloads/container.ts'].map((file) => join(ROOT, file));

/** Node.js takes longer to load a file than to compile 10 kB, so what these roots import goes into two files instead of 40. */
function cliGroup(): CodeSplittingGroup {
  let imported: Set<string> | undefined;
  return {
    debugName: 'cli',
    name(id, context) {
      if (imported === undefined) {
        imported = new Set(CLI_ROOTS);
        // The loop also visits the modules that it adds.
        for (const each of imported)
          for (const next of context.getModuleInfo(each)?.importedIds ?? []) imported.add(next);
      }
      if (!imported.has(id) || CLI_ROOTS.includes(id)) return null;
      // The network service and the image thread need some of the protocol too, and none of the CLI.
      return /\/(agent\/cli|node_modules)\//.test(id) ? 'cli' : 'common';
    },
  };
}

interface BundleOptions {
  /** Source files by the name of their bundle. Default: the CLI with the agent, and its services. */
  readonly entries?: Record<string, string>;
  readonly plugins?: readonly Plugin[];
}

const ENTRIES = {
  shoal: 'agent/cli/main.ts',
  'shoal-network': 'agent/traffic/network/service/main.ts',
  'image-thread': 'agent/images/registry/thread/image-thread.ts',
};

/** Bundles the CLI, the agent and its services. Code behind an `import()` gets a file of its own. Returns the source files that contributed code. */
export async function bundleAgent(dir: string, options: BundleOptions = {}): Promise<string[]> {
  const { entries = ENTRIES, plugins = [] } = options;
  const { output } = await build({
    input: entries,
    // Paths become part of the bundle, so they must not depend on where the checkout or its node_modules is.
    cwd: ROOT,
    resolve: { symlinks: false },
    platform: 'node',
    external: [...EXTERNAL, ...OPTIONAL_ADDONS],
    plugins: [...plugins, standIns, messagesOnDemand, minify],
    // Bundled CommonJS packages need these.
    transform: { define: { __dirname: 'import.meta.dirname', __filename: 'import.meta.filename' } },
    preserveEntrySignatures: false,
    output: {
      dir,
      format: 'esm',
      chunkFileNames: 'chunks/[name]-[hash].js',
      minify: false,
      codeSplitting: { groups: [cliGroup()], includeDependenciesRecursively: false },
    },
  });
  return output
    .flatMap((file) => (file.type === 'chunk' ? Object.entries(file.modules) : []))
    .filter(([path, { renderedLength }]) => renderedLength > 0 && isAbsolute(path))
    .map(([path]) => path);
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
  return {
    name: file,
    load: { filter: { id: join(ROOT, file) }, handler: () => contents },
  };
}
