import { globSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { modules } from '../../agent/daemon/modules.ts';
import { codeOf, findCycles, type Import, importsOf, moduleOf, root, sourcesIn } from './import-graph.ts';

/** The modules of the agent. Each may import `protocol/` and the modules before it. */
const moduleOrder = [...modules.folders.filter((folder) => folder.split('/').length === 2), 'daemon'];
const areaOf = (module: string) => module.split('/')[0] ?? '';
const areas = [...new Set(modules.folders.map(areaOf))];

/** Packages that only these folders may import. */
const packageOwners: readonly { readonly name: RegExp; readonly folders: readonly string[] }[] = [
  { name: /^(@libp2p\/|libp2p$|@multiformats\/)/, folders: ['agent/foundation/mesh/libp2p'] },
  { name: /^dockerode$/, folders: ['agent/foundation/docker/dockerode'] },
  { name: /^level$/, folders: ['agent/foundation/mesh/level'] },
  { name: /^@fastify\//, folders: ['agent/foundation/http', 'agent/inspection/terminal'] },
  { name: /^prom-client$/, folders: ['agent/inspection/metrics'] },
  { name: /^(commander|diff)$/, folders: ['agent/cli'] },
  { name: /^@modelcontextprotocol\//, folders: ['agent/cli/mcp'] },
  { name: /^pino$/, folders: ['agent/foundation/lib'] },
  { name: /^(preact|@preact\/signals)/, folders: ['console'] },
  { name: /^@xterm\//, folders: ['console/screens/inspection/terminal'] },
  { name: /^@(codemirror|lezer)\//, folders: ['console/ui'] },
  { name: /^uplot/, folders: ['console/screens/inspection/metrics'] },
];

const files = ['protocol', 'agent', 'console'].flatMap(sourcesIn);
const imports = files.flatMap(importsOf);
const localImports = imports.filter(({ isPackage }) => !isPackage);

const foldersIn = (folder: string) =>
  readdirSync(join(root, folder), { withFileTypes: true })
    .flatMap((entry) => (entry.isDirectory() ? entry.name : []))
    .sort();
const isIn = (path: string, ...places: readonly string[]) =>
  places.some((place) => path === place || path.startsWith(`${place}/`));
const describeAll = (list: readonly Import[]) => list.map(({ file, target }) => `${file} imports ${target}`);
const importsLeaving = (folder: string, allowed: readonly string[]) =>
  localImports.filter(({ file, target }) => isIn(file, folder) && !isIn(target, folder, ...allowed));

describe('areas', () => {
  it('are the folders of agent/, with the daemon and the CLI', () => {
    expect(foldersIn('agent')).toEqual([...areas, 'daemon', 'cli'].sort());
    expect(foldersIn('agent').length).toBeLessThanOrEqual(14);
  });

  it('follow each other in the module order, so they import one way', () => {
    const indexes = modules.folders.map((folder) => areas.indexOf(areaOf(folder)));
    expect(indexes).toEqual(indexes.toSorted((a, b) => a - b));
  });

  it.each([
    'agent/cli/commands',
    'protocol/schemas',
    'console/screens',
    ...['unit', 'property', 'sim', 'conformance', 'system', 'browser', 'cluster'].map((level) => `test/${level}`),
  ])('group %s', (folder) => {
    const others = folder.startsWith('test/') ? ['daemon', 'cli', 'console', 'protocol', 'framework'] : [];
    expect(foldersIn(folder).filter((name) => ![...areas, ...others].includes(name))).toEqual([]);
    const loose = globSync('*.{ts,tsx}', { cwd: join(root, folder) });
    expect(loose.filter((name) => !['index.ts', 'commands.ts', 'resource-kinds.ts'].includes(name))).toEqual([]);
  });
});

describe('protocol/', () => {
  it('has loose files only for what all areas use', () => {
    expect(globSync('*.ts', { cwd: join(root, 'protocol') }).sort()).toEqual([
      'api-client.ts',
      'digest.ts',
      'errors.ts',
      'ids.ts',
      'limits.ts',
      'units.ts',
      'version.ts',
    ]);
  });
});

describe('modules', () => {
  it('are all listed in the module order', () => {
    expect([...new Set(sourcesIn('agent').map(moduleOf))].sort()).toEqual([...moduleOrder, 'cli'].sort());
    expect(localImports.length).toBeGreaterThan(1_000);
  });

  it.each(moduleOrder)('%s imports only earlier modules', (name) => {
    const earlier = moduleOrder.slice(0, moduleOrder.indexOf(name)).map((other) => `agent/${other}`);
    expect(describeAll(importsLeaving(`agent/${name}`, ['protocol', 'package.json', ...earlier]))).toEqual([]);
  });

  it('are described in agent/README.md, in their order', () => {
    const rows = readFileSync(join(root, 'agent/README.md'), 'utf8').match(
      /(?<=^\| \[`[\w-]+`\]\()[\w/-]+(?=\/README)/gm,
    );
    expect(rows).toEqual([...moduleOrder, 'cli']);
  });

  it('are drawn in ARCHITECTURE.md, in their order', () => {
    const rows = readFileSync(join(root, 'ARCHITECTURE.md'), 'utf8').matchAll(/^. │ (\w+) +│ ([^│]+)│/gm);
    const drawn = [...rows].reverse().flatMap(([, area, names = '']) =>
      area === 'daemon'
        ? area
        : names
            .trim()
            .split(/ +/)
            .map((name) => `${area}/${name}`),
    );
    expect(drawn).toEqual(moduleOrder);
  });

  it('each have exactly one README, as their areas do', () => {
    const readmes = globSync('agent/*/**/README.md', { cwd: root });
    expect(readmes.sort()).toEqual([...areas, ...moduleOrder, 'cli'].map((name) => `agent/${name}/README.md`).sort());
  });
});

describe('clients', () => {
  it('the protocol imports nothing else', () => {
    expect(describeAll(importsLeaving('protocol', []))).toEqual([]);
  });

  it('the console imports only the protocol', () => {
    expect(describeAll(importsLeaving('console', ['protocol']))).toEqual([]);
  });

  it('the CLI imports only the protocol, and the entry point of the agent', () => {
    expect(describeAll(importsLeaving('agent/cli', ['protocol', 'package.json', 'agent/daemon/main.ts']))).toEqual([]);
  });
});

describe('import cycles', () => {
  it('are detected', () => {
    const edges = ['ab', 'bc', 'cb', 'ad'].map(([file = '', target = '']) => ({ file, target }));
    expect(findCycles(edges)).toEqual(['b -> c -> b']);
  });

  it('do not exist, not even between types', () => {
    expect(findCycles(localImports)).toEqual([]);
  });
});

describe('pure code', () => {
  // Decisions read the catalog through record kinds, so `records.ts` must be pure too.
  const isPure = (path: string) =>
    /^agent\/(data\/backups\/(places|schedules|drills)|data\/databases\/ha|traffic\/ingress\/floating|[^/]+\/[^/]+)\/(core\/|(git-|trigger-|image-update-)?records\.ts$)/.test(
      path,
    ) || /^agent\/data\/backups\/wal\/(core\/(?!offsite-log)|records\.ts$)/.test(path);

  it('imports only other pure code and the protocol', () => {
    const isAllowed = ({ target, isPackage }: Import) =>
      isPackage ? target === 'typebox' : isPure(target) || isIn(target, 'protocol');
    expect(describeAll(imports.filter((each) => isPure(each.file) && !isAllowed(each)))).toEqual([]);
  });

  it('uses no clock, randomness, timer or promise', () => {
    const impure =
      /\b(Date\.now|new Date\(\)|performance\.now|Math\.random|crypto\.|set(Timeout|Interval|Immediate)|process\.|Promise\b|await |async )/;
    expect(files.filter(isPure).length).toBeGreaterThan(100);
    expect(files.filter((file) => isPure(file) && impure.test(codeOf(file)))).toEqual([]);
  });
});

describe('packages', () => {
  it('the MCP server and its SDK are loaded only on demand', () => {
    const uses = localImports.filter(
      ({ file, target }) => isIn(target, 'agent/cli/mcp') && !isIn(file, 'agent/cli/mcp'),
    );
    expect(uses.map(({ file }) => file)).toEqual(['agent/cli/commands/foundation/mcp.ts']);
    expect(codeOf('agent/cli/commands/foundation/mcp.ts')).not.toMatch(/from '[^']*\/mcp\//);
  });

  it('export and apply are loaded only on demand', () => {
    const uses = localImports.filter(
      ({ file, target }) => isIn(target, 'agent/cli/config') && !isIn(file, 'agent/cli/config'),
    );
    expect([...new Set(uses.map(({ file }) => file))]).toEqual(['agent/cli/commands/stacks/config.ts']);
    expect(codeOf('agent/cli/commands/stacks/config.ts')).not.toMatch(/import \{[^}]*\} from '[^']*\/config\//);
  });

  it.each(packageOwners)('$name is imported only in $folders', ({ name, folders }) => {
    const uses = imports.filter(({ isPackage, target }) => isPackage && name.test(target));
    expect(uses).not.toEqual([]);
    expect(describeAll(uses.filter(({ file }) => !isIn(file, ...folders)))).toEqual([]);
  });
});
