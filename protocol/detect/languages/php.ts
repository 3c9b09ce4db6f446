import { chooseVersion } from '../choose-version.ts';
import {
  AS_APP_USER,
  buildStep,
  COPY,
  type DetectOptions,
  declareArgs,
  from,
  installAndCopy,
  installPackages,
  type LanguagePlan,
  type Lines,
  run,
  writeFile,
} from '../instructions.ts';
import { HEROKU_PHP, parseProcfile } from '../procfile.ts';
import { entriesAt, existing, pathsLike, plainPath, readManifest, type SourceFiles, textAt } from '../source-files.ts';
import { assetsStage } from './node-stage.ts';
import { HIDDEN_FILES, PROJECT_FILES } from './static.ts';

const SERIES = ['8.4', '8.3', '8.2', '8.1', '8.0', '7.4'] as const;
/** The extensions that the official image can compile, with the Debian packages that they need. Composer reports any others. */
const EXTENSIONS = new Map(
  Object.entries({
    bcmath: '',
    bz2: 'libbz2-dev',
    calendar: '',
    exif: '',
    ftp: '',
    gd: 'libfreetype6-dev libjpeg-dev libpng-dev libwebp-dev',
    gettext: '',
    gmp: 'libgmp-dev',
    intl: 'libicu-dev',
    ldap: 'libldap2-dev',
    mysqli: '',
    opcache: '',
    pcntl: '',
    pdo_mysql: '',
    pdo_pgsql: 'libpq-dev',
    pgsql: 'libpq-dev',
    soap: 'libxml2-dev',
    sockets: '',
    xsl: 'libxslt1-dev',
    zip: 'libzip-dev',
  }),
);
const PECL_EXTENSIONS = new Map(
  Object.entries({ apcu: '', imagick: 'libmagickwand-dev', mongodb: 'libssl-dev', redis: '' }),
);

/** Plans a PHP app on Apache, which applies its .htaccess files. */
export function planPhp(files: SourceFiles, options: DetectOptions): LanguagePlan | undefined {
  const root = documentRoot(files);
  const hasComposer = files.has('composer.json');
  if (root === undefined && !hasComposer) return undefined;
  const manifest = readManifest(files, 'composer.json');
  const version = options.baseImage === undefined ? phpVersion(manifest) : undefined;
  const assets = assetsStage(files, options, [hasComposer && `${COPY} --from=app /app/vendor vendor`]);
  const install = 'composer install --no-dev --no-interaction --no-progress --no-cache';
  const readsSource = /"(path|artifact|patches|patches-file|merge-plugin)"/.test(files.get('composer.json') ?? '');
  const composer = [
    ...installAndCopy(
      run(options, `${install} --no-scripts --no-autoloader`),
      readsSource ? undefined : existing(files, 'composer.json', 'composer.lock', 'auth.json'),
    ),
    files.has('artisan') &&
      'RUN mkdir -p bootstrap/cache storage/framework/cache storage/framework/sessions storage/framework/views',
    files.has('symfony.lock') && 'RUN touch .env',
    run(options, `${install} --optimize-autoloader`),
  ];
  return {
    language: 'php',
    lines: [
      ...from(`php:${version}-apache`, options, assets.length > 0 ? 'app' : undefined),
      ...installExtensions(files, manifest, version),
      hasComposer && 'COPY --from=composer:2 /usr/bin/composer /usr/bin/',
      ...configureApache(files, root ?? 'public'),
      ...AS_APP_USER,
      ...declareArgs(options),
      files.has('artisan') && 'ENV APP_ENV=production LOG_CHANNEL=stderr',
      files.has('symfony.lock') && 'ENV APP_ENV=prod',
      ...(hasComposer ? composer : ['', `${COPY} . .`]),
      ...(assets.length > 0 ? ['', ...assets, 'FROM app', `${COPY} --from=assets /app .`] : []),
      buildStep(options),
      "# Workers would ignore the base image's SIGWINCH.",
      'STOPSIGNAL SIGTERM',
    ],
    port: 8_080,
    start: root && 'apache2-foreground',
    isServer: true,
  };
}

function documentRoot(files: SourceFiles): string | undefined {
  const web = parseProcfile(files.get('Procfile')).get('web') ?? '';
  const last =
    web
      .replace(/ -[a-zA-Z] \S+/g, '')
      .split(' ')
      .at(-1) ?? '';
  const declared = HEROKU_PHP.test(web) && !HEROKU_PHP.test(last) ? plainPath(last.replace(/^\//, '')) : undefined;
  const usual = ['public', 'web', 'webroot', 'public_html', 'htdocs', 'www'].find((name) =>
    files.has(`${name}/index.php`),
  );
  // A static server would show the source of a site's contact.php.
  const hasPages = (directory: string) =>
    files.has(`${directory}index.html`) &&
    !files.has('package.json') &&
    pathsLike(files, /\.php$/).some((path) => path.startsWith(directory));
  if (declared ?? usual) return declared ?? usual;
  if (files.has('index.php') || hasPages('')) return '.';
  return hasPages('public/') ? 'public' : undefined;
}

function phpVersion(manifest: unknown): string {
  const platform = textAt(manifest, 'config', 'platform', 'php')?.match(/^\d+\.\d+/)?.[0];
  // In Composer, ~8.1 allows 8.2.
  const required = textAt(manifest, 'require', 'php')
    ?.replace(/\|+/g, '||')
    .replaceAll(',', ' ')
    .replace(/~(?=\d+\.\d+(?![\d.]))/g, '^');
  return chooseVersion(SERIES, [['composer.json', platform ?? required]]);
}

function installExtensions(files: SourceFiles, manifest: unknown, version: string | undefined): Lines {
  const [locked = ''] = (files.get('composer.lock') ?? '').split('"packages-dev"', 1);
  const required = [
    ...entriesAt(manifest, 'require').map(([name]) => `"${name}"`),
    ...(locked.match(/"require": ?\{[^{}]*/g) ?? []),
  ]
    .join()
    .toLowerCase();
  // Few apps declare their database driver. OPcache is built in from PHP 8.5.
  const usual = [
    'mysqli',
    'pdo_mysql',
    ...(existing(files, 'artisan', 'symfony.lock').length > 0 ? ['pdo_pgsql', 'pcntl'] : []),
    ...(Number.parseFloat(version ?? '') < 8.5 ? ['opcache'] : []),
  ];
  const select = (table: ReadonlyMap<string, string>) =>
    [...table.keys()].filter((name) => usual.includes(name) || required.includes(`"ext-${name}"`));
  const bundled = select(EXTENSIONS);
  const pecl = select(PECL_EXTENSIONS);
  const packages = new Set(
    [...bundled, ...pecl].flatMap((name) => EXTENSIONS.get(name) || PECL_EXTENSIONS.get(name) || []),
  );
  if (files.has('composer.json')) packages.add('git unzip');
  return [
    packages.size > 0 && installPackages([...packages]),
    `RUN ${bundled.includes('gd') ? 'docker-php-ext-configure gd --with-freetype --with-jpeg --with-webp \\\n  && ' : ''}docker-php-ext-install ${bundled.join(' ')}`,
    ...pecl.map((name) => `RUN pecl install ${name} && docker-php-ext-enable ${name}`),
  ];
}

function configureApache(files: SourceFiles, root: string): Lines {
  const has = (name: string) => files.has(root === '.' ? name : `${root}/${name}`);
  const directory = root === '.' ? '/app' : `/app/${root}`;
  return [
    writeFile('/etc/apache2/sites-available/000-default.conf', [
      'ServerName localhost',
      `DocumentRoot ${directory}`,
      'SetEnvIf X-Forwarded-Proto ^https$ HTTPS=on',
      `<Directory ${directory}>`,
      '  Require all granted',
      '  AllowOverride All',
      has('index.php') && !has('.htaccess') && '  FallbackResource /index.php',
      '</Directory>',
      `RedirectMatch 404 ${HIDDEN_FILES}`,
      `RedirectMatch 404 ${PROJECT_FILES}`,
      root === '.' && has('composer.json') && 'RedirectMatch 404 ^/vendor/',
    ]),
    `RUN echo 'Listen \${PORT}' > /etc/apache2/ports.conf && a2enmod rewrite headers expires \\`,
    `  && sed '/^variables_order/s/GPCS/EGPCS/' $PHP_INI_DIR/php.ini-production > $PHP_INI_DIR/php.ini`,
  ];
}
