/** A small project without a Dockerfile. Its dependencies are local or in the stand-in image, because hosts reach no package index. */
export interface LanguageProject {
  /** Arguments of `scripts/cluster registry push`. */
  readonly images: readonly string[];
  readonly files: Readonly<Record<string, string>>;
  /** A part of the response, or its status, by path. */
  readonly responses: Readonly<Record<string, string | number>>;
}

const [NGINX, NODE, PYTHON, PHP] = [
  'nginx:stable-alpine',
  'node:26-slim',
  'python:3.13-slim=python-pip',
  'php:8.4-apache',
] as const;

/** A package whose build script needs a development dependency, which writes `built` to a file. */
const builtWith = (tool: string, output: string, scripts = {}) => ({
  'package.json': JSON.stringify({ scripts: { build: tool, ...scripts }, devDependencies: { [tool]: 'file:./tool' } }),
  'tool/package.json': JSON.stringify({ name: tool, version: '1.0.0', bin: 'run' }),
  'tool/run': `#!/bin/sh\nmkdir -p $(dirname ${output}) && echo built > ${output}\n`,
});

const plugins = Object.entries({ resources: '3.3.0', compiler: '3.10.1', surefire: '2.22.3' })
  .map(
    ([name, version]) => `<plugin><artifactId>maven-${name}-plugin</artifactId><version>${version}</version></plugin>`,
  )
  .join('');

export const languageProjects: Readonly<Record<string, LanguageProject>> = {
  static: {
    images: [NGINX],
    files: {
      'index.html': 'home',
      'about.html': 'about',
      '.git/config': '',
      '.env': 'A=1',
      '.well-known/a': 'known',
      '.dockerignore': '!.env\n!.git',
    },
    responses: {
      '/': 'home',
      '/about': 'about',
      '/.well-known/a': 'known',
      '/.env': 404,
      '/%2egit/config': 404,
      '/compose.yaml': 404,
      '/a': 404,
    },
  },
  node: {
    images: [NODE],
    files: {
      ...builtWith('compile', 'dist/page', { start: 'cd . && node web.js' }),
      'web.js': `const page = require('fs').readFileSync('dist/page') + process.env.NODE_ENV;
        require('http').createServer((_, response) => response.end(page)).listen(process.env.PORT);
        process.on('SIGTERM', () => { console.log('got SIGTERM'); process.exit(); });`,
      Procfile: 'web: npm start\nworker: PORT=3001 node web.js\nrelease: test -f dist/page\n',
    },
    responses: { '/': 'built\nproduction' },
  },
  'single-page': {
    images: [NODE, NGINX],
    files: {
      ...builtWith('vite', 'dist/index.html'),
      'index.html': 'source',
      'yarn.lock': '"vite@file:./tool":\n  version "1.0.0"\n',
    },
    responses: { '/': 'built', '/cart/1': 'built', '/old.js': 404 },
  },
  flask: {
    images: [PYTHON],
    files: {
      'requirements.txt': 'flask\nwheel\n',
      'app.py': 'import flask, wheel\napp = flask.Flask(__name__)\napp.get("/")(lambda: wheel.__file__)\n',
    },
    responses: { '/': '/venv/' },
  },
  fastapi: {
    images: [PYTHON],
    files: { 'requirements.txt': 'uvicorn\n', 'app/main.py': 'from fastapi import FastAPI\napi = FastAPI()\n' },
    responses: { '/openapi.json': 'FastAPI' },
  },
  django: {
    images: [PYTHON, NODE],
    files: {
      ...builtWith('vite', 'assets/page'),
      'requirements.txt': 'Django\n',
      '.env': 'SECRET_KEY=key\nDJANGO_SETTINGS_MODULE=shop.settings\n',
      'manage.py': 'from django.core.management import execute_from_command_line as run\nrun()\n',
      'shop/settings.py': `import os
SECRET_KEY, ALLOWED_HOSTS, ROOT_URLCONF = os.environ["SECRET_KEY"], ["*"], "shop.urls"
INSTALLED_APPS, STATIC_URL, STATICFILES_DIRS = ["django.contrib.staticfiles"], "/static/", ["assets"]
STATIC_ROOT = "collected"`,
      'shop/urls.py':
        'from django import http, urls\nurlpatterns = [urls.path("", lambda _: http.HttpResponse(open("collected/page")))]',
      'shop/wsgi.py': 'from django.core.wsgi import get_wsgi_application\napplication = get_wsgi_application()\n',
    },
    responses: { '/': 'built' },
  },
  go: {
    images: ['golang:1.19', 'debian:stable-slim=base'],
    files: {
      'go.mod': 'module example.com/shop\n\ngo 1.19\n',
      'cmd/migrate/main.go': 'package main\nfunc main() {}\n',
      'cmd/server/main.go': `package main
import ("net/http"; "os")
func main() { http.ListenAndServe(":"+os.Getenv("PORT"), http.FileServer(http.Dir("pages"))) }`,
      'pages/index.html': 'gopher',
      Procfile: 'release: bin/migrate\n',
    },
    responses: { '/': 'gopher' },
  },
  php: {
    images: [PHP],
    files: {
      'index.php': '<?php echo $_SERVER["REQUEST_URI"], $_ENV["PORT"];',
      '.env': 'PORT=8081',
      '.dockerignore': '!.env',
    },
    responses: { '/cart/1': '/cart/18081', '/.env': 404, '/compose.yaml': 404 },
  },
  composer: {
    images: [PHP, 'composer:2=php', NODE],
    files: {
      ...builtWith('vite', 'public/build/app.js'),
      'composer.json': JSON.stringify({
        require: { php: '^8.2', 'ext-bcmath': '*' },
        autoload: { classmap: ['src'] },
        repositories: [{ packagist: false }],
      }),
      'src/Sum.php': '<?php class Sum { static function get() { return "sum=" . bcadd("1", "2"); } }',
      'public/index.php': '<?php require "../vendor/autoload.php"; echo Sum::get();',
      'public/.htaccess': 'RewriteEngine On\nRewriteRule ^sum$ index.php\n',
    },
    responses: { '/sum': 'sum=3', '/build/app.js': 'built', '/src/Sum.php': 404 },
  },
  rack: {
    images: ['ruby:3.4'],
    files: {
      Gemfile: 'gem "puma"\ngem "rack"\n',
      // It lacks the platform of the build, like a lock file from a Mac.
      'Gemfile.lock': 'GEM\n  specs:\n\nPLATFORMS\n  arm64-darwin-23\n\nDEPENDENCIES\n',
      'config.ru': 'run ->(_) { [200, {}, [ENV["RACK_ENV"]]] }\n',
    },
    responses: { '/': 'production' },
  },
  rails: {
    images: ['ruby:3.1.2'],
    files: {
      '.ruby-version': 'ruby-3.1.2\n',
      '.env': 'SECRET_KEY_BASE=key\n',
      Gemfile: 'ruby "3.1.2"\ngem "railties"\ngem "sprockets-rails"\ngem "puma"\n',
      Rakefile: 'require_relative "config/application"\nRails.application.load_tasks\n',
      Procfile: 'release: bundle exec rails runner "puts Rails.env"\n',
      'bin/rails': 'APP_PATH = File.expand_path("../config/application", __dir__)\nrequire "rails/commands"\n',
      'config.ru': 'require_relative "config/environment"\nrun Rails.application\n',
      'config/master.key': 'local',
      'config/environment.rb': 'require_relative "application"\nRails.application.initialize!\n',
      'config/application.rb': `require "bundler/setup"
require "action_controller/railtie"
require "sprockets/railtie"
class Shop < Rails::Application
  config.eager_load = true
  config.assets.compile = false
  config.assets.precompile = ["shop.css"]
  config.public_file_server.enabled = ENV["RAILS_SERVE_STATIC_FILES"].present?
end`,
      'config/routes.rb': `Rails.application.routes.draw do
  root to: ->(_) { [200, {}, ["#{Rails.env},#{Rails.application.secret_key_base},#{File.exist?("config/master.key")}"]] }
  get "style", to: ->(_) { [200, {}, [File.read("public#{ActionController::Base.helpers.asset_path("shop.css")}")]] }
end`,
      'app/assets/stylesheets/shop.css': '.compiled {}\n',
      'public/robots.txt': 'static',
    },
    responses: { '/': 'production,key,false', '/style': '.compiled', '/robots.txt': 'static' },
  },
  maven: {
    images: ['maven:3-eclipse-temurin-17', 'eclipse-temurin:17-jre=maven'],
    files: {
      'pom.xml': `<project>
        <modelVersion>4.0.0</modelVersion><groupId>shop</groupId><artifactId>shop</artifactId><version>1</version>
        <properties><maven.compiler.source>17</maven.compiler.source><maven.compiler.target>17</maven.compiler.target></properties>
        <build><plugins>${plugins}<plugin>
          <artifactId>maven-jar-plugin</artifactId><version>3.3.0</version>
          <configuration><archive><manifest><mainClass>Shop</mainClass></manifest></archive></configuration>
        </plugin></plugins></build>
      </project>`,
      'src/main/java/Shop.java': `public class Shop {
        public static void main(String[] args) throws Exception {
          var address = new java.net.InetSocketAddress(Integer.parseInt(System.getenv("PORT")));
          var server = com.sun.net.httpserver.HttpServer.create(address, 0);
          server.createContext("/", exchange -> exchange.sendResponseHeaders(204, -1));
          server.start();
        }
      }`,
    },
    responses: { '/': 204 },
  },
};
