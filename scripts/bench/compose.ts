import { measureCorpus } from './lib/compose-corpus.ts';
import { writeResults } from './lib/results.ts';

/** Compares Shoal with Docker Compose. */
const dockerCompose = process.env.BENCH_COMPOSE ?? 'docker-compose';
const directory = process.env.BENCH_CORPUS;
if (directory === undefined) throw new Error('Run it with scripts/bench/run compose DIR.');

writeResults('compose', { corpus: measureCorpus(directory, dockerCompose) });
