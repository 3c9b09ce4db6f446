import { chooseVersion, toolVersion, type VersionRequest, versionFile } from '../choose-version.ts';
import {
  AS_APP_USER,
  buildStep,
  COPY,
  type DetectOptions,
  declareArgs,
  from,
  installAndCopy,
  type LanguagePlan,
  type Lines,
  run,
} from '../instructions.ts';
import {
  entriesAt,
  existing,
  pathsLike,
  readManifest,
  type SourceFiles,
  textAt,
  textsLike,
  valueAt,
} from '../source-files.ts';
import { assetsStage } from './node-stage.ts';

const SERIES = ['3.13', '3.12', '3.11', '3.10', '3.9'] as const;
const MARKERS = ['requirements.txt', 'pyproject.toml', 'Pipfile', 'setup.py', 'manage.py', 'main.py', 'app.py'];
const ENTRY_NAMES = ['main', 'app', 'application', 'server', 'api', 'wsgi', 'asgi'];
/** Requirements that need a compiler, libpq or git, which the slim image lacks. */
const NATIVE = /^(psycopg2?(?![\w-]|\[binary)|mysqlclient|uwsgi|pycairo|pycurl)|git\+/m;

/** Plans a Python app. `command` is from the recipe or the Procfile. */
export function planPython(files: SourceFiles, options: DetectOptions, command?: string): LanguagePlan | undefined {
  if (existing(files, ...MARKERS).length === 0 && !command?.startsWith('python')) return undefined;
  const project = readManifest(files, 'pyproject.toml');
  const requirements = requirementsOf(files, project);
  const server = findServer(files, requirements);
  const [script] = existing(files, 'main.py', 'app.py', 'server.py');
  // A Node.js project may have a helper script.
  if (
    server === undefined &&
    command === undefined &&
    textAt(readManifest(files, 'package.json'), 'scripts', 'start') &&
    requirements === ''
  )
    return undefined;
  const missing = ['gunicorn', 'uvicorn'].filter(
    (name) =>
      [server, command].some((each) => each?.includes(`${name} `)) &&
      !new RegExp(`^${name}(?![\\w-])`, 'm').test(requirements),
  );
  const { tool, lines } = installSteps(files, project, options);
  const assets = assetsStage(files, options);
  const hasStaticFiles = files.has('manage.py') && /^ {0,8}STATIC_ROOT\b/m.test(textsLike(files, /settings/));
  return {
    language: 'python',
    lines: [
      ...assets,
      ...from(
        options.baseImage ?? `python:${pythonVersion(files, project)}${NATIVE.test(requirements) ? '' : '-slim'}`,
        options,
      ),
      ...declareArgs(options),
      'ENV PYTHONUNBUFFERED=1 PIP_NO_CACHE_DIR=1 PIP_DISABLE_PIP_VERSION_CHECK=1',
      tool && run(options, `pip install ${tool}`),
      ...AS_APP_USER,
      'RUN python3 -m venv /home/app/venv',
      'ENV VIRTUAL_ENV=/home/app/venv PATH=/home/app/venv/bin:$PATH',
      missing.length > 0 && run(options, `pip install ${missing.join(' ')}`),
      ...lines,
      assets.length > 0 && `${COPY} --from=assets /app .`,
      buildStep(options),
    ],
    port: 8_000,
    start: server ?? (script && `python ${script}`),
    isServer: server !== undefined,
    // Django's settings usually need variables that a build does not have.
    beforeWeb:
      hasStaticFiles && !command?.includes('collectstatic') ? 'python manage.py collectstatic --noinput' : undefined,
  };
}

/** Lists the direct dependencies in lower case, one on each line. */
const requirementsOf = (files: SourceFiles, project: unknown): string =>
  [
    textsLike(files, /^requirements(?!.*(dev|test|local)).*\.txt$/),
    ...entriesAt(project, 'project', 'dependencies').flatMap(([, text]) => textAt(text) ?? []),
    ...entriesAt(project, 'tool', 'poetry', 'dependencies').map(([name]) => name),
    ...entriesAt(readManifest(files, 'Pipfile'), 'packages').map(([name]) => name),
  ]
    .join('\n')
    .toLowerCase();

function pythonVersion(files: SourceFiles, project: unknown): string {
  const pipfile = valueAt(readManifest(files, 'Pipfile'), 'requires');
  const requests: VersionRequest[] = [
    versionFile(files, '.python-version'),
    versionFile(files, 'runtime.txt'),
    toolVersion(files, 'python'),
    ['Pipfile', textAt(pipfile, 'python_full_version') ?? textAt(pipfile, 'python_version')],
    [
      'pyproject.toml',
      textAt(project, 'project', 'requires-python') ?? textAt(project, 'tool', 'poetry', 'dependencies', 'python'),
    ],
  ];
  // In PEP 440, ~=3.11 allows 3.12, and ~=3.11.0 does not.
  const toRange = (text = '') =>
    text
      .replace(/^c?python[-@]|!= ?[\d.*]+/g, '')
      .replace(/~= ?(?=\d+\.\d+\.)/g, '~')
      .replaceAll('~=', '^')
      .replace(/=+/g, '=')
      .replaceAll(',', ' ');
  return chooseVersion(
    SERIES,
    requests.map(([path, text]) => [path, toRange(text)]),
  );
}

function installSteps(files: SourceFiles, project: unknown, options: DetectOptions): { tool?: string; lines: Lines } {
  const isLocal = /\b(path|workspace) ?=|uv\.workspace|file:/.test(textsLike(files, /^(pyproject\.toml|Pipfile)$/));
  const install = (command: string, ...manifests: string[]) =>
    installAndCopy(
      run(options, command),
      isLocal || manifests.length === 0 ? undefined : existing(files, ...manifests),
    );
  const [requirements] = existing(files, 'requirements.txt', 'requirements/production.txt', 'requirements/prod.txt');
  const isPoetry = files.has('poetry.lock') || (!requirements && valueAt(project, 'tool', 'poetry'));
  if (files.has('uv.lock') || (!isPoetry && !requirements && !files.has('Pipfile') && valueAt(project, 'project'))) {
    // Without --inexact, uv would remove the web server.
    const sync = `uv sync${files.has('uv.lock') ? ' --frozen' : ''} --no-dev --inexact`;
    const isDynamic = !files.has('uv.lock') && valueAt(project, 'project', 'dynamic');
    return {
      tool: 'uv',
      lines: [
        'ENV UV_PROJECT_ENVIRONMENT=$VIRTUAL_ENV UV_PYTHON=$VIRTUAL_ENV/bin/python UV_NO_CACHE=1 UV_NO_SYNC=1',
        ...(isDynamic ? [`${COPY} . .`] : install(`${sync} --no-install-project`, 'pyproject.toml', 'uv.lock')),
        run(options, sync),
      ],
    };
  }
  if (isPoetry) {
    // Poetry fails to install a project that is not laid out as a package, which most apps are not.
    const isPackage =
      valueAt(project, 'tool', 'poetry', 'packages') ??
      valueAt(project, 'tool', 'poetry', 'scripts') ??
      valueAt(project, 'project', 'scripts');
    return {
      tool: 'poetry',
      lines: [
        ...install('poetry install --only main --no-root --no-interaction', 'pyproject.toml', 'poetry.lock'),
        isPackage !== undefined && run(options, 'poetry install --only-root'),
      ],
    };
  }
  if (files.has('Pipfile.lock') || (!requirements && files.has('Pipfile')))
    return {
      tool: 'pipenv',
      lines: install(`pipenv install${files.has('Pipfile.lock') ? ' --deploy' : ''}`, 'Pipfile', 'Pipfile.lock'),
    };
  if (requirements === undefined)
    return { lines: files.has('setup.py') ? install('pip install .') : ['', `${COPY} . .`] };
  const readsSource =
    requirements.includes('/') ||
    /^(-[rcef]|--(req|con|edit|find)|\.|[\w.-]+(\/|\.whl|\.tar))|file:/m.test(files.get(requirements) ?? '');
  return { lines: install(`pip install -r ${requirements}`, ...(readsSource ? [] : [requirements])) };
}

function findServer(files: SourceFiles, requirements: string): string | undefined {
  const serve = (isAsync: boolean, path: string, name: string) => {
    const module = path.replace(/^src\/|(\/__init__)?\.py$/g, '').replaceAll('/', '.');
    const search = path.startsWith('src/') ? ` ${isAsync ? '--app-dir' : '--pythonpath'} src` : '';
    const target = name.endsWith(')') ? `'${module}:${name}'` : `${module}:${name}`;
    return `${isAsync ? 'uvicorn --host 0.0.0.0 --port $PORT' : 'gunicorn --bind 0.0.0.0:$PORT --threads 4'}${search} ${target}`;
  };
  if (files.has('manage.py')) {
    const own = /DJANGO_SETTINGS_MODULE["'],\s*["'](\w+)/.exec(files.get('manage.py') ?? '')?.[1];
    const kinds = /^channels\b/m.test(requirements) ? ['asgi', 'wsgi'] : ['wsgi', 'asgi'];
    const [path] = [
      ...existing(files, ...kinds.map((kind) => `${own}/${kind}.py`)),
      ...pathsLike(files, /\/wsgi\.py$/),
    ];
    if (path !== undefined) return serve(path.endsWith('asgi.py'), path, 'application');
  }
  const nested = pathsLike(
    files,
    /^(?!tests?\/|examples?\/|docs\/|scripts\/)(\w+\/)+(main|app|server|api|__init__)\.py$/,
  );
  const isAsync = /^(fastapi|starlette|quart|litestar)\b/m.test(requirements);
  const isFlask = /^flask\b/m.test(requirements);
  for (const path of [...existing(files, ...ENTRY_NAMES.map((name) => `${name}.py`)), ...nested]) {
    const text = files.get(path) ?? '';
    if (/^import streamlit\b/m.test(text))
      return `streamlit run ${path} --server.address 0.0.0.0 --server.port $PORT --server.headless true`;
    const [, name, maker] =
      /^(\w+)(?:: ?[\w.]+)? ?= ?(?:\w+\.)?(Flask|FastAPI|Starlette|Quart|Litestar|create_app)\(/m.exec(text) ?? [];
    if (name !== undefined && maker !== 'create_app') return serve(maker !== 'Flask', path, name);
    if (name !== undefined && (isAsync || isFlask)) return serve(isAsync, path, name);
    if (isFlask && /^def create_app\(/m.test(text)) return serve(false, path, 'create_app()');
  }
  return undefined;
}
