import { posix } from 'node:path';
import {
  AS_APP_USER,
  buildStep,
  COPY,
  type DetectOptions,
  declareArgs,
  from,
  type LanguagePlan,
} from '../instructions.ts';
import { pathsLike, plainPath, type SourceFiles } from '../source-files.ts';
import { assetsStage } from './node-stage.ts';

const CACHES = '--mount=type=cache,target=/go/pkg/mod --mount=type=cache,target=/root/.cache/go-build \\\n  ';

/** Plans a Go module. Each main package in its root or in `cmd` becomes a program in `/app/bin`. */
export function planGo(files: SourceFiles, options: DetectOptions): LanguagePlan | undefined {
  const manifest = files.get('go.mod');
  if (manifest === undefined) return undefined;
  const version = (/^toolchain go(1\.\d{1,3})/m.exec(manifest) ?? /^go (1\.\d{1,3})/m.exec(manifest))?.[1] ?? '1';
  const module =
    plainPath(
      /^module "?([^\s"]+)/m
        .exec(manifest)?.[1]
        ?.replace(/\/v\d+$/, '')
        .split('/')
        .at(-1),
    ) ?? 'app';
  const mains = pathsLike(files, /\.go$/).filter((path) => {
    const text = files.get(path) ?? '';
    return (
      /^package main\b/m.test(text) &&
      /^func main\(/m.test(text) &&
      !/^\/\/(go:| \+)build (ignore|tools|mage|windows)/m.test(text)
    );
  });
  const programs = new Map(
    mains.map(posix.dirname).map((path) => [path === '.' ? module : posix.basename(path), path]),
  );
  const [main] =
    programs.size === 1
      ? programs.keys()
      : [module, 'server', 'web', 'api', 'app'].filter((name) => programs.has(name));
  const builds = [...programs].map(([name, path]) => `go build -o bin/${name} ${path === '.' ? '.' : `./${path}`}`);
  const assets = assetsStage(files, options);
  const runtime = [
    '',
    'FROM debian:stable-slim',
    'COPY --from=build /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/',
  ];
  return {
    language: 'go',
    lines: [
      ...assets,
      ...from(`golang:${version}`, options, 'build'),
      ...declareArgs(options),
      'WORKDIR /app',
      assets.length > 0 ? 'COPY --from=assets /app .' : 'COPY . .',
      buildStep(options, builds.join(' \\\n  && ') || 'go build -o bin/ ./...', CACHES),
      // A program may be linked to the libraries of a custom image.
      ...(options.baseImage === undefined ? runtime : ['', ...from('', options)]),
      ...AS_APP_USER,
      'ENV PATH=/app/bin:$PATH',
      '# The source is included for templates, migrations and other files that programs read.',
      `${COPY} --from=build /app .`,
    ],
    port: 8_080,
    start: main && `/app/bin/${main}`,
  };
}
