import {
  AS_APP_USER,
  buildStep,
  COPY,
  type DetectOptions,
  declareArgs,
  from,
  type LanguagePlan,
  type Lines,
  writeFile,
} from '../instructions.ts';
import type { SourceFiles } from '../source-files.ts';

const NGINX = 'nginx:stable-alpine';

/** Matches the URL paths of files that describe a project, and are not part of its site. */
export const PROJECT_FILES = String.raw`^/(Dockerfile|Procfile|(docker-)?compose[^/]*\.ya?ml|package(-lock)?\.json|composer\.(json|lock)|auth\.json)$|\.env$`;
export const HIDDEN_FILES = String.raw`/\.(?!well-known/)`;

/** Returns the directory that has the site's index.html. */
export const siteRoot = (files: SourceFiles): string | undefined =>
  files.has('index.html')
    ? '.'
    : ['public', 'dist', 'build', 'site', 'www', 'html', 'docs'].find((name) => files.has(`${name}/index.html`));

/** Plans a site that needs no build. */
export function planStatic(files: SourceFiles, options: DetectOptions): LanguagePlan | undefined {
  const root = siteRoot(files);
  if (root === undefined) return undefined;
  return serveSite(
    from(NGINX, options),
    [`${COPY} ${root} .`, ...(options.buildScript ? declareArgs(options) : []), buildStep(options)],
    false,
  );
}

/** Plans a site that the stage `build` writes to a directory. A single-page app gets index.html for its own routes. */
export const planBuiltSite = (build: Lines, directory: string, isSinglePage: boolean): LanguagePlan =>
  serveSite([...build, '', `FROM ${NGINX}`], [`${COPY} --from=build /app/${directory} .`], isSinglePage);

function serveSite(before: Lines, copy: Lines, isSinglePage: boolean): LanguagePlan {
  const configuration = writeFile('/etc/nginx/site.conf', [
    'daemon off;',
    'pid /tmp/nginx.pid;',
    'events {}',
    'http {',
    '  include /etc/nginx/mime.types;',
    '  types { text/javascript mjs; }',
    '  default_type application/octet-stream;',
    '  access_log off;',
    '  gzip on; gzip_vary on; gzip_types text/css text/javascript application/javascript application/json image/svg+xml;',
    '  client_body_temp_path /tmp/body; proxy_temp_path /tmp/proxy;',
    '  fastcgi_temp_path /tmp/fastcgi; uwsgi_temp_path /tmp/uwsgi; scgi_temp_path /tmp/scgi;',
    '  server {',
    '    listen PORT;',
    '    root /app;',
    '    absolute_redirect off;',
    '    disable_symlinks if_not_owner;',
    '    add_header Cache-Control no-cache;',
    '    error_page 404 /404.html;',
    `    location ~ ${HIDDEN_FILES} { return 404; }`,
    `    location ~ ${PROJECT_FILES} { return 404; }`,
    String.raw`    location ~ \.php$ { return 404; }`,
    isSinglePage && String.raw`    location ~ \.(m?js|css)$ { try_files $uri =404; }`,
    `    location / { try_files $uri $uri.html $uri/ ${isSinglePage ? '/index.html' : '=404'}; }`,
    '  }',
    '}',
  ]);
  return {
    language: 'static',
    lines: [...before, configuration, ...AS_APP_USER, '', ...copy],
    port: 8_080,
    start: 'sed s/PORT/$PORT/ /etc/nginx/site.conf > /tmp/nginx.conf && nginx -e stderr -c /tmp/nginx.conf',
    isServer: true,
  };
}
