import { chooseVersion, toolVersion, type VersionRequest, versionFile } from '../choose-version.ts';
import {
  AS_APP_USER,
  buildStep,
  COPY,
  type DetectOptions,
  declareArgs,
  from,
  installPackages,
  type LanguagePlan,
  type Lines,
  run,
} from '../instructions.ts';
import { existing, pathsLike, type SourceFiles } from '../source-files.ts';
import { assetsStage, nodeTools } from './node-stage.ts';

const SERIES = ['3.4', '3.3', '3.2', '3.1'] as const;
/** The gems that give Rails the task `assets:precompile`, if the Gemfile names them. */
const ASSET_GEMS = [
  'propshaft',
  'sprockets-rails',
  'sass-rails',
  'sassc-rails',
  'webpacker',
  'shakapacker',
  'vite_rails',
];
/** The gems that run Node.js even if the app has no package.json. */
const EXECJS_GEMS = ['execjs', 'uglifier', 'terser', 'coffee-rails'];
/** A Gemfile with one of these words reads other files of the source. */
const READS_SOURCE = /^[^#\n]{0,200}\b(gemspec|path|eval\w{0,9}|instance_eval|require_relative|load|Dir|File)\b/m;

interface Gems {
  /** The gems that the Gemfile names. */
  readonly direct: ReadonlySet<string>;
  /** Those, and the gems of the lock file. */
  readonly all: ReadonlySet<string>;
}

/** Plans a Ruby app. It uses the full image, because Puma, Rails and the database drivers all need a compiler. */
export function planRuby(files: SourceFiles, options: DetectOptions): LanguagePlan | undefined {
  if (!files.has('Gemfile')) return undefined;
  const gems = gemsOf(files);
  const isRails = files.has('config/application.rb') && hasAny(gems.all, ['rails', 'railties']);
  const assets = assetSteps(files, options, gems, isRails);
  const server = findServer(files, gems, isRails);
  const [script] = existing(files, 'app.rb', 'main.rb', 'server.rb');
  return {
    language: 'ruby',
    lines: [
      ...assets.stages,
      ...from(options.baseImage ?? `ruby:${rubyVersion(files)}`, options),
      hasAny(gems.all, ['ruby-vips', 'image_processing']) && installPackages(['libvips']),
      ...assets.tools,
      ...AS_APP_USER,
      ...declareArgs(options),
      'ENV GEM_HOME=/home/app/gems BUNDLE_APP_CONFIG=/home/app/gems PATH=/home/app/gems/bin:$PATH',
      'ENV BUNDLE_WITHOUT=development:test RACK_ENV=production',
      isRails && 'ENV RAILS_ENV=production RAILS_LOG_TO_STDOUT=1 RAILS_SERVE_STATIC_FILES=1',
      ...installGems(files, options),
      isRails && 'RUN mkdir -p log tmp/pids',
      ...assets.build,
      isRails && '# To start, the app needs the variable SECRET_KEY_BASE or RAILS_MASTER_KEY.',
    ],
    port: 3_000,
    start: server ?? (script && `bundle exec ruby ${script}`),
    isServer: server !== undefined || (script !== undefined && gems.direct.has('sinatra')),
    // After a crash, Rails would take the file that is left for a server that still runs.
    beforeWeb: isRails ? 'rm -f tmp/pids/server.pid' : undefined,
  };
}

/** Returns the earlier stages, the steps that copy tools from them, and the steps that build the assets. */
function assetSteps(
  files: SourceFiles,
  options: DetectOptions,
  gems: Gems,
  isRails: boolean,
): Record<'stages' | 'tools' | 'build', Lines> {
  const compilesAssets = isRails && hasAssetPipeline(files, gems);
  // Rails runs the bundler of the front end itself, so Ruby and Node.js must be in one image.
  const needsNode = (compilesAssets && files.has('package.json')) || hasAny(gems.all, EXECJS_GEMS);
  const { stage = [], copy: tools = [], install } = needsNode ? nodeTools(files, options) : {};
  if (compilesAssets) {
    const compile = 'SECRET_KEY_BASE=unused bundle exec rake assets:precompile';
    return { stages: stage, tools, build: [install, buildStep(options, compile)] };
  }
  const frontEnd = assetsStage(files, options);
  const build = [frontEnd.length > 0 && `${COPY} --from=assets /app .`, buildStep(options)];
  return { stages: [...frontEnd, ...stage], tools, build };
}

const hasAny = (gems: ReadonlySet<string>, names: readonly string[]): boolean => names.some((name) => gems.has(name));

function gemsOf(files: SourceFiles): Gems {
  const namesIn = (path: string, pattern: RegExp) =>
    [...(files.get(path) ?? '').matchAll(pattern)].map(([, name = '']) => name);
  const direct = namesIn('Gemfile', /^[ \t]{0,16}gem[ (]{1,4}["']([\w-]{1,64})/gm);
  const locked = namesIn('Gemfile.lock', /^ {4}([\w-]{1,64}) \(/gm);
  return { direct: new Set(direct), all: new Set([...direct, ...locked]) };
}

/** Rails 6 always depends on Sprockets, but an app that is only an API does not load it. */
function hasAssetPipeline(files: SourceFiles, { direct, all }: Gems): boolean {
  const loadsSprockets = /^require ["'](rails\/all|sprockets\/railtie)/m.test(files.get('config/application.rb') ?? '');
  return hasAny(direct, ASSET_GEMS) || (loadsSprockets && all.has('sprockets-rails'));
}

function rubyVersion(files: SourceFiles): string {
  const declared = /^ruby[ (]{1,4}((?:["'][^"'\n]{1,32}["'](?:, ?)?){1,4})/m.exec(files.get('Gemfile') ?? '')?.[1];
  const requests: VersionRequest[] = [
    versionFile(files, '.ruby-version'),
    toolVersion(files, 'ruby'),
    ['Gemfile', declared],
    ['Gemfile.lock', /^RUBY VERSION\n {1,4}ruby (\d+\.\d+)/m.exec(files.get('Gemfile.lock') ?? '')?.[1]],
  ];
  // In RubyGems, ~> 3.2 allows 3.3, and ~> 3.2.0 does not.
  const toRange = (text = '') =>
    text
      .replace(/^ruby-|-?p\d{1,4}$|["']/g, '')
      .replace(/~> ?(?=\d+\.\d+\.)/g, '~')
      .replace(/~> ?/g, '^')
      .replaceAll(',', ' ');
  return chooseVersion(
    SERIES,
    requests.map(([path, text]) => [path, toRange(text)]),
  );
}

/**
 * Installs the gems and copies the source. Bundler keeps the locked versions, but is not frozen: a lock file from a Mac often
 * lacks the platform of the build. Bundler adds that, so the copy of the source must not bring the old file back.
 */
function installGems(files: SourceFiles, options: DetectOptions): Lines {
  const install = run(options, 'bundle install && rm -rf ~/.bundle/cache $GEM_HOME/cache');
  if (READS_SOURCE.test(files.get('Gemfile') ?? '') || pathsLike(files, /^vendor\/cache\//).length > 0)
    return ['', `${COPY} . .`, install];
  return [
    '',
    `${COPY} ${existing(files, 'Gemfile', 'Gemfile.lock', '.ruby-version', '.tool-versions').join(' ')} ./`,
    `${install} && cp Gemfile.lock ~`,
    '',
    `${COPY} . .`,
    'RUN cp ~/Gemfile.lock .',
  ];
}

function findServer(files: SourceFiles, { direct }: Gems, isRails: boolean): string | undefined {
  if (isRails) return 'bundle exec rails server --binding 0.0.0.0 --port $PORT';
  if (!files.has('config.ru')) return undefined;
  // From Rack 3 on, rackup is a gem of its own, which an app with Puma need not have.
  return direct.has('puma')
    ? 'bundle exec puma --bind tcp://0.0.0.0:$PORT'
    : 'bundle exec rackup --host 0.0.0.0 --port $PORT';
}
