import type { DetectOptions, LanguagePlan } from '../instructions.ts';
import {
  entriesAt,
  existing,
  plainPath,
  readManifest,
  type SourceFiles,
  textAt,
  textsLike,
  valueAt,
} from '../source-files.ts';
import { buildScriptOf, dependenciesOf, isModernYarn, nodeStage } from './node-stage.ts';
import { planBuiltSite, planStatic, siteRoot } from './static.ts';

const DEVELOPMENT_SERVER =
  /(^| )(vite( |$)|(react-scripts|craco|docusaurus) start|(ng|vue-cli-service|webpack) serve|webpack-dev-server|(astro|next|nuxt|gatsby) (dev|preview)|parcel|live-server|eleventy|(npm run|yarn|pnpm) dev$)/;
/** The servers that frameworks build, by dependency. */
const SERVERS = {
  next: 'next start',
  nuxt: 'node .output/server/index.mjs',
  '@sveltejs/adapter-node': 'node build',
  '@astrojs/node': 'node dist/server/entry.mjs',
};
/** The dependency, the output directory, and whether the site is a single-page app. */
const SITES = [
  ['astro', 'dist', false],
  ['gatsby', 'public', false],
  ['@docusaurus/core', 'build', false],
  ['@11ty/eleventy', '_site', false],
  ['@sveltejs/adapter-static', 'build', true],
  ['react-scripts', 'build', true],
  ['@vue/cli-service', 'dist', true],
  ['parcel', 'dist', true],
  ['webpack-dev-server', 'dist', true],
] as const;
const SERVER_LIBRARIES = ['express', 'fastify', 'koa', 'hono', '@hapi/hapi', '@nestjs/core'];
const SCRIPT_DEPTH_MAX = 4;
const SCRIPT_LENGTH_MAX = 1_024;

/** Plans a Node.js server, or a site that Node.js builds. `command` is from the recipe or the Procfile. */
export function planNode(files: SourceFiles, options: DetectOptions, command?: string): LanguagePlan | undefined {
  if (!files.has('package.json')) return undefined;
  const manifest = readManifest(files, 'package.json');
  const dependencies = dependenciesOf(manifest);
  const isBuilt = Boolean(options.buildScript || buildScriptOf(manifest));
  const site = (directory: string, isSinglePage: boolean) =>
    planBuiltSite(nodeStage(files, options, 'build'), directory, isSinglePage);
  if (command === undefined && /^[^/\n]{0,80}\boutput: *["']export["']/m.test(textsLike(files, /^next\.config\./)))
    return site('out', false);

  const script = [...(dependencies.has('@nestjs/core') ? ['start:prod'] : []), 'start'].find((name) => {
    const text = textAt(manifest, 'scripts', name);
    return text !== undefined && !DEVELOPMENT_SERVER.test(text);
  });
  const server = Object.entries(SERVERS).find(([name]) => dependencies.has(name))?.[1];
  const hasServer = files.has('server.js') || SERVER_LIBRARIES.some((name) => valueAt(manifest, 'dependencies', name));
  const program = server ?? mainProgram(files, manifest, isBuilt);
  if ((command ?? script ?? server) === undefined) {
    const output = isBuilt ? siteOutput(files, dependencies) : undefined;
    if (output !== undefined && !files.has('server.js')) return site(...output);
    const root = hasServer ? undefined : siteRoot(files);
    // A script beside index.html is for the browser. One outside the site's directory may be its server.
    if (root !== undefined && (root === '.' || program === undefined || (isBuilt && program.includes('/'))))
      return isBuilt || entriesAt(manifest, 'dependencies').length > 0 ? site(root, false) : planStatic(files, options);
  }
  const start = startCommandOf(files, script, program);
  return {
    language: 'node',
    lines: [...nodeStage(files, options), 'ENV HOST=0.0.0.0'],
    port: 3_000,
    start,
    isServer: hasServer || server !== undefined,
  };
}

function startCommandOf(
  files: SourceFiles,
  script: string | undefined,
  program: string | undefined,
): string | undefined {
  // Yarn's Plug'n'Play has no node_modules, so only Yarn can start a program.
  if (isModernYarn(files)) return (script ?? program) && `yarn ${script ?? program}`;
  return script ? `npm run ${script}` : program;
}

function mainProgram(files: SourceFiles, manifest: unknown, isBuilt: boolean): string | undefined {
  const main = plainPath(textAt(manifest, 'main'));
  const usual = ['server', 'index', 'app', 'main', 'src/server', 'src/index'].flatMap((name) => [
    `${name}.js`,
    `${name}.mjs`,
  ]);
  const path =
    main !== undefined && (files.has(main) || (isBuilt && main.includes('/'))) ? main : existing(files, ...usual)[0];
  return path && `node ${path}`;
}

function siteOutput(files: SourceFiles, dependencies: ReadonlyMap<string, unknown>): [string, boolean] | undefined {
  const configured = plainPath(
    /\boutDir: *["']([^"']{1,200})["']/.exec(textsLike(files, /^(vite|astro)\.config\./))?.[1],
  );
  const known = SITES.find(([name]) => dependencies.has(name));
  if (known !== undefined) return [configured ?? known[1], known[2]];
  if (dependencies.has('vite') && files.has('index.html')) return [configured ?? 'dist', true];
  const [name, project] = entriesAt(readManifest(files, 'angular.json'), 'projects')[0] ?? [];
  if (name === undefined) return undefined;
  const build = valueAt(project, 'architect', 'build');
  const base =
    textAt(build, 'options', 'outputPath') ?? textAt(build, 'options', 'outputPath', 'base') ?? `dist/${name}`;
  const directory = plainPath(textAt(build, 'builder')?.endsWith(':application') ? `${base}/browser` : base);
  return directory === undefined ? undefined : [directory, true];
}

/** Replaces a final `npm start` or `npm run NAME` with its script, because package managers do not reliably pass on the stop signal. */
export function expandScript(files: SourceFiles, command: string): string {
  if (isModernYarn(files)) return command;
  const scripts = valueAt(readManifest(files, 'package.json'), 'scripts');
  let expanded = command;
  for (let depth = 0; depth < SCRIPT_DEPTH_MAX; depth++) {
    const call = /(?<=^|&& )(?:npm|yarn|pnpm)(?: run)? ([\w:.-]+)$/.exec(expanded);
    const [before, script, after] = ['pre', '', 'post'].map((prefix) => textAt(scripts, `${prefix}${call?.[1]}`));
    if (call === null || script === undefined || after !== undefined) break;
    const text = before === undefined ? script : `(${before}) && ${script}`;
    // After `cd`, the script is that of another package.
    if (/npm_|#/.test(text) || text.length > SCRIPT_LENGTH_MAX || /\bcd /.test(expanded)) break;
    expanded = expanded.slice(0, call.index) + text;
  }
  return expanded;
}
